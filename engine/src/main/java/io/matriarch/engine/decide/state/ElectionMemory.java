package io.matriarch.engine.decide.state;

import java.util.Set;

/**
 * What a member tracks for the next leader election.
 *
 * @param wasPrimary the local data is that of the last leader, as far as this member knows
 * @param pausedLeaders members that led in maintenance mode and may not know that it has ended; an
 *     empty name stands for an unknown member
 * @param vacancy the time without a leader
 * @param leaseWatch evidence that another member's lease ended early
 * @param arrivals WAL that still arrives from the last leader
 */
public record ElectionMemory(
        boolean wasPrimary,
        Set<String> pausedLeaders,
        Vacancy vacancy,
        LeaseWatch leaseWatch,
        Arrivals arrivals) {

    /** The state of a daemon that has just started. */
    public static final ElectionMemory START =
            new ElectionMemory(false, Set.of(), Vacancy.NONE, LeaseWatch.START, Arrivals.NONE);

    public ElectionMemory {
        pausedLeaders = Set.copyOf(pausedLeaders);
    }

    public ElectionMemory withWasPrimary(boolean value) {
        return new ElectionMemory(value, pausedLeaders, vacancy, leaseWatch, arrivals);
    }

    public ElectionMemory withPausedLeaders(Set<String> value) {
        return new ElectionMemory(wasPrimary, value, vacancy, leaseWatch, arrivals);
    }

    public ElectionMemory withVacancy(Vacancy value) {
        return new ElectionMemory(wasPrimary, pausedLeaders, value, leaseWatch, arrivals);
    }

    public ElectionMemory withLeaseWatch(LeaseWatch value) {
        return new ElectionMemory(wasPrimary, pausedLeaders, vacancy, value, arrivals);
    }

    public ElectionMemory withArrivals(Arrivals value) {
        return new ElectionMemory(wasPrimary, pausedLeaders, vacancy, leaseWatch, value);
    }
}
