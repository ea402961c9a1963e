package io.matriarch.backend;

import io.matriarch.spi.Deadline;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Keeps the first overdue HTTP request of a call open while the call sends it again. A client
 * cannot tell a slow server from a dead connection, so the response that arrives first counts. At
 * most two copies are in flight. Used for one call, by one thread.
 *
 * @param <T> the response
 */
public final class LateResponse<T> {
    private record Overdue<T>(CompletableFuture<T> response, Runnable abort) {}

    private final Deadline deadline;
    private final LongConsumer responseTime;
    private Optional<Overdue<T>> overdue = Optional.empty();

    /**
     * @param deadline of the call; an overdue request is aborted then at the latest
     * @param responseTime receives the nanoseconds that a response took, on any thread. It is also
     *     called for a response that arrives after the call has given up
     */
    public LateResponse(Deadline deadline, LongConsumer responseTime) {
        this.deadline = deadline;
        this.responseTime = responseTime;
    }

    /** Whether a request is being kept open. If not, the next one needs the call's deadline. */
    public boolean isPending() {
        return overdue.filter(it -> !it.response().isCompletedExceptionally()).isPresent();
    }

    /**
     * Waits for the response to a request that was just sent, or to the overdue one. The other of
     * the two is aborted.
     *
     * @param abort ends the request; must do nothing after its response has arrived
     * @throws ExecutionException if the request that was just sent has failed
     */
    public T await(CompletableFuture<T> request, Runnable abort, long timeoutNanos)
            throws ExecutionException, TimeoutException, InterruptedException {
        long sentAt = System.nanoTime();
        CompletableFuture<T> response =
                request.thenApply(
                        value -> {
                            responseTime.accept(System.nanoTime() - sentAt);
                            return value;
                        });
        CompletableFuture<T> first = response.thenApply(Function.identity());
        overdue.ifPresent(it -> it.response().thenAccept(first::complete));
        boolean kept = false;
        try {
            T value = first.get(timeoutNanos, TimeUnit.NANOSECONDS);
            overdue.ifPresent(it -> it.abort().run());
            overdue = Optional.empty();
            return value;
        } catch (TimeoutException e) {
            kept = !isPending() && !deadline.passed();
            if (kept) {
                overdue = Optional.of(new Overdue<>(response, abort));
                CompletableFuture.delayedExecutor(deadline.remainingNanos(), TimeUnit.NANOSECONDS)
                        .execute(abort);
            }
            throw e;
        } finally {
            if (!kept) {
                abort.run();
            }
        }
    }
}
