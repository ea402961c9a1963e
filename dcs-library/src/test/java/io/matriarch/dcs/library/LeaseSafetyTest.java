package io.matriarch.dcs.library;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The safety argument of decision 0079, on seeded schedules. */
@Tag("slow")
class LeaseSafetyTest {
    @Test
    void theLeaderKeyNamesEachMemberThatReliesOnTheLease() {
        int schedules = Integer.getInteger("library.schedules", 100);
        long expiries = 0;
        long lateWrites = 0;
        long writesDuringALease = 0;
        for (int seed = 1; seed <= schedules; seed++) {
            LeaseSchedule schedule = new LeaseSchedule(seed);
            try {
                schedule.run();
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
            expiries += schedule.expiries;
            lateWrites += schedule.lateWritesApplied();
            writesDuringALease += schedule.writesDuringALease;
        }
        assertThat(expiries).as("expired leases").isGreaterThan(schedules);
        assertThat(lateWrites).as("late writes that were applied").isGreaterThan(schedules / 4);
        assertThat(writesDuringALease).as("writes during a lease").isGreaterThan(20L * schedules);
    }
}
