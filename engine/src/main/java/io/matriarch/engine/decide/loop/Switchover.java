package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;

import io.matriarch.engine.decide.rules.Candidates;
import io.matriarch.engine.decide.rules.Check;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Failsafe;
import io.matriarch.engine.decide.rules.Handovers;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Reasons;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.decide.state.PoolerPause;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.StopMode;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What the leader does about a switchover or a manual failover in the {@code /failover} key. It
 * checks the request and the candidates, and then either clears the key or begins {@link
 * HandingOver}.
 */
public final class Switchover {

    private static final Duration POLL = Duration.ofMillis(100);

    /** After a restart of the primary, a standby reconnects within wal_retrieve_retry_interval. */
    private static final Duration STREAM_WAIT = Duration.ofSeconds(12);

    /** Replay delays a promotion, but costs no writes while the primary still runs. */
    private static final Duration REPLAY_WAIT = Duration.ofSeconds(10);

    private static final long SMALL_BACKLOG = 64L << 20;

    private final Situation s;
    private final FailoverRequest request;
    private final String action;
    private final boolean awaitsReplay;

    private Switchover(Situation s, FailoverRequest request, boolean awaitsReplay) {
        this.awaitsReplay = awaitsReplay;
        this.s = s;
        this.request = request;
        this.action = request.action();
    }

    /** The leader's next step; empty if there is no request to act on. */
    public static Optional<Move> next(Situation s) {
        return next(s, true);
    }

    /** The same without the wait for the candidate's replay, which never ends in a refusal. */
    public static Optional<Move> afterReplay(Situation s) {
        return next(s, false);
    }

    private static Optional<Move> next(Situation s, boolean awaitsReplay) {
        return s.cluster()
                .failover()
                .filter(any -> !isOnHold(s))
                .map(request -> new Switchover(s, request, awaitsReplay).next());
    }

    /** A scheduled switchover does not run in maintenance mode. */
    static boolean isOnHold(Situation s) {
        return Maintenance.isConfigured(s.settings())
                && s.view()
                        .flatMap(ClusterView::failover)
                        .flatMap(FailoverRequest::scheduledAt)
                        .isPresent();
    }

    private Move next() {
        return awaitSchedule()
                .or(() -> objection().map(this::refuse))
                .orElseGet(this::checkCandidateAndStop);
    }

    /** Empty if the request is due. */
    private Optional<Move> awaitSchedule() {
        if (request.scheduledAt().isEmpty()) {
            return request.unusableSchedule()
                    .map(text -> refuse("Incorrect value of scheduled_at: " + text));
        }
        OffsetDateTime at = request.scheduledAt().get();
        Duration left = Duration.between(PlannedStop.requestTime(s), at.toInstant());
        if (left.getSeconds() < -(s.settings().loopWait().toSeconds() * 3 / 2)) {
            return Optional.of(refuse("Found a stale scheduled_at value, cleaning up: " + at));
        }
        if (left.isNegative() || left.isZero()) {
            return Optional.empty();
        }
        String message =
                "Awaiting " + action + " at " + at + " (in " + left.getSeconds() + " seconds)";
        return Optional.of(say(s, message).lookAgainAfter(atMostLoopWait(left)));
    }

    private Duration atMostLoopWait(Duration left) {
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
        if (request.candidate().isEmpty() && Maintenance.requiresCandidate(s)) {
            return Optional.of(
                    capitalised(action)
                            + " is possible only to a specific candidate in a paused state");
        }
        if (s.health().isHung() && !Handovers.acceptsLoss(s)) {
            return Optional.of(s.health().switchoverRefusal(s.me().scope()));
        }
        return Optional.empty();
    }

