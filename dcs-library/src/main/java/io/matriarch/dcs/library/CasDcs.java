package io.matriarch.dcs.library;

import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsListener;
import java.util.Objects;

/**
 * Makes a complete backend of a {@link CasStore}: sessions, the leader lease, guarded writes,
 * deadlines, retries and a watch.
 *
 * <p>All entries of a scope are in one value. Each instance reads it every 250 ms. An instance that
 * has seen no renewal of a session for its ttl removes the session's keys, so they expire only
 * while an instance is running. On a responsive store, a lease ends at most 1 s after its ttl
 * (L13).
 *
 * <p>No wall clock is read. The rates of the members' monotonic clocks may differ by up to 5%.
 */
public final class CasDcs {
    private CasDcs() {}

    /**
     * Opens a backend, for {@link io.matriarch.spi.DcsProvider#open}. Does not wait for the store.
     *
     * @param store a client for this instance alone; closing the instance closes it
     * @param config as passed to the provider
     * @param listener as passed to the provider
     * @return an instance that follows the contract if the store follows that of {@link CasStore}
     */
    public static Dcs open(CasStore store, DcsConfig config, DcsListener listener) {
        Objects.requireNonNull(listener, "listener");
        RequestThreads threads = new RequestThreads(Objects.requireNonNull(store, "store"));
        DocumentDcs dcs = new DocumentDcs(threads, threads::pause, config, listener);
        threads.start(dcs::watch);
        return dcs;
    }
}
