package io.matriarch.daemon.http;

import io.matriarch.engine.api.SnapshotDocument;
import io.matriarch.engine.codec.ClusterStore;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The cluster's entries, read from the store through this member's open connection: the
 * command-line tool has its answer before it could have opened one of its own. While the store is
 * silent the answer is what the member remembers, and says so.
 */
final class SnapshotEndpoint {
    /** Whoever asks can go to the store as well, and should not wait for this member to give up. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final MemberControl control;
    private final ClusterStore store;
    private final String path;
    private final Ticker ticker;
    private final StoreThreads threads;

    /**
     * @param ticker the clock of the snapshots
     */
    SnapshotEndpoint(
            MemberControl control, ClusterStore store, Ticker ticker, StoreThreads threads) {
        this.control = control;
        this.store = store;
        this.path = store.path();
        this.ticker = ticker;
        this.threads = threads;
    }

    CompletionStage<Response> snapshot(Request request) {
        return threads.answer(() -> answer(true, Duration.ZERO, store.snapshot()))
                .toCompletableFuture()
                .completeOnTimeout(
                        Response.text(503, "the DCS did not respond in time"),
                        PATIENCE.toMillis(),
                        TimeUnit.MILLISECONDS)
                .thenApply(response -> response.status() == 200 ? response : remembered(response));
    }

    private Response remembered(Response otherwise) {
        return control.report()
                .lastView()
                .map(
                        view -> {
                            Snapshot known = view.snapshot();
                            long age = ticker.nanos() - known.sentAt();
                            return answer(false, Duration.ofNanos(Math.max(0, age)), known);
                        })
                .orElse(otherwise);
    }

    private Response answer(boolean fresh, Duration age, Snapshot snapshot) {
        return Response.json(200, SnapshotDocument.of(path, fresh, age, snapshot));
    }
}
