package io.matriarch.conformance.history;

import io.matriarch.conformance.history.History.Interval;
import io.matriarch.spi.Guard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** What the history tells of hints. */
final class WatchChecks {
    private WatchChecks() {}

    /**
     * N1, N3, N4: a change that another instance made after a client's first snapshot is hinted at:
     * at once on a link that was well all the time, else when it has been well for long enough.
     */
    static List<Finding> noLostWakeUp(History history) {
        List<Finding> findings = new ArrayList<>();
        List<Asked> changes = changes(history);
        for (Lifetime client : history.clients()) {
            Optional<Asked> first =
                    history.reads()
                            .filter(read -> read.client().equals(client.client()))
                            .findFirst();
            first.ifPresent(
                    read ->
                            changes.stream()
                                    .filter(call -> !call.client().equals(client.client()))
                                    .filter(read::isBefore)
                                    .filter(call -> !succeedsItself(call, client, history))
                                    .filter(call -> isLost(call, client, history))
                                    .map(call -> finding(call, client))
                                    .forEach(findings::add));
        }
        return findings;
    }

    /** Calls that for certain changed a watched entry. */
    static List<Asked> changes(History history) {
        return history.calls().stream()
                .filter(call -> call.applied() && changes(call, history))
                .toList();
    }

    /**
     * What was applied may have changed nothing: a deletion of what was not there, a release of a
     * lease that was over, an acquire of what is held already.
     */
    private static boolean changes(Asked call, History history) {
        return switch (call.action()) {
            case WRITE -> true;
            case DELETE ->
                    call.change().map(Change::guard).orElseThrow() instanceof Guard.Unchanged;
            case RELEASE -> endsALease(call, history);
            case ACQUIRE -> beginsItsEpoch(call, history);
            default -> false;
        };
    }

    /** The last proof of the same process lasts longer than the release took. */
    private static boolean endsALease(Asked release, History history) {
        return !history.traits().mayEndEarly()
                && history.proofs()
                        .filter(proof -> proof.client().equals(release.client()))
                        .filter(proof -> proof.isBefore(release))
                        .reduce((early, late) -> late)
                        .filter(
                                proof ->
                                        proof.proof().orElseThrow().validUntil()
                                                        - release.completed()
                                                > 0)
                        .isPresent();
    }

    /**
     * The record goes on naming whom it named if a new process takes over what its member had, as
     * far as this client has seen.
     */
    private static boolean succeedsItself(Asked acquire, Lifetime client, History history) {
        return acquire.action() == Action.ACQUIRE
                && history.proofs()
                        .filter(proof -> proof.number() < acquire.number())
                        .max(Comparator.comparingLong(proof -> proof.proof().orElseThrow().epoch()))
                        .filter(proof -> proof.member().equals(acquire.member()))
                        .filter(proof -> !isGoneBetween(proof, acquire, client, history))
                        .isPresent();
    }

    /** Whether the record was given up meanwhile, or the client saw it not to name the member. */
    private static boolean isGoneBetween(
            Asked proof, Asked acquire, Lifetime client, History history) {
        return history.calls().stream()
                .filter(call -> proof.isBefore(call) && call.isBefore(acquire))
                .anyMatch(
                        call ->
                                givesUp(call, proof)
                                        || call.client().equals(client.client())
                                                && doesNotSee(call, proof, history));
    }

    private static boolean givesUp(Asked call, Asked proof) {
        return call.action() == Action.RELEASE
                && call.applied()
                && call.member().equals(proof.member());
    }

    /** A read that may lag may be of before the proof. */
    private static boolean doesNotSee(Asked read, Asked proof, History history) {
        return history.traits().linearizableReads()
                && read.snapshot()
                        .filter(seen -> !seen.leader().equals(Optional.of(proof.member())))
                        .isPresent();
    }

    /**
     * Its epoch is the first of its number, and no call before can have begun that epoch without
     * anybody's knowing.
     */
    private static boolean beginsItsEpoch(Asked acquire, History history) {
        long epoch = acquire.proof().orElseThrow().epoch();
        return history.calls().stream()
                .filter(call -> call.number() < acquire.number())
                .filter(call -> call.action() == Action.ACQUIRE || call.action() == Action.RENEW)
                .noneMatch(
                        call ->
                                call.proof().filter(lease -> lease.epoch() >= epoch).isPresent()
                                        || call.member().equals(acquire.member())
                                                && (call.ended(Reply.Result.UNKNOWN)
                                                        || call.ended(Reply.Result.BROKEN)));
    }

    private static boolean isLost(Asked change, Lifetime client, History history) {
        Optional<Long> latest = latestHint(change, client, history);
        if (latest.isEmpty()) {
            return false;
        }
        long end = latest.get() + history.excuse(change.invoked(), latest.get());
        if (end - Math.min(client.closed(), history.ended()) > 0) {
            return false;
        }
        return history.hints().stream()
                .filter(hint -> hint.client().equals(client.client()))
                .noneMatch(hint -> hint.at() - change.invoked() >= 0 && hint.at() - end <= 0);
    }

    /** By when the client has to know; empty if its link never was well for long enough. */
    private static Optional<Long> latestHint(Asked change, Lifetime client, History history) {
        long mending = history.timing().mending().toNanos();
        for (Interval calm : history.calm(client.seat())) {
            boolean wellBefore = calm.from() + mending - change.invoked() < 0;
            long bound = wellBefore ? Timing.PROMPT.toNanos() : mending;
            long from = Math.max(calm.from(), change.completed());
            for (Asked call : unanswered(client, history)) {
                if (call.completed() - from > 0 && call.invoked() - (from + bound) < 0) {
                    from = call.completed();
                    bound = mending;
                }
            }
            if (calm.to() - from >= bound) {
                return Optional.of(from + bound);
            }
        }
        return Optional.empty();
    }

    /**
     * Calls that show a store too busy to answer this client, whatever its link: it cannot tell of
     * a change either. That it has to answer is another rule (D4).
     */
    private static List<Asked> unanswered(Lifetime client, History history) {
        return history.calls().stream()
                .filter(call -> call.client().equals(client.client()))
                .filter(
                        call ->
                                call.ended(Reply.Result.NOT_APPLIED)
                                        || call.ended(Reply.Result.UNKNOWN))
                .toList();
    }

    private static Finding finding(Asked change, Lifetime client) {
        return new Finding(
                client.client()
                        + " was not notified of a change, although its link was healthy for up to "
                        + Duration.ofNanos(client.closed() - change.completed()).toMillis()
                        + " ms afterwards",
                List.of(change));
    }
}
