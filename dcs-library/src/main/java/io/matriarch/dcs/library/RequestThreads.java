package io.matriarch.dcs.library;

import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs each request on another thread, so that no client library can overrun a deadline (D1). */
final class RequestThreads implements CasStore {
    /** Limits the threads that a client without timeouts can block. */
    static final int MAX_THREADS = 32;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

    private final CasStore store;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final ExecutorService threads =
            new ThreadPoolExecutor(
                    0,
                    MAX_THREADS,
                    1,
                    TimeUnit.MINUTES,
                    new SynchronousQueue<>(),
                    task -> daemon("dcs-request", task));

    RequestThreads(CasStore store) {
        this.store = store;
    }

    @Override
    public Optional<Versioned> read(String key, Deadline deadline) throws Exception {
        return await(submit(() -> store.read(key, deadline)), deadline);
    }

    @Override
    public boolean compareAndSet(
            String key, Optional<Versioned> expected, String value, Deadline deadline)
            throws Exception {
        return await(submit(() -> store.compareAndSet(key, expected, value, deadline)), deadline);
    }

    @Override
    public int maxValueSize() {
        return store.maxValueSize();
    }

    private <T> Future<T> submit(Callable<T> request) throws IOException {
        try {
            return threads.submit(request);
        } catch (RejectedExecutionException e) {
            throw new IOException(
                    threads.isShutdown()
                            ? "the DCS client is closed"
                            : MAX_THREADS + " earlier requests to the DCS have not ended",
                    e);
        }
    }

    private static <T> T await(Future<T> request, Deadline deadline) throws Exception {
        try {
            return request.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof Exception cause ? cause : e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw e;
        } finally {
            request.cancel(true);
        }
    }

    /** Starts the watch, which must end when {@link #pause} returns false. */
    void start(Runnable watch) {
        daemon("dcs-watch", watch).start();
    }

    /** Implements {@link Pause}. */
    boolean pause(Duration time) {
        try {
            return !closed.await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private Thread daemon(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.setContextClassLoader(store.getClass().getClassLoader());
        return thread;
    }

    @Override
    public synchronized void close() throws Exception {
        if (threads.isShutdown()) {
            return;
        }
        closed.countDown();
        threads.shutdownNow();
        FutureTask<Void> closing =
                new FutureTask<>(
                        () -> {
                            store.close();
                            return null;
                        });
        daemon("dcs-close", closing).start();
        await(closing, Deadline.after(Ticker.system(), CLOSE_TIMEOUT));
    }
}
