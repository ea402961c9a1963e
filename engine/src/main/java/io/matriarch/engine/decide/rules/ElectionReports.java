package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.election.RecordedState;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.ClusterStatus;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.Floor;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.RecoveryFacts;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** What this member tells other members and health checks about its part in an election. */
public final class ElectionReports {
    /** A server that has started answers the daemon within this time. */
    private static final Duration FIRST_QUERY = Duration.ofSeconds(5);

    private ElectionReports() {}

    /** The report in this situation. */
    public static ElectionReport of(Situation s) {
        return new ElectionReport(
                s.memory().terms().memberId(),
                s.term(),
                s.myWal(),
                s.local().dataDirectory() != LocalState.DataDirectory.EMPTY,
                s.leading() || s.mayTakeWrites() && !isKilled(s) || mayResumeAtOnce(s),
                s.failedPromotion().isPresent() || Candidacy.abstains(s),
                Rewinds.isNeeded(s) || isOnAbandonedBranch(s),
                isRecovering(s),
                s.memory().terms().path(),
                SlotRules.usable(s),
                Optional.of(
                        s.local().recovery().map(RecoveryFacts::physicalSlots).orElse(Set.of())),
                s.suspended() && !s.fencing(),
                Suspensions.isLeaseOverdue(s));
    }

    /** Until its deadline, a renewal that is under way resumes the primary without any check. */
    private static boolean mayResumeAtOnce(Situation s) {
        return s.suspended() && s.lease().held() && s.now() - s.lease().writesEndAt() < 0;
    }

    /** The floor to publish with a renewal; empty unless this member leads in synchronous mode. */
    public static Optional<Floor> floor(Situation s) {
        return Floors.published(s);
    }

    /** The position that this member's WAL must reach to keep its ID; empty while unknown. */
    public static Optional<Lsn> confirmedWal(Situation s) {
        return Floors.confirmed(s);
    }

    /** The status to publish with a release of the lease, if any. */
    public static Optional<ClusterStatus> lastStatus(Situation s, Effect.Release release) {
        return Handovers.lastStatus(s, release.position())
                .map(
                        status ->
                                release.finalPosition()
                                        .map(status::withFinalPosition)
                                        .orElse(status));
    }

    /** Whether this member can be expected to report its WAL position in an election. */
    private static boolean isRecovering(Situation s) {
        boolean refusesDaemon =
                s.local().state() == MemberState.RUNNING
                        && !s.running()
                        && !s.isWithin(OptionalLong.of(s.local().stateSince()), FIRST_QUERY);
        // A suspended primary that is killed may have commits that no standby has received.
        boolean wasSuspended = s.memory().grace().suspension().isPresent();
        boolean failed =
                s.memory().actions().startFailed()
                        || s.health().isHung()
                        || s.fencing() && !wasSuspended
                        || s.memory().leader().handover().isPresent()
                        || refusesDaemon;
        boolean underWay = s.action().isPresent() || s.local().postmasterAlive();
        // Also in maintenance mode: another member can see its end first, and run the election.
        // In that mode, a member that cannot read the DCS starts nothing that would show here.
        boolean willStart =
                s.view().isPresent() || wasSuspended || Maintenance.isConfigured(s.settings());
        return s.myWal().isEmpty()
                && s.local().systemId().isPresent()
                && (underWay || willStart)
                && !s.ordered(Order.Shutdown.class)
                && !failed;
    }

    /**
     * By the fencing deadline every process has had its SIGKILL. One that still waits for a disk
     * will never run again.
     */
    private static boolean isKilled(Situation s) {
        return s.fencing()
                && s.lease().lease().isPresent()
                && s.now() - s.lease().writesEndAt() >= 0;
    }

    /** A timeline that is newer than all recorded ones may be that of the new leader. */
    public static boolean isOnAbandonedBranch(Situation s) {
        if (!StandbyCluster.allowsWrites(s)
                || s.leavesOtherSite()
                || s.primary()
                || s.myWal().isEmpty()) {
            return false;
        }
        Branch own = s.myWal().get().branch();
        RecordedState recorded = s.recorded();
        return own.timeline() <= recorded.highestTimeline()
                && recorded.branch().filter(current -> !current.includes(own)).isPresent();
    }
}
