package io.matriarch.engine.decide.state;

import io.matriarch.engine.port.ArchiveNeed;
import java.util.Map;
import java.util.Optional;

/**
 * What a member tracks for the next leader election.
 *
 * @param wasPrimary the local data is that of the last leader, as far as this member knows
 * @param primaries when each other member last responded as a primary, while the lease is free
 * @param vacancy the time without a leader
 * @param leaseWatch evidence that another member's lease ended early
 * @param arrivals WAL that still arrives from the last leader
 * @param archiveNeed what only the WAL archive can have, by the last election that this member won
 * @param askedUrls the REST API URL at which that election asked each member; empty after the
 *     promotion, and for a manual failover
 */
public record ElectionMemory(
        boolean wasPrimary,
        Map<String, Long> primaries,
        Vacancy vacancy,
        LeaseWatch leaseWatch,
        Arrivals arrivals,
        ArchiveNeed archiveNeed,
        Optional<Map<String, String>> askedUrls) {

    /** The state of a daemon that has just started. */
    public static final ElectionMemory START =
            new ElectionMemory(
                    false,
                    Map.of(),
                    Vacancy.NONE,
                    LeaseWatch.START,
                    Arrivals.NONE,
                    ArchiveNeed.ANY_COMMIT,
                    Optional.empty());

    public ElectionMemory {
        primaries = Map.copyOf(primaries);
        askedUrls = askedUrls.map(Map::copyOf);
    }

    public ElectionMemory withWasPrimary(boolean value) {
        return new ElectionMemory(
                value, primaries, vacancy, leaseWatch, arrivals, archiveNeed, askedUrls);
    }

    public ElectionMemory withVacancy(Vacancy value) {
        return new ElectionMemory(
                wasPrimary, primaries, value, leaseWatch, arrivals, archiveNeed, askedUrls);
    }

    public ElectionMemory withLeaseWatch(LeaseWatch value) {
        return new ElectionMemory(
                wasPrimary, primaries, vacancy, value, arrivals, archiveNeed, askedUrls);
    }

    public ElectionMemory withArrivals(Arrivals value) {
        return new ElectionMemory(
                wasPrimary, primaries, vacancy, leaseWatch, value, archiveNeed, askedUrls);
    }

    public ElectionMemory withArchiveNeed(ArchiveNeed value) {
        return new ElectionMemory(
                wasPrimary, primaries, vacancy, leaseWatch, arrivals, value, askedUrls);
    }

    public ElectionMemory withAskedUrls(Optional<Map<String, String>> value) {
        return new ElectionMemory(
                wasPrimary, primaries, vacancy, leaseWatch, arrivals, archiveNeed, value);
    }
}
