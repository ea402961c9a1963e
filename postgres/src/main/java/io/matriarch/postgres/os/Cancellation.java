package io.matriarch.postgres.os;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The wish that one action ends early. Waits of the action end with it. */
public final class Cancellation {
    /** How often another process's state is looked at: it has no way to tell us. */
    public static final Duration TICK = Duration.ofMillis(20);

    private final CountDownLatch cancelled = new CountDownLatch(1);

    public void cancel() {
        cancelled.countDown();
    }

    public boolean cancelled() {
        return cancelled.getCount() == 0;
    }

    /**
     * Waits.
     *
     * @return false if cancelled
     */
    public boolean pause(Duration time) {
        try {
            return !cancelled.await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            // The lanes are interrupted only when the daemon closes: the action ends the same way.
            cancel();
            Thread.currentThread().interrupt();
            return false;
        }
    }

    public boolean tick() {
        return pause(TICK);
    }
}
