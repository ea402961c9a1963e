package com.example.matriarch.store;

import io.matriarch.dcs.library.CasStore;
import io.matriarch.spi.Deadline;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * The requests to your store. Implement the three methods; the Javadoc of {@link CasStore} has the
 * details.
 *
 * <p>Several threads call them concurrently. Set each request's timeout from the deadline. Throw
 * {@code DcsException.Misconfigured} if the store rejects the credentials, and let all other
 * exceptions pass.
 */
final class StoreClient implements CasStore {
    private final List<InetSocketAddress> servers;

    /** Must not wait for the store, so connect in the first request. */
    StoreClient(List<InetSocketAddress> servers) {
        this.servers = servers;
    }

    @Override
    public Optional<Versioned> read(String key, Deadline deadline) throws Exception {
        // Return the key's value and version. Do not read from a replica that may lag.
        throw new UnsupportedOperationException("StoreClient.read is not implemented");
    }

    @Override
    public boolean compareAndSet(
            String key, Optional<Versioned> expected, String value, Deadline deadline)
            throws Exception {
        // In one atomic request: create the key if nothing is expected, or else replace its value
        // if it still has the expected version. Return whether the store did that.
        throw new UnsupportedOperationException("StoreClient.compareAndSet is not implemented");
    }

    @Override
    public void close() {
        // Close the connections.
    }
}
