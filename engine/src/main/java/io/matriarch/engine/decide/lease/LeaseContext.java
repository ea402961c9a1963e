package io.matriarch.engine.decide.lease;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The time, the settings and the state of the HA loop at an event of the lease.
 *
 * @param effectiveTtl the ttl that the DCS grants now
 * @param fencingSince since when PostgreSQL is being stopped by force
 */
public record LeaseContext(
        long now,
        Duration effectiveTtl,
        Duration loopWait,
        DcsTimeout timeout,
        LoopProgress loop,
        OptionalLong fencingSince) {

    /** Whether the HA loop completes its cycles. */
    public enum LoopProgress {
        /** The last cycle was recent. */
        RUNNING,
        /** A cycle is overdue, but the process was paused or the loop waits for the DCS. */
        DELAYED,
        /** The loop has had the time for a cycle, and has not completed one. */
        STALLED
    }

    /** A process that is left this long after SIGKILL will not end soon. */
    private static final Duration KILL_LIMIT = Duration.ofSeconds(10);

    /**
     * Why the lease is left to expire, if this member cannot make use of it. After a delay, only a
     * cycle may renew a lease that is no longer valid.
     */
    public Optional<String> obstacle(LeaseStatus status) {
        if (loop == LoopProgress.STALLED) {
            return Optional.of("the HA loop has stalled");
        }
        if (loop == LoopProgress.DELAYED && !status.isValid(now)) {
            return Optional.of("it ran out while the daemon was paused or waited for the DCS");
        }
        return now - fencingSince.orElse(now) >= KILL_LIMIT.toNanos()
                ? Optional.of("PostgreSQL processes are still running after SIGKILL")
                : Optional.empty();
    }
}
