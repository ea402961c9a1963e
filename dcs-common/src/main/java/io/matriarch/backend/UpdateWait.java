package io.matriarch.backend;

import io.matriarch.spi.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * How long a confirmed renewal waits for a separate write of /status and /failsafe (rule L20). The
 * primary is stopped if the renewal returns too late, so a slower write goes on in the background.
 */
public final class UpdateWait {
    /** Enough for a healthy DCS, also before any response time has been measured. */
    private static final long SHORTEST = Duration.ofMillis(250).toNanos();

    private UpdateWait() {}

    /**
     * Waits until the write has ended, but for at most a quarter of the time that is left. The
     * write logs its own failure.
     *
     * @param timeoutNanos how long a write may currently take, from {@link ResponseTime}
     * @param deadline of the renewal
     */
    public static void await(CompletableFuture<?> write, long timeoutNanos, Deadline deadline) {
        CountDownLatch ended = new CountDownLatch(1);
        write.whenComplete((result, failure) -> ended.countDown());
        try {
            ended.await(nanos(timeoutNanos, deadline), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            // The renewal is applied, so the caller still returns it.
            Thread.currentThread().interrupt();
        }
    }

    static long nanos(long timeoutNanos, Deadline deadline) {
        return Math.min(Math.max(SHORTEST, timeoutNanos), deadline.remainingNanos() / 4);
    }
}
