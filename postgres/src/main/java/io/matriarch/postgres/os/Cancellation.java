package io.matriarch.postgres.os;

import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** The wish that one action ends early. Waits of the action end with it. */
public final class Cancellation {
    /** How often another process's state is looked at: it has no way to tell us. */
    public static final Duration TICK = Duration.ofMillis(20);

    private static final Duration URGENT_TICK = Duration.ofMillis(3);
    private static final Duration URGENT_FOR = Duration.ofSeconds(1);

    private final CountDownLatch cancelled = new CountDownLatch(1);

    public void cancel() {
        cancelled.countDown();
    }

    public boolean cancelled() {
        return cancelled.getCount() == 0;
    }

    /** Throws if the action was cancelled. */
    public void check() throws IOException {
        if (cancelled()) {
            throw new IOException("the step was cancelled");
        }
    }

    /**
     * Runs a call that cannot be cancelled, and stops waiting for it at a cancellation. The call
     * then continues, so it must be harmless.
     */
    public <T> T await(Callable<T> call) throws IOException {
        check();
        FutureTask<T> task = new FutureTask<>(call);
        Thread thread = new Thread(task, "postgres-blocking-call");
        thread.setDaemon(true);
        thread.start();
        while (!task.isDone()) {
            tick();
            check();
        }
        try {
            return task.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException bug) {
                throw bug;
            }
            throw new IOException(ErrorText.of(e.getCause()), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the daemon is shutting down", e);
        }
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

    /**
     * Like {@link #tick}, for a wait during which clients cannot write. Such a wait is usually
     * short, so it polls quickly at first.
     *
     * @param since when the wait began, by {@link System#nanoTime}
     */
    public boolean urgentTick(long since) {
        return pause(System.nanoTime() - since < URGENT_FOR.toNanos() ? URGENT_TICK : TICK);
    }

    public boolean tick() {
        return pause(TICK);
    }
}
