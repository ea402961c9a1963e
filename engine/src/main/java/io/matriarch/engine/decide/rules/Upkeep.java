package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.RunningAction;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.PostgresStatus;
import java.util.Optional;
import java.util.Set;

/** What a member publishes after each cycle, and when it does routine work on PostgreSQL. */
public final class Upkeep {

    private static final Set<MemberState> WITH_POSITION =
            Set.of(MemberState.RUNNING, MemberState.RESTARTING, MemberState.STARTING);

    private Upkeep() {}

    /**
     * Whether changes of the configuration and the slots are applied now. That includes a server
     * that refuses the daemon, because the change may be the fix. A promotion is not delayed for
     * it, and a promoted standby cluster keeps its configuration until it has all WAL.
     */
    public static boolean mayConfigure(Situation s) {
        boolean savesTerm = s.leading() && !s.primary() && !s.memory().terms().isAnnounced();
        return s.local().postmasterAlive()
                && !s.leavesOtherSite()
                && !savesTerm
                && !Handovers.hasJustFreedLease(s);
    }

    /** PostgreSQL cannot start to make commits wait while it runs an immediate checkpoint. */
    public static boolean delaysCheckpoint(Situation s) {
        return s.settings().synchronousMode() != SynchronousMode.OFF
                && !s.settings().synchronous().strict()
                && s.local().status().filter(status -> status.synchronous().enforced()).isEmpty();
    }

    /** A primary that has not begun a term may be on an abandoned timeline. */
    public static boolean mayPublishPosition(Situation s) {
        return s.hasOwnTerm() || !StandbyCluster.allowsWrites(s);
    }

    /**
     * Whether {@code /status} has an earlier leader's position, past the WAL of this primary. After
     * a crash, no member would be within {@code maximum_lag_on_failover} of that position.
     */
    public static boolean isStatusAhead(Situation s) {
        return s.hasOwnTerm()
                && s.primary()
                && s.view().isPresent()
                && s.cluster().status().optime().after(s.local().status().orElseThrow().position());
    }

    /** The site that a leader publishes. As in Patroni, one without a site keeps the last value. */
    public static Optional<String> currentSite(Situation s) {
        return s.me().placement()
                .site()
                .or(() -> s.lastView().flatMap(view -> view.status().currentSite()));
    }

    /** Whether {@code /status} names another site than that of this primary. */
    public static boolean hasMovedSite(Situation s) {
        return s.hasOwnTerm()
                && s.primary()
                && s.view()
                        .filter(view -> !view.status().currentSite().equals(currentSite(s)))
                        .isPresent();
    }

    /**
     * This member's key.
     *
     * @param action the action that runs after the cycle
     * @param checkpointDone the first checkpoint after the promotion is complete
     */
    public static Member memberKey(
            Situation s, Optional<RunningAction> action, String connUrl, boolean checkpointDone) {
        LocalState local = s.local();
        boolean busy =
                action.filter(a -> !(a.action() instanceof PostgresAction.Promote)).isPresent();
        Optional<PostgresStatus> status =
                local.status().filter(any -> !busy && WITH_POSITION.contains(local.state()));
        Optional<PostgresStatus> standby = status.filter(PostgresStatus::inRecovery);
        // As in Patroni, the tag nosync asks the leader to stop waiting for this standby.
        boolean nosync =
                s.memory().synchrony().leavingSince().isPresent()
                        || s.memory().grace().confirmedWal().missing();
        return new Member(
                s.me().name(),
                Optional.of(connUrl),
                Optional.of(s.me().apiUrl()),
                local.state().text(),
                Optional.of(local.role()),
                Optional.empty(),
                nosync ? s.me().tags().withoutSync() : s.me().tags(),
                status.map(PostgresStatus::lastPosition),
                standby.map(PostgresStatus::received).filter(lsn -> !lsn.isZero()),
                standby.map(PostgresStatus::replayed).filter(lsn -> !lsn.isZero()),
                standby.flatMap(Upkeep::replicationState),
                status.map(PostgresStatus::timeline).orElse(0),
                checkpointDone || local.role() != Role.PRIMARY,
                local.pendingRestart(),
                s.memory().requests().scheduled(),
                Maintenance.isConfigured(s.settings()),
                local.copy(),
                Optional.of(s.memory().terms().memberId()),
                s.term().filter(term -> !isPublishedByLeader(s, term)),
                s.me().placement());
    }

    /** Then a change of the term costs one write to the DCS, and not one for each member. */
    private static boolean isPublishedByLeader(Situation s, Term term) {
        return !s.named()
                && !s.leading()
                && s.cluster().leaderMember().flatMap(Member::term).equals(Optional.of(term));
    }

    private static Optional<String> replicationState(PostgresStatus status) {
        if (status.streaming()) {
            return Optional.of("streaming");
        }
        return status.archiveRecovery() ? Optional.of("in archive recovery") : Optional.empty();
    }
}
