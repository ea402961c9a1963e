package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Rule.Move;
import io.matriarch.engine.decide.state.LeaderMemory.Handover;
import io.matriarch.engine.decide.state.RewindMemory.Divergence;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.Upstream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** 600 to 649: PostgreSQL is not running. */
final class StoppedRules {
    private StoppedRules() {}

    /** How long a former leader leaves its server stopped for the one that takes over. */
    private static final Duration HANDOVER_PATIENCE = Duration.ofSeconds(30);

    private static final Duration RETRY = Duration.ofSeconds(1);

    /** How long a stopped leader gives the others to receive the last of its WAL. */
    private static final Duration CATCH_UP = Duration.ofSeconds(2);

    private static final Set<String> UNCLEAN =
            Set.of("in production", "shutting down", "in crash recovery");

    // spotless:off
    static final List<Rule> TABLE = List.of(
        rule(600, "The primary was stopped for a switchover or failover: release the lease, or start again if a switchover would lose WAL",
            StoppedRules::isStoppedToHandOver, StoppedRules::handOver),
        rule(601, "In maintenance mode, the leader's PostgreSQL is stopped: release the lease",
            s -> stopped(s) && s.paused() && s.leading(), StoppedRules::releaseInPause),
        rule(603, "In maintenance mode, PostgreSQL is stopped (not for a switchover): leave it stopped",
            s -> stopped(s) && s.paused() && !stoppedToHandOver(s),
            s -> Move.say(s, "postgres is not running")),
        SiteRules.START,
        maybe(605, "The primary crashed and primary_start_timeout is 0: release the lease if another member can take over",
            StoppedRules::failsOverAtOnce, StoppedRules::failOverAfterCrash),
        rule(607, "The primary crashed and still holds the lease: restart it as the primary",
            StoppedRules::mayComeBack, StoppedRules::comeBack),
        rule(609, "The leader's PostgreSQL failed to start: release the lease",
            s -> stopped(s) && s.leading() && s.memory().actions().startFailed(),
            StoppedRules::releaseAfterFailedStart),
        rule(610, "The promotion failed and PostgreSQL has stopped: release the lease",
            StoppedRules::diedInPromotion, StoppedRules::releaseAfterFailedPromotion),
        rule(611, "This member has released the lease for a switchover or failover: wait for the new leader",
            s -> stopped(s) && s.unlocked() && handingOver(s),
            s -> Move.say(s, "waiting for the new leader").lookAgainAfter(RETRY)),
        rule(612, "The last start of PostgreSQL failed: wait before the next attempt",
            s -> stopped(s) && s.memory().actions().startFailed() && !s.due(),
            s -> Move.say(s, startFailed(s)).lookAgainAfter(RETRY)),
        rule(613, "A former primary was not shut down cleanly: run crash recovery in single-user mode before an election or a rewind",
            s -> stopped(s) && !s.leading() && needsCrashRecovery(s), StoppedRules::recoverAlone),
        rule(614, "The new leader has not finished its promotion: wait",
            StoppedRules::leaderIsBeingPromoted, StoppedRules::awaitPromotion),
        rule(615, "The stopped server may have diverged from the leader: compare their timelines",
            StoppedRules::isDueForComparison, StoppedRules::checkDivergence),
        rule(617, "The stopped server has diverged from the leader: run pg_rewind",
            StoppedRules::isDueForRewind, StoppedRules::rewind),
        rule(619, "The server has diverged, cannot be rewound, and its data directory may be removed: reinitialize it",
            s -> stopped(s) && followsSomebody(s) && mayWipe(s) && s.due(), StoppedRules::copyAnew),
        rule(620, "A timeline check or a rewind is waiting to be retried: leave PostgreSQL stopped",
            s -> stopped(s) && followsSomebody(s) && mayHaveLeft(s) && waits(s),
            s -> Move.say(s, waiting(s)).lookAgainAfter(RETRY)),
        rule(621, "This member holds the lease and PostgreSQL is stopped: start it read-only, to be promoted",
            s -> stopped(s) && s.leading(), StoppedRules::startToBePromoted),
        rule(622, "The server has diverged, and can be neither rewound nor reinitialized automatically: leave it stopped",
            StoppedRules::cannotBeMended,
            s -> Move.say(s, "PostgreSQL stays stopped: " + LockedRules.wayOut(s))),
        rule(625, "PostgreSQL is stopped: start it as a standby",
            StoppedRules::stopped,
            s -> start(s, LockedRules.upstream(s), "starting as a secondary")));
    // spotless:on

