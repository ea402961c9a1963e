package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Floors;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.rules.Retries;
import io.matriarch.engine.decide.rules.Rewinds;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.decide.rules.Upstreams;
import io.matriarch.engine.decide.state.Handover;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.util.List;

/**
 * PostgreSQL is stopped, and this member does not hold the lease. It compares its timeline with the
 * leader's (615), runs pg_rewind if it has diverged (617), and starts as a standby (625).
 *
 * <p>The comparison is an action of {@code postgres.rewind}: a rewind is needed if the local WAL is
 * not part of the leader's history. It is possible with {@code use_pg_rewind}, and data checksums
 * or {@code wal_log_hints}. After a failure, {@code s.due()} tells when to try again.
 */
final class Stopped {

    /** The wait has a limit, because the successor may need WAL that only this server has. */
    private static final Duration SUCCESSOR_WAIT = Duration.ofSeconds(30);

    private static final Duration POLL = Duration.ofMillis(500);

    // spotless:off
    static final List<Rule> RULES = List.of(
        Maintenance.STAY_STOPPED,
        StandbyCluster.START,
        rule(611, "This member has released the lease for a switchover or failover: wait for the new leader",
            s -> s.unlocked() && awaitsSuccessor(s),
            s -> say(s, "waiting for the new leader").lookAgainSoon()),
        CrashHandover.AWAIT_SUCCESSOR,
        rule(612, "The last start of PostgreSQL failed: wait before the next attempt",
            s -> s.memory().actions().startFailed() && !s.due(),
            s -> say(s, startFailure(s)).lookAgainSoon()),
        rule(613, "A former primary was not shut down cleanly: run crash recovery in single-user mode before an election or a rewind",
            Rewinds::needsCrashRecovery,
            s -> say(s, "doing crash recovery in a single user mode").start(new PostgresAction.CrashRecovery(Floors.beforeCrashRecovery(s)))),
        rule(614, "The new leader has not finished its promotion: wait",
            s -> hasOtherLeader(s) && !isLeaderPromoted(s) && wasPrimary(s) && s.postgresChangedWithin(SUCCESSOR_WAIT),
            s -> say(s, "waiting for the leader to finish its promotion").lookAgainAfter(POLL)),
        rule(615, "The stopped server may have diverged from the leader: compare their timelines",
            s -> hasOtherLeader(s) && isLeaderPromoted(s) && isCheckDue(s),
            s -> Rewinds.check(s).lookAgainSoon()),
        rule(617, "The stopped server has diverged from the leader: run pg_rewind",
            s -> hasOtherLeader(s) && shouldRewind(s) && s.due(),
            s -> Rewinds.rewind(s).lookAgainSoon()),
        rule(619, "The server has diverged, cannot be rewound, and its data directory may be removed: reinitialize it",
            s -> hasOtherLeader(s) && mayReinitialize(s) && s.due(), Rewinds::reinitialize),
        rule(620, "A timeline check or a rewind is waiting to be retried: leave PostgreSQL stopped",
            s -> hasOtherLeader(s) && !s.due() && hasStepToRetry(s), Rewinds::awaitRetry),
        rule(622, "The server has diverged, and can be neither rewound nor reinitialized automatically: leave it stopped",
            s -> hasOtherLeader(s) && Rewinds.isNeeded(s),
            s -> say(s, "PostgreSQL stays stopped: " + Rewinds.advice(s))),
        rule(625, "PostgreSQL is stopped: start it as a standby",
            s -> Upstreams.startStandby(s, Upstreams.wanted(s), "starting as a secondary")));
    // spotless:on

    private Stopped() {}

    /** The wait is also over if a new leader has come and gone. */
    private static boolean awaitsSuccessor(Situation s) {
        return s.oldView().filter(view -> !view.isLeader(s.me().name())).isEmpty()
                && s.handover()
                        .filter(Handover::isReleased)
                        .filter(h -> s.now() - h.startedAt() < SUCCESSOR_WAIT.toNanos())
                        .isPresent();
    }

    private static String startFailure(Situation s) {
        String what = Retries.story(s);
        return what.isEmpty() ? "failed to start postgres" : "failed to start postgres; " + what;
    }

    private static boolean wasPrimary(Situation s) {
        return !s.local().standbyConfigured();
    }

    private static boolean hasOtherLeader(Situation s) {
        return s.namesOtherLeader() && Upstreams.origin(s).isPresent();
    }

    private static boolean isLeaderPromoted(Situation s) {
        return s.leaderMember().filter(m -> m.isPrimary() && m.isRunning()).isPresent();
    }

    /** A former primary waits for the result. A standby starts even if the check has failed. */
    private static boolean isCheckDue(Situation s) {
        return Rewinds.isUnchecked(s) && (wasPrimary(s) ? s.due() : !Rewinds.hasCheckFailed(s));
    }

    /** A failed rewind is repeated only if the data directory may not be removed. */
    private static boolean shouldRewind(Situation s) {
        return Rewinds.isPossible(s)
                && (Rewinds.isNeeded(s) || Rewinds.hasFailed(s) && !mayReinitialize(s));
    }

    private static boolean mayReinitialize(Situation s) {
        return Rewinds.isNeededOrFailed(s) && s.me().removeOnDivergedTimelines()
                || Rewinds.hasFailed(s) && s.me().removeOnRewindFailure();
    }

    private static boolean hasStepToRetry(Situation s) {
        return wasPrimary(s) && Rewinds.isUnchecked(s)
                || Rewinds.isNeeded(s) && (Rewinds.isPossible(s) || mayReinitialize(s))
                || Rewinds.hasFailed(s);
    }
}
