package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.RunningAction;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.LeaseExpiry;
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

    /**
     * The routine work after a cycle.
     *
     * @param configure apply the configuration and the slots to PostgreSQL
     * @param checkpoint see to a checkpoint on the current timeline
     * @param publish write the member key
     * @param writeHistory bring {@code /history} up to date
     */
    public record Tasks(
            boolean configure, boolean checkpoint, boolean publish, boolean writeHistory) {}

    private Upkeep() {}

    /**
     * @param busy an action runs after the cycle
     * @param leading the lease is valid after the cycle
     * @param leftToExpire the lease is held, but not renewed
     */
    public static Tasks after(Situation s, boolean busy, boolean leading, boolean leftToExpire) {
        boolean idle = !busy && !s.fencing();
        // In most backends, a write of the member key also renews the leader lease.
        boolean publish =
                s.view().isPresent()
                        && !s.suspended()
                        && !s.isLeaseOfNamesake()
                        && !(leftToExpire && s.named());
        boolean checkpoint = publish && leading && idle && s.local().takesWrites();
        // A lease can still seem valid after the DCS has ended it early.
        boolean writeHistory = checkpoint && s.cluster().isLeader(s.me().name()) && s.hasOwnTerm();
        return new Tasks(idle && mayConfigure(s), checkpoint, publish, writeHistory);
    }

    /**
     * Whether changes of the configuration and the slots are applied now. That includes a server
     * that refuses the daemon, because the change may be the fix. A promotion is not delayed for
     * it.
     */
    private static boolean mayConfigure(Situation s) {
        boolean savesTerm = s.leading() && !s.primary() && !s.memory().terms().isAnnounced();
        return s.local().postmasterAlive()
                && !s.suspended()
                && !StandbyCluster.keepsOldConfiguration(s)
                && !savesTerm
                && !Handovers.hasJustFreedLease(s);
    }

    /** When to ask the leader whether its host is lost; empty if that is left to the election. */
    public static Optional<LeaseExpiry> leaderExpiry(Situation s) {
        return s.memory().election().leaseWatch().expiry(s);
    }

    /** PostgreSQL cannot start to make commits wait while it runs an immediate checkpoint. */
    public static boolean delaysCheckpoint(Situation s) {
        return s.settings().synchronousMode() != SynchronousMode.OFF
                && !s.settings().synchronous().strict()
                && s.local().status().filter(status -> status.synchronous().enforced()).isEmpty();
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
                        || s.memory().grace().confirmedWal().missing()
                        || CommitHold.isLeavingPrimary(s);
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
                s.me().placement(),
                Optional.of(local.defects()));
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