    private static boolean isStoppedToHandOver(Situation s) {
        return stopped(s)
                && s.leadingStill()
                && !s.followsOtherSite()
                && handover(s).filter(h -> !h.released()).isPresent();
    }

    private static Move releaseInPause(Situation s) {
        return Move.say(s, "releasing the leader key because PostgreSQL is not running")
                .onSuccess("removed leader lock because postgres is not running")
                .then(new Effect.Release(Optional.empty()));
    }

    private static boolean failsOverAtOnce(Situation s) {
        return crashedPrimary(s)
                && s.settings().primaryStartTimeout().isZero()
                && Failsafe.bindsOthers(s).isZero();
    }

    private static Move releaseAfterFailedStart(Situation s) {
        return Move.say(s, "releasing the leader key because PostgreSQL failed to start")
                .onSuccess("removed leader key after trying and failing to start postgres")
                .then(new Effect.Release(Optional.empty()));
    }

    private static boolean diedInPromotion(Situation s) {
        return stopped(s) && s.leading() && ElectionRules.failedPromotion(s).isPresent();
    }

    private static Move releaseAfterFailedPromotion(Situation s) {
        return Move.say(s, "releasing the leader key because the promotion failed")
                .then(new Effect.Release(Optional.empty()));
    }

    private static Move recoverAlone(Situation s) {
        return Move.say(s, "doing crash recovery in a single user mode")
                .then(
                        new Effect.Start(
                                new PostgresAction.CrashRecovery(Floors.beforeCrashRecovery(s))));
    }

    private static boolean leaderIsBeingPromoted(Situation s) {
        return stopped(s)
                && formerPrimary(s)
                && followsSomebody(s)
                && !leaderIsPrimary(s)
                && !s.unlocked()
                && !s.named()
                && stoppedLately(s);
    }

    private static Move awaitPromotion(Situation s) {
        return Move.say(s, "waiting for the leader to finish its promotion")
                .lookAgainAfter(Duration.ofMillis(500));
    }

    /** A former primary waits for the result. A standby starts even if the check has failed. */
    private static boolean isDueForComparison(Situation s) {
        return stopped(s)
                && leaderIsPrimary(s)
                && unknownDivergence(s)
                && (formerPrimary(s)
                        ? s.due()
                        : !Retries.hasFailed(
                                s,
                                new PostgresAction.CheckDivergence(
                                        s.leaderMember().orElseThrow())));
    }

    private static Move checkDivergence(Situation s) {
        return Move.say(s, "checking whether a rewind is needed")
                .then(
                        new Effect.Start(
                                new PostgresAction.CheckDivergence(s.leaderMember().orElseThrow())))
                .lookAgainAfter(RETRY);
    }

    private static boolean isDueForRewind(Situation s) {
        return stopped(s)
                && followsSomebody(s)
                && !mayWipeAfterFailure(s)
                && hasDiverged(s)
                && rewindable(s)
                && s.due();
    }

    private static Move rewind(Situation s) {
        return Move.say(s, "running pg_rewind from " + s.leaderMember().orElseThrow().name())
                .then(new Effect.Start(new PostgresAction.Rewind(s.leaderMember().orElseThrow())))
                .lookAgainAfter(RETRY);
    }

    private static Move copyAnew(Situation s) {
        return Move.say(s, "reinitializing due to diverged timelines")
                .then(new Effect.Start(LockedRules.wipe(s)));
    }

