package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.lease.LeaseState;
import io.matriarch.engine.decide.rules.CutOff;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Failsafe;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.decide.rules.Suspensions;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.port.StopMode;
import java.time.Duration;
import java.util.List;

/**
 * The rules that prevent split-brain: a primary without a valid lease is stopped. They come first
 * in every state.
 */
public final class Safety {

    private static final Duration RECHECK = Duration.ofMillis(500);

    /** With no more time than this, PostgreSQL is killed instead of shut down. */
    private static final Duration KILL_WITHIN = Duration.ofMillis(500);

    private static final String NO_DCS = "DCS is not accessible and I was a leader";

    // spotless:off
    static final List<Rule> RULES = List.of(
        rule(101, "The leader lease is about to expire and has not been renewed: suspend or stop PostgreSQL",
            s -> !s.fencing() && s.mayTakeWrites() && isLeaseEnding(s),
            s -> suspendOrStop(s, NO_DCS + lateness(s), fenceBeforeExpiry(s))).unlessInMaintenance(),
        rule(102, "PostgreSQL is being fenced: wait until it has stopped",
            Situation::fencing,
            s -> say(s, "waiting for PostgreSQL to stop (fencing in progress)")),
        rule(103, "The DCS rejected the lease renewal: stop PostgreSQL immediately",
            s -> s.mayTakeWrites() && s.lease().isRefused(), s -> leaseLost(s).fenceNow()).unlessInMaintenance(),
        Maintenance.KEEP_PRIMARY_AFTER_LOST_LEASE,
        rule(105, "Another member holds the lease: stop the local primary immediately",
            s -> s.mayTakeWrites() && s.namesOtherLeader() && (!s.leading() || s.isViewNewerThanLease()),
            s -> say(s, "demoting self because I do not have the lock and I was a leader").fenceNow()).unlessInMaintenance(),
        rule(106, "The leader key names another member, in a read that may be older than the lease: check the lease by renewing it",
            s -> s.leading() && s.namesOtherLeader() && (!s.mayTakeWrites() || Maintenance.allowsFencing(s)),
            s -> say(s, "renewing the leader lease to check it, because the leader key names another member")
                .renew().lookAgainAfter(RECHECK)),
        rule(107, "A primary has run without a lease for longer than retry_timeout: stop it",
            s -> (s.primary() || s.opening() || s.health().isHung()) && lacksLeaseTooLong(s),
            s -> demote(s, NO_DCS).then(fastShutdown(s))).unlessInMaintenance(),
        rule(108, "An asynchronous primary reaches neither the DCS nor any standby: suspend or stop it early to limit data loss",
            s -> isIsolated(s) && !Failsafe.mayAsk(s),
            s -> suspendOrStop(s, NO_DCS + ", and no standby is receiving WAL", fastShutdown(s))).unlessInMaintenance(),
        rule(109, "In failsafe mode, an asynchronous primary reaches neither the DCS nor any standby: request acknowledgements from all members",
            Safety::isIsolated,
            s -> say(s, "DCS is not accessible; requesting failsafe acknowledgements from all members")
                .then(new Effect.AskMembers(false)).lookAgainAfter(RECHECK)).unlessInMaintenance(),
        rule(110, "A promotion that the previous daemon started is still running: stop PostgreSQL",
            s -> s.hasAbandonedPromotion() && !Maintenance.isConfigured(s.settings()),
            s -> say(s, "stopping PostgreSQL because a promotion that the previous daemon started is still running").fenceNow()));
    // spotless:on

    private Safety() {}

    /** Whether a cycle must run at once, even with outdated observations. */
    public static boolean isUrgent(Situation s) {
        return s.lease().isRefused()
                || lacksLeaseTooLong(s)
                || s.lease().state() == LeaseState.INHERITED && isLeaseEnding(s);
    }

    /**
     * The lease is about to expire. A server in an unknown state counts as accepting writes.
     *
     * @param observed no action has changed PostgreSQL since its last observation
     */
    static Step atDeadline(Situation s, boolean observed) {
        if (s.fencing()) {
            return Step.of(s.memory());
        }
        if (!StandbyCluster.allowsWrites(s) && !s.mayTakeWrites()) {
            // The leader of a standby cluster accepts no writes, so it may outlive its lease.
            return Step.of(s.memory(), new Effect.DisarmGuardian());
        }
        if (!observed
                && !Suspensions.isAllowed(s)
                && Maintenance.allowsFencing(s, false)
                && isLeaseEnding(s)) {
            String action =
                    s.action().map(a -> a.action().title()).orElse("status check of PostgreSQL");
            String message =
                    "stopping PostgreSQL because the leader lease was not renewed in time (in progress: %s)"
                            .formatted(action);
            return Step.of(s.memory(), fenceBeforeExpiry(s), new Effect.LogError(message));
        }
        Decision decision = Decider.decide(s);
        return decision.has(Effect.Fence.class) || decision.has(Effect.Suspend.class)
                ? Step.of(decision)
                : Step.of(s.memory());
    }

    private static boolean isLeaseEnding(Situation s) {
        return s.lease().lease().isPresent() && s.now() - s.lease().stopAt() >= 0;
    }

    private static boolean lacksLeaseTooLong(Situation s) {
        return s.memory().leader().unprovenFor(s.settings().retryTimeout(), s.now());
    }

    private static boolean isIsolated(Situation s) {
        return s.mayTakeWrites() && s.lease().held() && CutOff.isOver(s);
    }

    private static Move suspendOrStop(Situation s, String reason, Effect stop) {
        if (Suspensions.isAllowed(s)) {
            return Suspensions.begin(s, "suspending PostgreSQL because " + reason);
        }
        String address =
                "; with a virtual IP address, PostgreSQL is suspended only if a majority of the servers has just responded";
        return demote(s, Suspensions.isPreventedByAddress(s) ? reason + address : reason)
                .then(stop);
    }

    /** The guardian has then acted first, and the DCS may have been reachable. */
    private static String lateness(Situation s) {
        long seconds = Duration.ofNanos(s.now() - s.lease().stopAt()).toSeconds();
        return seconds < 1 || !s.lease().held()
                ? ""
                : ", or the daemon was paused: it acts %d s late, so see the guardian's log lines"
                        .formatted(seconds);
    }

    /** Patroni's two texts: one when the demotion begins, one when writes have stopped. */
    private static Move demote(Situation s, String reason) {
        return say(s, "demoting self because " + reason)
                .onSuccess("demoted self because " + reason);
    }

    private static Move leaseLost(Situation s) {
        return s.action()
                .filter(any -> !s.stopping())
                .map(a -> say(s, "lost leader lock during " + a.action().title()))
                .orElseGet(() -> demote(s, "failed to update leader lock in DCS"));
    }

    private static Effect fenceBeforeExpiry(Situation s) {
        Duration left = Duration.ofNanos(s.lease().writesEndAt() - s.now());
        return left.compareTo(KILL_WITHIN) <= 0
                ? new Effect.Fence(StopMode.KILL, Duration.ZERO)
                : new Effect.Fence(StopMode.FAST, left);
    }

    static Effect fastShutdown(Situation s) {
        return new Effect.Fence(StopMode.FAST, s.lease().stopBudget());
    }
}
