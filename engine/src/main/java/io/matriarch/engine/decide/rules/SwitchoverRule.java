package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.rules.Rule.Move;
import io.matriarch.engine.decide.state.LeaderMemory.Handover;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.StopMode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/** What the lease holder does about a request in the failover key. */
public final class SwitchoverRule {
    private static final Duration ASKING = Duration.ofMillis(100);

    /**
     * A standby reconnects within seconds of a restart of its primary
     * (wal_retrieve_retry_interval).
     */
    private static final Duration STREAM_PATIENCE = Duration.ofSeconds(12);

    private final Situation s;
    private final FailoverRequest request;
    private final String action;

    public SwitchoverRule(Situation situation) {
        this.s = situation;
        this.request = situation.cluster().failover().orElseThrow();
        this.action = request.action();
    }

    /**
     * A manual failover: whoever asks for it names no leader, and wants another one at any price.
     */
    static boolean acceptsLoss(Situation s) {
        return s.cluster().failover().filter(request -> request.leader().isEmpty()).isPresent();
    }

    /** Empty if nothing is due. */
    public Optional<Move> move() {
        if (request.isScheduled()) {
            Optional<Optional<Move>> waiting = notDue();
            if (waiting.isPresent()) {
                return waiting.get();
            }
        }
        Optional<String> objection = objection();
        return Optional.of(objection.isPresent() ? clear(objection.get()) : demote());
    }

    /** Empty = due now; else what to do while it is not (nothing, or clearing a stale one). */
    private Optional<Optional<Move>> notDue() {
        if (request.unusableSchedule().isPresent()) {
            return Optional.of(
                    Optional.of(
                            clear(
                                    "Incorrect value of scheduled_at: "
                                            + request.unusableSchedule().get())));
        }
        if (s.paused()) {
            return Optional.of(Optional.empty());
        }
        Duration left = Duration.between(s.wall(), request.scheduledAt().orElseThrow().toInstant());
        long staleSeconds = s.settings().loopWait().toSeconds() * 3 / 2;
        if (left.getSeconds() < -staleSeconds) {
            return Optional.of(
                    Optional.of(
                            clear(
                                    "Found a stale scheduled_at value, cleaning up: "
                                            + request.scheduledAt().get())));
        }
        if (left.isNegative() || left.isZero()) {
            return Optional.empty();
        }
        Move waiting =
                Move.say(
                                s,
                                "Awaiting "
                                        + action
                                        + " at "
                                        + request.scheduledAt().get()
                                        + " (in "
                                        + left.getSeconds()
                                        + " seconds)")
                        .lookAgainAfter(soon(left));
        return Optional.of(Optional.of(waiting));
    }

    private Duration soon(Duration left) {
        Duration longest = s.settings().loopWait();
        return left.compareTo(longest) < 0 ? left : longest;
    }

    private Optional<String> objection() {
        String me = s.me().name();
        String bare = action.replace("manual ", "");
        if (request.leader().filter(leader -> !leader.equals(me)).isPresent()) {
            return Optional.of(
                    action
                            + ": leader name does not match: "
                            + request.leader().get()
                            + " != "
                            + me);
        }
        if (request.candidate().filter(me::equals).isPresent()) {
            return Optional.of(action + ": I am already the leader, no need to " + bare);
        }
        if (request.candidate().isEmpty() && s.paused()) {
            return Optional.of(
                    capitalised(action)
                            + " is possible only to a specific candidate in a paused state");
        }
        if (s.health().isHung() && !acceptsLoss(s)) {
            return Optional.of(s.health().switchoverRefusal(s.me().scope()));
        }
        return Optional.empty();
    }

    private Move demote() {
        Check verdict = Candidates.forHandover(s).asRequested(Optional.empty());
        if (verdict instanceof Check.Ask ask) {
            Move asking = Move.say(s, action + ": checking the candidates").lookAgainAfter(ASKING);
            return ask.members().isEmpty() ? asking : asking.then(new Effect.Probe(ask.members()));
        }
        if (verdict instanceof Check.No no) {
            return clear(
                            action
                                    + ": no healthy members found, "
                                    + action.replace("manual ", "")
                                    + " is not possible ("
                                    + no.words()
                                    + ")")
                    .because(no.reasons());
        }
        Duration bound = Failsafe.bindsOthers(s);
        if (!bound.isZero()) {
            return Move.say(
                            s,
                            action
                                    + ": waiting until the members' failsafe acknowledgements expire,"
                                    + " because no member can acquire the lease before then")
                    .lookAgainAfter(soon(bound));
        }
        if (s.followsOtherSite()) {
            // Its server goes on as it is, and follows whoever leads next.
            return Move.say(s, action + ": demoting myself")
                    .then(new Effect.Release(Optional.empty()));
        }
        if (!candidateStreams()) {
            return awaitStream();
        }
        return Move.say(s, action + ": demoting myself")
                .then(
                        new Effect.Start(
                                new PostgresAction.Stop(
                                        StopMode.FAST, true, stopBudget(), action + ": demote")))
                .remembering(
                        s.memory()
                                .withLeader(it -> it.withStreamAwaitedSince(OptionalLong.empty()))
                                .withLeader(
                                        it ->
                                                it.withHandover(
                                                        Optional.of(Handover.begun(s.now())))));
    }

    /** A server that answers no queries may never stop, and a manual failover accepts a crash. */
    private Optional<Duration> stopBudget() {
        return acceptsLoss(s) && !s.running()
                ? Optional.of(s.settings().retryTimeout())
                : Optional.empty();
    }

    /**
     * A standby that does not stream at the moment of the shutdown misses its end: what was
     * acknowledged last would be lost. An operator's manual failover accepts that. Without a status
     * the stop goes ahead, because the candidate's WAL is checked again after it.
     */
    private boolean candidateStreams() {
        if (request.leader().isEmpty() || !s.running()) {
            return true;
        }
        return s.local().status().map(PostgresStatus::senders).orElse(List.of()).stream()
                .filter(sender -> "streaming".equals(sender.get("state")))
                .map(sender -> String.valueOf(sender.get("application_name")))
                .anyMatch(
                        name ->
                                request.candidate()
                                        .map(name::equals)
                                        .orElse(s.cluster().members().containsKey(name)));
    }

    private Move awaitStream() {
        long since = s.memory().leader().streamAwaitedSince().orElse(s.now());
        if (s.now() - since > STREAM_PATIENCE.toNanos()) {
            return clear(
                    action
                            + ": no candidate is streaming from this member, "
                            + action
                            + " is not possible");
        }
        return Move.say(s, action + ": waiting until the candidate is streaming")
                .because(Reasons.mine(s).unstreamed(STREAM_PATIENCE))
                .remembering(
                        s.memory()
                                .withLeader(
                                        it -> it.withStreamAwaitedSince(OptionalLong.of(since))))
                .lookAgainAfter(ASKING);
    }

    private Move clear(String why) {
        Move move =
                Move.say(s, why)
                        .remembering(
                                s.memory()
                                        .withLeader(
                                                it ->
                                                        it.withStreamAwaitedSince(
                                                                OptionalLong.empty())));
        return s.cluster()
                .failoverVersion()
                .map(version -> move.then(new Effect.ClearFailover(version)))
                .orElse(move);
    }

    private static String capitalised(String text) {
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }
}