    private static Move startToBePromoted(Situation s) {
        return start(s, Optional.empty(), "starting as readonly because i had the session lock");
    }

    private static boolean cannotBeMended(Situation s) {
        return stopped(s)
                && followsSomebody(s)
                && diverged(s, Divergence.YES)
                && !rewindable(s)
                && !mayWipe(s);
    }

    private static boolean stopped(Situation s) {
        return !s.local().postmasterAlive();
    }

    private static Optional<Handover> handover(Situation s) {
        return s.memory().leader().handover();
    }

    private static Move handOver(Situation s) {
        Check verdict = Handovers.everythingIsElsewhere(s);
        Move waiting =
                Move.say(s, "waiting until a candidate has received all WAL")
                        .lookAgainAfter(Duration.ofMillis(50));
        if (verdict instanceof Check.Ask ask) {
            return ask.members().isEmpty()
                    ? waiting
                    : waiting.then(new Effect.Probe(ask.members()));
        }
        if (verdict instanceof Check.Yes) {
            return Move.say(
                            s,
                            "releasing the leader key after stopping PostgreSQL for a switchover")
                    .then(new Effect.Release(Handovers.position(s)))
                    .remembering(
                            s.memory()
                                    .withLeader(
                                            it ->
                                                    it.withHandover(
                                                            handover(s).map(Handover::done))));
        }
        if (s.now() - s.local().stateSince() < CATCH_UP.toNanos()) {
            return waiting;
        }
        Move again =
                Move.say(
                                s,
                                "no candidate is known to have all WAL; cancelling the"
                                        + " switchover and starting as the primary again")
                        .then(new Effect.Start(new PostgresAction.StartPrimary(s.startTimeout())))
                        .remembering(
                                s.memory().withLeader(it -> it.withHandover(Optional.empty())));
        return s.view()
                .filter(v -> v.failover().isPresent())
                .flatMap(v -> v.failoverVersion())
                .map(version -> again.then(new Effect.ClearFailover(version)))
                .orElse(again);
    }

    /**
     * The daemon stopped the server itself to hand the lease over, and has not started it since.
     */
    private static boolean stoppedToHandOver(Situation s) {
        return handover(s).filter(h -> h.released() && !h.failed()).isPresent();
    }

    /** A leader that cannot end its promotion may lack what only this server has. */
    private static boolean stoppedLately(Situation s) {
        return s.now() - s.local().stateSince() < HANDOVER_PATIENCE.toNanos();
    }

    /** The wait is over if a new leader has come and gone. */
    private static boolean handingOver(Situation s) {
        return s.oldView().filter(view -> !view.isLeader(s.me().name())).isEmpty()
                && handover(s)
                        .filter(
                                h ->
                                        h.released()
                                                && s.now() - h.startedAt()
                                                        < HANDOVER_PATIENCE.toNanos())
                        .isPresent();
    }

    static boolean mayComeBack(Situation s) {
        return crashedPrimary(s) && !s.memory().actions().startFailed();
    }

    static Move comeBack(Situation s) {
        return Move.say(s, "starting primary after failure")
                .then(new Effect.Start(new PostgresAction.StartPrimary(s.startTimeout())));
    }

    private static boolean crashedPrimary(Situation s) {
        Role role = s.local().role();
        return stopped(s)
                && s.leadingStill()
                && !s.followsOtherSite()
                && !s.local().standbyConfigured()
                && handover(s).isEmpty()
                && (role == Role.PRIMARY || role == Role.PROMOTED);
    }

