package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Settings;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What maintenance mode ({@code pause}) changes in the HA loop. It suspends the rules that are
 * marked with {@link Rule#unlessInMaintenance}, adds the rules below, and answers the questions
 * below. No other rule code reads the mode.
 */
public final class Maintenance {

    // spotless:off
    public static final Rule KEEP_PRIMARY_AFTER_LOST_LEASE =
        rule(104, "The lease was lost in maintenance mode: leave the primary running",
            s -> s.paused() && s.primary() && s.lease().isRefused() && s.view().isEmpty(),
            s -> say(s, "continue to run as primary after failing to update leader lock in DCS"));

    public static final Rule EXIT =
        rule(301, "The daemon is shutting down in maintenance mode: exit and leave PostgreSQL running",
            Situation::paused,
            s -> say(s, "Leader key is not deleted and Postgresql is not stopped due paused state").then(new Effect.Exit(0, "")));

    public static final Rule KEEP_EMPTY_DIRECTORY =
        rule(411, "The data directory is empty in maintenance mode: do nothing",
            s -> s.paused() && s.hasEmptyDirectory(),
            s -> say(s, "running with empty data directory"));

    public static final Rule RELEASE_WITH_FOREIGN_DATA =
        rule(423, "In maintenance mode, the leader's data directory belongs to another cluster: release the lease",
            s -> s.paused() && s.leading(),
            s -> say(s, "releasing the leader key because the system ID does not match").release()
                .onSuccess("released leader key voluntarily due to the system ID mismatch"));

    public static final Rule KEEP_FOREIGN_DATA =
        rule(424, "In maintenance mode, the data directory belongs to another cluster: leave PostgreSQL alone",
            Situation::paused, Maintenance::reportChangedSystemId);

    public static final Rule RELEASE_WHILE_STOPPED =
        rule(601, "In maintenance mode, the leader's PostgreSQL is stopped: release the lease",
            Situation::paused,
            s -> say(s, "releasing the leader key because PostgreSQL is not running").release()
                .onSuccess("removed leader lock because postgres is not running"));

    public static final Rule STAY_STOPPED =
        rule(603, "In maintenance mode, PostgreSQL is stopped (not for a switchover): leave it stopped",
            s -> s.paused() && s.handover().filter(h -> h.released() && !h.failed()).isEmpty(),
            s -> say(s, "postgres is not running"));

    public static final Rule AWAIT_ABANDONED_PROMOTION =
        rule(660, "In maintenance mode, a promotion that the previous daemon started is still running: wait",
            s -> s.hasAbandonedPromotion() && !repeatsPromotion(s),
            s -> say(s, "waiting for the promotion that the previous daemon started").lookAgainSoon());

    public static final Rule STAY_OUT_OF_ELECTION =
        rule(709, "Maintenance mode is on and this member is not the requested candidate: stay out of the election",
            s -> s.paused() && !s.isRequestedCandidate(),
            s -> say(s, "no action. I am (" + s.me().name() + ")").because(Reasons.mine(s).paused()));

    public static final Rule RELEASE_AS_STANDBY =
        rule(802, "In maintenance mode, a standby that is not the requested candidate holds the lease: release it",
            s -> s.paused() && !s.isRequestedCandidate(), Maintenance::releaseAsStandby);

    public static final Rule KEEP_PRIMARY_WITHOUT_LEASE =
        rule(831, "In maintenance mode, a primary runs without the lease: leave it running",
            s -> s.paused() && s.primary(),
            s -> say(s, "continue to run as primary without lock"));
    // spotless:on

    private Maintenance() {}

    /** Whether the rule is skipped in this situation. */
    public static boolean suspends(Rule rule, Situation s) {
        return !rule.inMaintenance() && s.paused();
    }

    /** The start of each decision's log line. */
    public static String logPrefix(Situation s) {
        return s.paused() ? "PAUSE: " : "";
    }

    /**
     * The operator has turned the mode on. Scheduled requests wait from then on, but a primary
     * stays fenced until its member key shows the mode.
     */
    public static boolean isConfigured(Settings settings) {
        return settings.pause();
    }

    /** Whether a primary must stop when its lease ends. */
    public static boolean allowsFencing(Situation s) {
        return !s.paused();
    }

    /**
     * The same between two cycles.
     *
     * @param observed the state of PostgreSQL is up to date. Otherwise it counts as a primary,
     *     because a promotion may have ended since.
     */
    public static boolean allowsFencing(Situation s, boolean observed) {
        return observed ? allowsFencing(s) : !s.isPauseAnnounced();
    }

    /** The operator, and not the daemon, starts, stops and restores PostgreSQL. */
    public static boolean leavesPostgresToOperator(Situation s) {
        return s.paused();
    }

    /** Only the candidate of a request is promoted, so that request must stay until then. */
    public static boolean requiresCandidate(Situation s) {
        return s.paused();
    }

    private static Move reportChangedSystemId(Situation s) {
        return say(
                s,
                "system ID has changed while in paused mode. Matriarch will exit when resuming unless system ID is reset: %s != %s"
                        .formatted(
                                s.cluster().systemId().orElse(""),
                                s.local().systemId().orElse("")));
    }

    /**
     * The promotion request may have been withdrawn, so the operator's candidate sends it again.
     */
    private static boolean repeatsPromotion(Situation s) {
        return s.paused()
                && s.isRequestedCandidate()
                && (s.leading() || s.unlocked())
                && StandbyCluster.allowsWrites(s);
    }

    private static Move releaseAsStandby(Situation s) {
        Move move =
                say(s, "releasing the leader key because PostgreSQL is not running as a primary")
                        .onSuccess(
                                "removed leader lock because postgres is not running as primary");
        return SynchronousRules.beforeRelease(s).orElseGet(move::release);
    }

    /**
     * The members that led in maintenance mode, and may accept writes without a lease. A member
     * stays among them until its member key shows that it has seen the end of the mode.
     */
    public static Set<String> unfencedLeaders(Situation s) {
        if (s.view().isEmpty()) {
            return s.memory().election().pausedLeaders();
        }
        Set<String> names = new TreeSet<>(s.memory().election().pausedLeaders());
        if (s.paused()) {
            s.view()
                    .filter(view -> view.leader().isPresent())
                    .or(s::oldView)
                    .flatMap(view -> StandbyCluster.writingLeader(s, view))
                    .ifPresent(names::add);
            unseenLeader(s).ifPresent(names::add);
        }
        // The leader's member key also informs a daemon that was down during the mode.
        s.leaderMember()
                .filter(Member::pause)
                .flatMap(m -> StandbyCluster.writingLeader(s, s.cluster()))
                .ifPresent(names::add);
        names.removeIf(name -> s.isThisMember(name) || hasResumedAsStandby(s, name));
        // A new primary has checked them all, or the operator has forced it. A lease alone proves
        // nothing, because a delayed request can acquire it.
        return s.leaderMember().filter(m -> hasResumed(s, m) && m.isPrimary()).isPresent()
                ? Set.of()
                : names;
    }

    /** The member that began a later timeline than the local one, or another with its number. */
    private static Optional<String> unseenLeader(Situation s) {
        boolean twin =
                s.memory().election().wasPrimary() && s.timelineOnDisk() == s.cluster().timeline();
        return s.cluster()
                .history()
                .filter(lines -> !lines.isEmpty() && (twin || s.isOnEarlierTimeline()))
                .flatMap(lines -> lines.get(lines.size() - 1).newLeader());
    }

    /** A member key with an earlier timeline proves nothing: it may come from a restored DCS. */
    private static boolean hasResumed(Situation s, Member member) {
        boolean outdated = member.timeline() > 0 && member.timeline() < s.myTimeline();
        return member.apiUrl().isPresent() && !s.paused() && !member.pause() && !outdated;
    }

    private static boolean hasResumedAsStandby(Situation s, String name) {
        return Optional.ofNullable(s.cluster().members().get(name))
                .filter(m -> hasResumed(s, m) && !m.isPrimary() && !s.isNamesake(m))
                .isPresent();
    }
}
