package io.matriarch.engine.decide.election;

import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.FinalPosition;
import io.matriarch.engine.model.HostDefect;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SyncState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Everything that an election depends on, as one member sees it after it has asked all others.
 *
 * @param request the operator's switchover or failover, if one is due
 * @param deferralOver members that this one has waited for long enough
 * @param catchUpOver members that this one has fetched WAL from for long enough
 * @param missingSlots how many logical slots each member lacks, where that is known
 * @param defects of each member's host, where they count
 * @param handover present from a handover until a second member has reached its final position
 */
public record Ballot(
        Contender me,
        List<Contender> others,
        RecordedState recorded,
        Policy policy,
        Optional<FailoverRequest> request,
        Set<String> deferralOver,
        Set<String> catchUpOver,
        Map<String, Integer> missingSlots,
        Map<String, HostDefect.Severity> defects,
        Optional<Handover> handover) {

    /**
     * The settings that matter in an election.
     *
     * @param synchronous {@code synchronous_mode} is on or quorum, or was before the DCS lost it
     * @param standbyCluster the primary cluster has the WAL that the members lack
     * @param checkTimeline {@code check_timeline}
     * @param restoredFrom the timeline from which the last restore has forked; zero without one
     * @param maximumLag {@code maximum_lag_on_failover}
     * @param leaderPosition the position that the last leader published; zero if unknown
     * @param currentSite the site of the last leader
     */
    public record Policy(
            boolean synchronous,
            boolean standbyCluster,
            boolean checkTimeline,
            int restoredFrom,
            long maximumLag,
            Lsn leaderPosition,
            Optional<String> currentSite) {}

    /**
     * What a former leader published in its handover.
     *
     * @param isLastTerm no later term is known
     * @param leaderResponds that leader responds, and still has its data
     */
    public record Handover(FinalPosition release, boolean isLastTerm, boolean leaderResponds) {}

    public Ballot {
        others = List.copyOf(others);
    }

    /** This member and the others. */
    List<Contender> all() {
        return Stream.concat(Stream.of(me), others.stream()).toList();
    }

    /** The synchronous sets that the winner must satisfy; none with asynchronous replication. */
    List<SyncState> syncSets() {
        return policy.synchronous() ? recorded.syncSets() : List.of();
    }

    /** Positive if the first member is known to lack fewer logical slots. */
    int compareSlots(Contender a, Contender b) {
        return missingSlots.containsKey(a.name()) && missingSlots.containsKey(b.name())
                ? missingSlots.get(b.name()) - missingSlots.get(a.name())
                : 0;
    }

    /** Positive if the first member's host is known to have less severe defects. */
    int compareDefects(Contender a, Contender b) {
        return defects.containsKey(a.name()) && defects.containsKey(b.name())
                ? defects.get(b.name()).compareTo(defects.get(a.name()))
                : 0;
    }

    boolean isRequested(Contender member) {
        return request.flatMap(FailoverRequest::candidate).equals(Optional.of(member.name()));
    }

    /** The crashed leader gave its WAL to this member. */
    boolean isSuccessor(Contender member) {
        return handover.filter(
                        it ->
                                it.isLastTerm()
                                        && it.release()
                                                .successor()
                                                .equals(Optional.of(member.name())))
                .isPresent();
    }

    /** The operator named this member and no leader, and so accepts data loss. */
    boolean isForced(Contender member) {
        return request.filter(failover -> failover.forces(member.name())).isPresent();
    }

    /** The operator asked for a switchover away from this member. */
    boolean isSteppingDown(Contender member) {
        return request.flatMap(FailoverRequest::leader).equals(Optional.of(member.name()));
    }

    boolean isInRequestedSite(Contender member) {
        return member.placement().isIn(request.flatMap(FailoverRequest::site));
    }

    /** The last leader's site is preferred, unless the operator has asked to leave it. */
    boolean isInPreferredSite(Contender member) {
        Optional<String> requested = request.flatMap(FailoverRequest::site);
        boolean leaving = requested.isPresent() && !requested.equals(policy.currentSite());
        return leaving
                ? member.placement().isOutside(policy.currentSite())
                : member.placement().isIn(policy.currentSite());
    }
}