    private static Optional<Move> failOverAfterCrash(Situation s) {
        Check verdict = new Candidates(s).anybody(Optional.empty());
        if (verdict instanceof Check.Ask ask) {
            Move waiting =
                    Move.say(
                                    s,
                                    "the primary has crashed; checking whether another member can take over")
                            .lookAgainAfter(Duration.ofMillis(100));
            return Optional.of(
                    ask.members().isEmpty()
                            ? waiting
                            : waiting.then(new Effect.Probe(ask.members())));
        }
        return verdict instanceof Check.Yes
                ? Optional.of(
                        Move.say(s, "Primary crashed. Failing over.")
                                .onSuccess("stopped PostgreSQL to fail over after a crash")
                                .then(new Effect.Release(Optional.empty()))
                                .remembering(
                                        s.memory()
                                                .withLeader(
                                                        it ->
                                                                it.withHandover(
                                                                        Optional.of(
                                                                                Handover.afterCrash(
                                                                                        s
                                                                                                .now()))))))
                : Optional.empty();
    }

    private static boolean formerPrimary(Situation s) {
        return !s.local().standbyConfigured();
    }

    /**
     * Not while there is somebody to follow: the recovery writes records of its own, after which
     * this member could follow nobody without a rewind.
     */
    static boolean needsCrashRecovery(Situation s) {
        return formerPrimary(s)
                && !s.memory().actions().crashRecoveryTried()
                && (s.unlocked() || (diverged(s, Divergence.YES) && rewindable(s)))
                && s.local().control().filter(c -> UNCLEAN.contains(c.clusterState())).isPresent();
    }

    private static boolean followsSomebody(Situation s) {
        return !s.unlocked() && !s.named() && LockedRules.origin(s).isPresent();
    }

    private static boolean leaderIsPrimary(Situation s) {
        return followsSomebody(s)
                && s.leaderMember()
                        .filter(
                                m ->
                                        m.role().filter(r -> r == Role.PRIMARY).isPresent()
                                                && m.isRunning())
                        .isPresent();
    }

    static boolean unknownDivergence(Situation s) {
        return s.memory().rewind().divergence() == Divergence.UNKNOWN
                || !s.memory().rewind().against().equals(LockedRules.divergenceKey(s));
    }

    private static boolean diverged(Situation s, Divergence how) {
        return !unknownDivergence(s) && s.memory().rewind().divergence() == how;
    }

    static boolean rewindable(Situation s) {
        return s.me().usePgRewind() && s.local().control().filter(c -> c.rewindable()).isPresent();
    }

    /** Also if a rewind was tried and came to nothing. */
    static boolean hasDiverged(Situation s) {
        return diverged(s, Divergence.YES) || diverged(s, Divergence.REWIND_FAILED);
    }

    private static boolean mayHaveLeft(Situation s) {
        return formerPrimary(s) || hasDiverged(s);
    }

    private static boolean waits(Situation s) {
        return !s.due()
                && (unknownDivergence(s)
                        || diverged(s, Divergence.YES) && (rewindable(s) || mayWipe(s))
                        || diverged(s, Divergence.REWIND_FAILED));
    }

    private static String startFailed(Situation s) {
        String what = Retries.story(s);
        return what.isEmpty() ? "failed to start postgres" : "failed to start postgres; " + what;
    }

    static String waiting(Situation s) {
        String what = Retries.story(s).isEmpty() ? "waiting for the leader" : Retries.story(s);
        return diverged(s, Divergence.REWIND_FAILED)
                ? what + "; to reinitialize this member, run: " + LockedRules.reinit(s)
                : what;
    }

    private static boolean mayWipeAfterFailure(Situation s) {
        return diverged(s, Divergence.REWIND_FAILED) && mayWipe(s);
    }

    private static boolean mayWipe(Situation s) {
        return (diverged(s, Divergence.YES) && s.me().removeOnDivergedTimelines())
                || (diverged(s, Divergence.REWIND_FAILED)
                        && (s.me().removeOnRewindFailure() || s.me().removeOnDivergedTimelines()));
    }

    static Move start(Situation s, Optional<Upstream> upstream, String message) {
        return Move.say(s, message)
                .then(
                        new Effect.Start(
                                new PostgresAction.StartStandby(
                                        upstream, s.startTimeout(), "restarting after failure")));
    }
}
