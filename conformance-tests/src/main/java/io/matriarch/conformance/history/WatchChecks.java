package io.matriarch.conformance.history;

import io.matriarch.conformance.history.History.Interval;
import io.matriarch.spi.Guard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What the history tells of hints. */
final class WatchChecks {
    private WatchChecks() {}

    /**
     * N1, N3, N4: a change that another instance made after a client's first snapshot is hinted at:
     * at once on a link that was well all the time, else when it has been well for long enough.
     */
    static List<Finding> noLostWakeUp(History history) {
        return dueHints(history).stream()
                .filter(due -> isLost(due, history))
                .map(due -> finding(due.change(), due.client(), history))
                .toList();
    }

    /**
     * Counts the changes for which a lost hint would have shown. That includes the last write,
     * because a history ends before its hints are due only if they have arrived.
     */
    static long checkedChanges(History history) {
        Optional<Asked> lastWrite =
                history.calls().stream()
                        .filter(call -> call.action() == Action.WRITE)
                        .max(Comparator.comparingLong(Asked::number))
                        .filter(call -> call.applied() && call.invoked() - history.healed() >= 0);
        return Stream.concat(dueHints(history).stream().map(DueHint::change), lastWrite.stream())
                .distinct()
                .count();
    }

    /** A client must have got a hint of this change by that time. */
    private record DueHint(Asked change, Lifetime client, long end) {}

    /** Leaves out the hints that delays have postponed beyond the end of their client. */
    private static List<DueHint> dueHints(History history) {
        List<DueHint> hints = new ArrayList<>();
        List<Asked> changes = changes(history);
        for (Lifetime client : history.clients()) {
            Optional<Asked> firstRead =
                    history.reads()
                            .filter(read -> read.client().equals(client.client()))
                            .findFirst();
            for (Asked change : changes) {
                if (firstRead.filter(read -> read.isBefore(change)).isPresent()
                        && !change.client().equals(client.client())
                        && !succeedsItself(change, client, history)) {
                    latestHint(change, client, history)
                            .filter(end -> end - Math.min(client.closed(), history.ended()) <= 0)
                            .ifPresent(end -> hints.add(new DueHint(change, client, end)));
                }
            }
        }
        return hints;
    }

    /** Calls that for certain changed a watched entry. */
    private static List<Asked> changes(History history) {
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

    private static boolean isLost(DueHint due, History history) {
        return history.hints().stream()
                .filter(hint -> hint.client().equals(due.client().client()))
                .noneMatch(
                        hint ->
                                hint.at() - due.change().invoked() >= 0
                                        && hint.at() - due.end() <= 0);
    }

    /** When the hint is due; empty if the client's link was never healthy for long enough. */
    private static Optional<Long> latestHint(Asked change, Lifetime client, History history) {
        long mending = history.timing().mending().toNanos();
        List<Stall> delays = delays(history);
        // A long delay can make the watch time out, just as a fault of the link does.
        boolean delayed =
                delays.stream()
                        .anyMatch(
                                delay ->
                                        delay.within(change.invoked() - mending, change.invoked())
                                                > Timing.GRACE.toNanos());
        for (Interval calm : history.calm(client.seat())) {
            boolean watching = !delayed && calm.from() + mending - change.invoked() < 0;
            long from = Math.max(calm.from(), change.completed());
            long due = Stall.extend(delays, from, watching ? Timing.PROMPT.toNanos() : mending);
            for (Asked call : unanswered(client, history)) {
                if (call.completed() - from > 0 && call.invoked() - due < 0) {
                    from = call.completed();
                    due = Stall.extend(delays, from, mending);
                }
            }
            if (calm.to() - due >= 0) {
                return Optional.of(due);
            }
        }
        return Optional.empty();
    }

    /** The stalls of this process, and the slow responses that show a stall of the DCS. */
    private static List<Stall> delays(History history) {
        Stream<Stall> slowResponses =
                history.calls().stream()
                        .filter(
                                call ->
                                        call.answered()
                                                && call.completed() - call.invoked()
                                                        > Timing.GRACE.toNanos())
                        .filter(
                                call ->
                                        history.calm(call.seat()).stream()
                                                .anyMatch(calm -> calm.contains(call)))
                        .map(call -> new Stall(call.invoked(), call.completed()));
        return Stream.concat(history.stalls().stream(), slowResponses).toList();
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

    private static Finding finding(Asked change, Lifetime client, History history) {
        long due = latestHint(change, client, history).orElseThrow();
        return new Finding(
                "%s was not notified of a change within %d ms, although its link was healthy for long enough"
                        .formatted(
                                client.client(),
                                Duration.ofNanos(due - change.completed()).toMillis()),
                List.of(change));
    }
}
