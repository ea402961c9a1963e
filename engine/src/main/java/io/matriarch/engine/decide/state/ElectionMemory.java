package io.matriarch.engine.decide.state;

import java.util.Map;

/**
 * What a member tracks for the next leader election.
 *
 * @param wasPrimary the local data is that of the last leader, as far as this member knows
 * @param primaries when each other member last responded as a primary, while the lease is free
 * @param vacancy the time without a leader
 * @param leaseWatch evidence that another member's lease ended early
 * @param arrivals WAL that still arrives from the last leader
 */
public record ElectionMemory(
        boolean wasPrimary,
        Map<String, Long> primaries,
        Vacancy vacancy,
        LeaseWatch leaseWatch,
        Arrivals arrivals) {

    /** The state of a daemon that has just started. */
    public static final ElectionMemory START =
            new ElectionMemory(false, Map.of(), Vacancy.NONE, LeaseWatch.START, Arrivals.NONE);

    public ElectionMemory {
        primaries = Map.copyOf(primaries);
    }

    public ElectionMemory withWasPrimary(boolean value) {
        return new ElectionMemory(value, primaries, vacancy, leaseWatch, arrivals);
    }

    public ElectionMemory withVacancy(Vacancy value) {
        return new ElectionMemory(wasPrimary, primaries, value, leaseWatch, arrivals);
    }

    public ElectionMemory withLeaseWatch(LeaseWatch value) {
        return new ElectionMemory(wasPrimary, primaries, vacancy, value, arrivals);
    }

    public ElectionMemory withArrivals(Arrivals value) {
        return new ElectionMemory(wasPrimary, primaries, vacancy, leaseWatch, value);
    }
}
