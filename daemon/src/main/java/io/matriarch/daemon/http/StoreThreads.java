package io.matriarch.daemon.http;

import io.matriarch.spi.DcsException;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The few threads on which requests wait for the store or for a name server. A bounded number of
 * requests wait for a thread; the rest is refused, so that a silent store never piles up work.
 */
final class StoreThreads implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreThreads.class);
    private static final int THREADS = 4;
    private static final int WAITING = 64;

    private final ThreadPoolExecutor workers =
            new ThreadPoolExecutor(
                    THREADS,
                    THREADS,
                    30,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(WAITING),
                    daemon("rest-store"));

    StoreThreads() {
        workers.allowCoreThreadTimeOut(true);
    }

    /** How many requests may wait for the store at the same time. */
    void resize(int threads) {
        // In this order there are never more to be kept than there may be.
        workers.setCorePoolSize(1);
        workers.setMaximumPoolSize(threads);
        workers.setCorePoolSize(threads);
    }

    /** Runs the work; a store that gives no answer becomes a 503 that says so. */
    CompletionStage<Response> answer(Supplier<Response> work) {
        return chain(() -> CompletableFuture.completedFuture(work.get()));
    }

    /** The same, for work that goes on after its first part. */
    CompletionStage<Response> chain(Supplier<CompletionStage<Response>> work) {
        CompletableFuture<Response> result = new CompletableFuture<>();
        try {
            workers.execute(() -> run(work, result));
        } catch (RejectedExecutionException e) {
            result.complete(refused());
        }
        return result;
    }

    private Response refused() {
        if (workers.isShutdown()) {
            return Response.text(503, "the daemon is shutting down");
        }
        LOG.warn("refused a REST API request because {} others are waiting for the DCS", WAITING);
        return Response.text(503, "too many requests are waiting for the DCS");
    }

    /** Runs the work when the event comes, or after the time if it does not. */
    CompletionStage<Response> after(
            CompletableFuture<Void> event,
            Duration atMost,
            Supplier<CompletionStage<Response>> work) {
        return event.copy()
                .completeOnTimeout(null, atMost.toNanos(), TimeUnit.NANOSECONDS)
                .thenCompose(happened -> chain(work));
    }

    private static void run(
            Supplier<CompletionStage<Response>> work, CompletableFuture<Response> result) {
        try {
            work.get()
                    .whenComplete(
                            (response, failure) ->
                                    result.complete(failure == null ? response : failed(failure)));
        } catch (RuntimeException | Error e) {
            // Whoever asked, and others who wait for the same answer, would hear nothing.
            result.complete(failed(e));
        }
    }

    private static Response failed(Throwable failure) {
        if (failure instanceof DcsException) {
            LOG.debug("DCS request failed during a REST API request", failure);
            return Response.text(503, "DCS request failed: " + failure.getMessage());
        }
        LOG.error("unexpected error in a REST API request", failure);
        return Response.text(500, "internal error; see the member's log");
    }

    private static ThreadFactory daemon(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    @Override
    public void close() {
        workers.shutdownNow();
    }
}
