package io.matriarch.engine.decide.state;

import io.matriarch.engine.model.ClusterView;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The time without a leader, and the waits within it. All times are monotonic nanoseconds.
 *
 * @param freeSince since when every read of the DCS has shown no leader
 * @param electionSince the same, but no earlier than the end of maintenance mode
 * @param incompleteSince since when members have been missing, if this daemon has never seen a
 *     leader or the DCS is empty
 * @param dcsMissedAt when the DCS last failed to respond
 * @param deferredSince since when this member has waited for each preferred member
 * @param fetchingSince since when it has fetched WAL from each member
 */
public record Vacancy(
        OptionalLong freeSince,
        OptionalLong electionSince,
        OptionalLong incompleteSince,
        OptionalLong dcsMissedAt,
        Map<String, Long> deferredSince,
        Map<String, Long> fetchingSince) {

    /** The state of a daemon that has just started. */
    public static final Vacancy NONE =
            new Vacancy(
                    OptionalLong.empty(),
                    OptionalLong.empty(),
                    OptionalLong.empty(),
                    OptionalLong.empty(),
                    Map.of(),
                    Map.of());

    /** A running daemon writes its member key within this time after the DCS is back. */
    public static final Duration REGISTRATION = Duration.ofSeconds(2);

    /** The time limit for fetching WAL from one member. */
    public static final Duration CATCH_UP = Duration.ofSeconds(20);

    /** With a short lease, a preferred member still needs time to ask all others. */
    private static final Duration MIN_DEFERRAL = Duration.ofSeconds(10);

    public Vacancy {
        deferredSince = Map.copyOf(deferredSince);
        fetchingSince = Map.copyOf(fetchingSince);
    }

    /**
     * Takes note of the situation's view of the DCS.
     *
     * @param postponed no election runs by itself
     */
    public Vacancy update(Situation s, boolean wasPrimary, boolean postponed) {
        boolean free = s.view().filter(ClusterView::isUnlocked).isPresent();
        boolean incomplete =
                free
                        && (s.oldView().flatMap(ClusterView::leader).isEmpty()
                                || s.recorded().isDcsEmpty())
                        && missesMembers(s, wasPrimary);
        // A winner keeps its waits until it is promoted, because it may run the election again.
        boolean waitsGoOn = (free || s.named()) && !s.primary();
        return new Vacancy(
                s.since(freeSince, free),
                s.since(electionSince, free && !postponed),
                s.since(incompleteSince, incomplete),
                s.view().isEmpty() ? OptionalLong.of(s.now()) : dcsMissedAt,
                waitsGoOn ? deferredSince : Map.of(),
                waitsGoOn ? fetchingSince : Map.of());
    }

    /**
     * The last leader needs no other member's WAL. But it cannot be sure that it led last after a
     * DCS outage, or in failsafe mode.
     */
    private boolean missesMembers(Situation s, boolean wasPrimary) {
        Set<String> present = new TreeSet<>(s.cluster().members().keySet());
        present.add(s.me().name());
        boolean absent =
                s.term().filter(t -> !present.containsAll(t.members().keySet())).isPresent();
        return !wasPrimary && present.size() == 1
                || (!wasPrimary || dcsMissedAt.isPresent()) && absent
                || !present.containsAll(s.failsafeMembers().keySet());
    }

    /** Members are missing, and may be starting together with this one. */
    public boolean awaitsAbsent(Situation s) {
        return s.isWithin(
                incompleteSince, s.settings().loopWait().plus(s.settings().retryTimeout()));
    }

    /** A member may be missing from the DCS only because it has not reconnected yet. */
    public boolean isDcsJustBack(Situation s) {
        return s.isWithin(dcsMissedAt, REGISTRATION);
    }

    /** The time limit for waiting for one preferred member. */
    public static Duration deferral(Situation s) {
        return s.settings().ttl().compareTo(MIN_DEFERRAL) < 0 ? MIN_DEFERRAL : s.settings().ttl();
    }

    /** The cluster has had no leader for longer than an ordinary failover takes. */
    public static boolean isOverdue(Situation s) {
        return s.unlocked() && !s.wasLeaseFreedWithin(deferral(s));
    }

    /** The members that this one no longer waits for. */
    public Set<String> deferralOver(Situation s) {
        return expired(deferredSince, deferral(s), s);
    }

    /** The members whose WAL this one may be promoted without. */
    public Set<String> catchUpOver(Situation s) {
        return expired(fetchingSince, CATCH_UP, s);
    }

    /** Starts the wait for each of these members, unless it has begun. */
    public Vacancy deferringTo(List<String> members, long now) {
        Map<String, Long> since = started(deferredSince, members, now);
        return new Vacancy(
                freeSince, electionSince, incompleteSince, dcsMissedAt, since, fetchingSince);
    }

    /** Starts the catch-up from a member, unless it has begun. */
    public Vacancy fetchingFrom(String member, long now) {
        Map<String, Long> since = started(fetchingSince, List.of(member), now);
        return new Vacancy(
                freeSince, electionSince, incompleteSince, dcsMissedAt, deferredSince, since);
    }

    private static Map<String, Long> started(
            Map<String, Long> waits, List<String> members, long now) {
        Map<String, Long> all = new HashMap<>(waits);
        members.forEach(member -> all.putIfAbsent(member, now));
        return all;
    }

    private static Set<String> expired(Map<String, Long> waits, Duration limit, Situation s) {
        return waits.keySet().stream()
                .filter(member -> s.now() - waits.get(member) >= limit.toNanos())
                .collect(Collectors.toSet());
    }
}
