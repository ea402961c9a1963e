package io.matriarch.engine.port;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The connection poolers, as an operator uses them. Any thread may call, and no call blocks. Each
 * result has one entry for each configured pooler. The defaults describe a member without poolers.
 */
public interface PoolerControl {
    PoolerControl NONE = new PoolerControl() {};

    /** Tests the login and the route of each pooler, and changes nothing. */
    default CompletionStage<List<PoolerStatus>> check() {
        return CompletableFuture.completedFuture(List.of());
    }

    /**
     * Pauses all poolers, or none if one has an error. They stay paused until {@link #release} is
     * called on any member, or until maintenance mode ends.
     */
    default CompletionStage<List<PoolerStatus>> hold() {
        return CompletableFuture.completedFuture(List.of());
    }

    /** Resumes each pooler that a member has paused, when its route reaches a primary. */
    default CompletionStage<List<PoolerStatus>> release() {
        return CompletableFuture.completedFuture(List.of());
    }

    /** Makes each pooler replace its server connections, and forget the server's version. */
    default CompletionStage<List<PoolerStatus>> reconnect() {
        return CompletableFuture.completedFuture(List.of());
    }

    /** How long the pause can delay the beginning of a switchover. */
    default Duration longestDelay() {
        return Duration.ZERO;
    }

    /** Why a pause for a switchover or restart has failed since this monotonic time, if one has. */
    default Optional<String> failureSince(long nanos) {
        return Optional.empty();
    }
}
