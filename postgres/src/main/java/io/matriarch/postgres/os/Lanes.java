package io.matriarch.postgres.os;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The threads of the module. All are daemon threads; none ever runs a decision. */
public final class Lanes {
    private final ExecutorService action = Executors.newSingleThreadExecutor(named("action"));
    private final ExecutorService observing = Executors.newSingleThreadExecutor(named("observe"));
    private final ExecutorService applying = Executors.newSingleThreadExecutor(named("apply"));
    private final ExecutorService fence = waiting("fence");
    private final ExecutorService callbacks = Executors.newSingleThreadExecutor(named("callback"));
    private final ExecutorService notes = Executors.newSingleThreadExecutor(named("note"));
    private final ExecutorService terms = Executors.newSingleThreadExecutor(named("term"));
    private final ExecutorService guardian = Executors.newSingleThreadExecutor(named("guardian"));
    private final ExecutorService readers = Executors.newCachedThreadPool(named("io"));
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(named("watch"));

    /** Touched by nothing but the last deadline of a lease. */
    private final ScheduledExecutorService deadman = deadmanLane();

    /** Its thread is there before it is needed: then the machine may have none left to give. */
    private static ExecutorService waiting(String lane) {
        ThreadPoolExecutor executor =
                new ThreadPoolExecutor(
                        1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), named(lane));
        executor.prestartCoreThread();
        return executor;
    }

    private static ScheduledExecutorService deadmanLane() {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, named("deadman"));
        executor.setRemoveOnCancelPolicy(true);
        executor.prestartCoreThread();
        return executor;
    }

    private static ThreadFactory named(String lane) {
        AtomicInteger count = new AtomicInteger();
        return task -> {
            Thread thread = new Thread(task, "postgres-" + lane + "-" + count.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
    }

    /** After the close there is nobody to work for: what comes late is dropped. */
    private static Executor open(ExecutorService lane) {
        return task -> {
            try {
                lane.execute(task);
            } catch (RejectedExecutionException e) {
                if (!lane.isShutdown()) {
                    throw e;
                }
            }
        };
    }

    public ScheduledExecutorService deadman() {
        return deadman;
    }

    public Executor action() {
        return open(action);
    }

    public Executor observing() {
        return open(observing);
    }

    public Executor applying() {
        return open(applying);
    }

    public Executor fence() {
        return open(fence);
    }

    public Executor callbacks() {
        return open(callbacks);
    }

    /** In order, and in nobody's way: a slow disk may hold them up. */
    public Executor notes() {
        return open(notes);
    }

    /** Saves terms in order. Nothing else waits for its fsync calls. */
    public Executor terms() {
        return open(terms);
    }

    /** Waits for the answers of another process. */
    public Executor guardian() {
        return open(guardian);
    }

    public Executor readers() {
        return open(readers);
    }

    public ScheduledExecutorService timer() {
        return timer;
    }

    public void close() {
        timer.shutdownNow();
        deadman.shutdownNow();
        observing.shutdown();
        applying.shutdown();
        action.shutdownNow();
        callbacks.shutdown();
        fence.shutdown();
        notes.shutdown();
        terms.shutdown();
        guardian.shutdown();
        readers.shutdown();
        try {
            // These write into the data directory, which is somebody else's from here on.
            for (ExecutorService lane : List.of(applying, notes, terms)) {
                if (!lane.awaitTermination(1, TimeUnit.SECONDS)) {
                    lane.shutdownNow();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
