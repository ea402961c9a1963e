package io.matriarch.backend;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The time until a backend is closed, which ends all its pauses. Safe for any thread. */
public final class Lifetime {
    private final CountDownLatch over = new CountDownLatch(1);
    private final String store;

    /**
     * @param store its name in messages
     */
    public Lifetime(String store) {
        this.store = store;
    }

    /**
     * Waits, but not beyond the deadline or the {@link #end}.
     *
     * @throws DcsException.NotApplied if the thread is interrupted, which it stays
     */
    public void pause(long nanos, Deadline deadline) {
        try {
            over.await(Math.min(nanos, deadline.remainingNanos()), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DcsException.NotApplied("interrupted while waiting for " + store, e);
        }
    }

    boolean isOver() {
        return over.getCount() == 0;
    }

    public void end() {
        over.countDown();
    }
}
