package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.ClusterStatus;
import io.matriarch.engine.model.LogicalSlots;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SlotName;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.Upstream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the leader writes to {@code /status}, and when that cannot wait for the next regular
 * renewal. An instance describes the last status that this member has sent.
 *
 * @param followedSite the primary cluster that it named, while this member has led since
 * @param term the term in which it was sent
 */
public record LeaderStatus(
        Optional<String> followedSite,
        Optional<Long> term,
        LogicalSlots logicalSlots,
        Optional<ClusterStatus.Unfenced> unfenced) {

    /** This daemon has sent no status. */
    public static final LeaderStatus NONE =
            new LeaderStatus(
                    Optional.empty(), Optional.empty(), LogicalSlots.NONE, Optional.empty());

    /** Empty for a primary without a term, which may be on an abandoned timeline. */
    public static Optional<ClusterStatus> next(Situation s, List<String> retainedSlots) {
        if (!s.hasOwnTerm() && StandbyCluster.allowsWrites(s)) {
            return Optional.empty();
        }
        PostgresStatus local = s.local().status().orElseThrow();
        return Optional.of(
                new ClusterStatus(
                        local.lastPosition(),
                        slots(s.me().name(), local),
                        retainedSlots,
                        followedSite(s),
                        0,
                        ElectionReports.floor(s),
                        currentSite(s),
                        SlotRules.current(s),
                        Maintenance.unfencedInStatus(s),
                        FinalPositions.kept(s),
                        archive(s)));
    }

    private static Optional<ArchiveProgress> archive(Situation s) {
        return s.local().archive().after(s.lastView().flatMap(view -> view.status().archive()));
    }

    /** The positions of the leader's slots, and of the slot that the others keep for it. */
    public static Map<String, Lsn> slots(String leader, PostgresStatus status) {
        Map<String, Lsn> slots = new HashMap<>(status.slots());
        slots.put(SlotName.of(leader), status.lastPosition());
        return slots;
    }

    /** This status has been sent with a renewal. */
    public static LeaderStatus sent(Situation s, ClusterStatus status) {
        return new LeaderStatus(
                status.followedSite(),
                s.term().map(Term::number),
                status.logicalSlots(),
                status.unfenced());
    }

    /** After the lease or the primary cluster has changed, the site must be sent again. */
    public LeaderStatus afterCycle(Situation s, boolean leading) {
        return followedSite.isEmpty() || leading && followedSite.equals(followedSite(s))
                ? this
                : new LeaderStatus(Optional.empty(), term, logicalSlots, unfenced);
    }

    /** Whether the leader must renew its lease now, to write a new status. */
    public boolean isOutdated(Situation s) {
        return lacksFollowedSite(s)
                || s.primary() && s.hasOwnTerm() && (hasNews(s) || isOfEarlierLeader(s));
    }

    /** The primary could move to the other cluster and back between two regular renewals. */
    private boolean lacksFollowedSite(Situation s) {
        Optional<String> site = followedSite(s);
        return site.isPresent()
                && followedSite.isEmpty()
                && s.local().status().isPresent()
                && s.view().filter(view -> !view.status().followedSite().equals(site)).isPresent();
    }

    /** A successor must know of a new logical slot, and of a change of fencing, at once. */
    private boolean hasNews(Situation s) {
        return !logicalSlots.equals(SlotRules.current(s))
                || !unfenced.equals(Maintenance.unfencedInStatus(s));
    }

    /**
     * {@code /status} names another site, or a position past the WAL of this primary. After a
     * crash, no member would be within {@code maximum_lag_on_failover} of that position.
     */
    private boolean isOfEarlierLeader(Situation s) {
        if (s.view().isEmpty() || term.equals(s.term().map(Term::number))) {
            return false;
        }
        ClusterStatus published = s.cluster().status();
        return published.optime().after(s.local().status().orElseThrow().position())
                || !published.currentSite().equals(currentSite(s));
    }

    private static Optional<String> followedSite(Situation s) {
        return Upstream.followedBy(s.settings()).map(Upstream::connUrl);
    }

    /** As in Patroni, a leader without a site keeps the last value. */
    private static Optional<String> currentSite(Situation s) {
        return s.me().placement()
                .site()
                .or(() -> s.lastView().flatMap(view -> view.status().currentSite()));
    }
}