    private Move checkCandidateAndStop() {
        Check candidate = Candidates.forHandover(s).asRequested(Optional.empty());
        if (candidate instanceof Check.Ask) {
            return say(s, action + ": checking the candidates")
                    .probing(candidate)
                    .lookAgainAfter(POLL);
        }
        if (candidate instanceof Check.No no) {
            return refuse(
                            "%s: no healthy members found, %s is not possible (%s)"
                                    .formatted(action, action.replace("manual ", ""), no.words()))
                    .because(no.reasons());
        }
        Duration bound = Failsafe.bindsOthers(s);
        if (!bound.isZero()) {
            return say(
                            s,
                            action
                                    + ": waiting until the members' failsafe acknowledgements expire, because no member can acquire the lease before then")
                    .lookAgainAfter(atMostLoopWait(bound));
        }
        Move demoting = say(s, action + ": demoting myself");
        if (!StandbyCluster.allowsWrites(s)) {
            // A standby leader keeps running, and follows the next one.
            return demoting.release();
        }
        if (!candidateStreams()) {
            return awaitStream();
        }
        if (isWorthAwaitingReplay()) {
            return awaitingCandidate(action + ": waiting until the candidate has replayed its WAL");
        }
        Move stop =
                HandingOver.stop(
                        s,
                        demoting,
                        new PostgresAction.Stop(
                                StopMode.FAST, true, stopBudget(), action + ": demote"));
        return (Handovers.acceptsLoss(s)
                        ? stop
                        : PlannedStop.afterPausingPoolers(s, PoolerPause.Purpose.SWITCHOVER, stop))
                .withLeader(it -> it.withStreamAwaitedSince(OptionalLong.empty()));
    }

    /** A server that answers no queries may never stop, and a manual failover accepts a crash. */
    private Optional<Duration> stopBudget() {
        return Handovers.acceptsLoss(s) && !s.running()
                ? Optional.of(s.settings().retryTimeout())
                : Optional.empty();
    }

    /**
     * A standby that does not stream at the moment of the shutdown misses its end: what was
     * acknowledged last would be lost. An operator's manual failover accepts that. Without a status
     * the stop goes ahead, because the candidate's WAL is checked again after it.
     */
    private boolean candidateStreams() {
        if (request.isManualFailover() || !s.running()) {
            return true;
        }
        return s.local().status().map(PostgresStatus::senders).orElse(List.of()).stream()
                .filter(sender -> "streaming".equals(sender.get("state")))
                .map(sender -> String.valueOf(sender.get("application_name")))
                .map(s.cluster().members()::get)
                .anyMatch(member -> member != null && request.accepts(member));
    }

    /** A scheduled request would become stale, and paused poolers keep their clients waiting. */
    private boolean isWorthAwaitingReplay() {
        return awaitsReplay
                && s.primary()
                && !request.isManualFailover()
                && !request.isScheduled()
                && s.memory().requests().pause().isEmpty()
                && !hasWaitedLongerThan(REPLAY_WAIT)
                && Candidates.forHandover(s).leastBacklog(request) > SMALL_BACKLOG;
    }

    private boolean hasWaitedLongerThan(Duration limit) {
        return s.now() - s.memory().leader().streamAwaitedSince().orElse(s.now()) > limit.toNanos();
    }

    private Move awaitingCandidate(String message) {
        OptionalLong since = s.since(s.memory().leader().streamAwaitedSince(), true);
        return say(s, message)
                .withLeader(it -> it.withStreamAwaitedSince(since))
                .lookAgainAfter(POLL);
    }

    private Move awaitStream() {
        if (hasWaitedLongerThan(STREAM_WAIT)) {
            return refuse(
                    "%s: no candidate is streaming from this member, %s is not possible"
                            .formatted(action, action));
        }
        return awaitingCandidate(action + ": waiting until the candidate is streaming")
                .because(Reasons.mine(s).unstreamed(STREAM_WAIT));
    }

    private Move refuse(String why) {
        return say(s, why)
                .withLeader(it -> it.withStreamAwaitedSince(OptionalLong.empty()))
                .clearingFailoverKey(s);
    }

    private static String capitalised(String text) {
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }

    /**
     * The winner of the election clears the request. It keeps it while its promotion depends on it,
     * as in maintenance mode.
     */
    static Step afterElection(Situation s, ClusterView electedIn) {
        if (electedIn.failover().isEmpty() || electedIn.failoverVersion().isEmpty()) {
            return Step.of(s.memory());
        }
        FailoverRequest request = electedIn.failover().get();
        Version version = electedIn.failoverVersion().get();
        boolean needed = Maintenance.isConfigured(s.settings());
        if (request.forces(s.me().name()) && (needed || Promoting.needsManualFailover(s))) {
            return Step.of(s.memory());
        }
        if (needed && request.candidate().equals(Optional.of(s.me().name()))) {
            return Step.of(
                    s.memory(),
                    new Effect.Log("Updating failover key after acquiring leader lock..."),
                    new Effect.RewriteFailover(
                            FailoverRequest.of(Optional.empty(), request.candidate()), version));
        }
        return Step.of(
                s.memory(),
                new Effect.Log("Cleaning up failover key after acquiring leader lock..."),
                new Effect.ClearFailover(version));
    }
}
