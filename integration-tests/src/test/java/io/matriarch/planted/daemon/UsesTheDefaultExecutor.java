package io.matriarch.planted.daemon;

import java.util.concurrent.CompletableFuture;

/** Breaks: a background task names its executor. */
final class UsesTheDefaultExecutor {
    CompletableFuture<Void> start(Runnable task) {
        return CompletableFuture.runAsync(task);
    }
}
