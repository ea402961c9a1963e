package io.matriarch.daemon.wiring;

import io.matriarch.spi.Dcs;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes a backend, always after one call of {@link Dcs#prepareToClose}. Thread-safe. */
final class DcsShutdown implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DcsShutdown.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The contract allows a call to end this much after its deadline. */
    private static final Duration GRACE = Duration.ofMillis(250);

    private final Dcs dcs;
    private final Ticker ticker;
    private Optional<CompletableFuture<Void>> prepared = Optional.empty();

    DcsShutdown(Dcs dcs, Ticker ticker) {
        this.dcs = dcs;
        this.ticker = ticker;
    }

    /**
     * Announces the stop on a separate thread, unless that was done before. The result completes
     * normally and in time, even if the backend fails or hangs.
     */
    synchronized CompletableFuture<Void> prepare() {
        if (prepared.isEmpty()) {
            prepared = Optional.of(announce());
        }
        return prepared.get();
    }

    private CompletableFuture<Void> announce() {
        Deadline deadline = Deadline.after(ticker, TIMEOUT);
        return CompletableFuture.runAsync(
                        () -> dcs.prepareToClose(deadline),
                        task -> Threads.named("dcs-shutdown").newThread(task).start())
                .orTimeout(TIMEOUT.plus(GRACE).toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(
                        e -> {
                            LOG.warn(
                                    "could not prepare the DCS for the shutdown: {}",
                                    ErrorText.of(e));
                            return null;
                        });
    }

    @Override
    public void close() {
        prepare().join();
        dcs.close();
    }
}
