package io.matriarch.dcs.etcd;

import io.etcd.jetcd.Client;
import io.matriarch.backend.Lifetime;
import io.matriarch.backend.ResponseTimes;
import io.matriarch.spi.Deadline;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Makes requests to the store, each within one deadline that is spent over the endpoints. Safe for
 * any thread.
 */
final class Calls implements AutoCloseable {
    /** What may be done about an attempt whose reply was lost, or is late. */
    enum Repeat {
        /**
         * Repeat it, also at another endpoint while the first one thinks: the caller need not know,
         * and the answer that comes first will do.
         */
        READ,
        /** As a read, but etcd commits the request, so it takes as long as a write. */
        GRANT,
        /**
         * Repeat it, at one endpoint after the other. Its response time says nothing about etcd.
         */
        WATCH,
        /** Repeat it; if no reply comes at all, the outcome is unknown. */
        HARMLESS,
        /** Leave it to the caller. */
        NEVER
    }

    private final Endpoints endpoints;
    private final Connections connections;
    private final Lifetime lifetime = new Lifetime("etcd");
    private final ResponseTimes responseTimes = new ResponseTimes();

    Calls(Endpoints endpoints, Connections connections) {
        this.endpoints = endpoints;
        this.connections = connections;
    }

    /**
     * Sends a request until it is answered.
     *
     * @param what what is asked for, for messages
     * @throws StoreRejected if the store answered with an error that only the caller can act on
     */
    <T> T call(
            String what,
            Repeat repeat,
            Deadline deadline,
            Function<Client, CompletableFuture<T>> request) {
        return new Trip<>(
                        lifetime,
                        endpoints,
                        connections,
                        responseTimes,
                        what,
                        repeat,
                        deadline,
                        request)
                .make();
    }

    /** How long a response may take while etcd is as slow as it was in the last read. */
    long responseTimeoutNanos() {
        return responseTimes.timeoutNanos(false);
    }

    /** Whether a response with this ID comes from an etcd cluster that is not in use. */
    boolean isOtherCluster(long clusterId) {
        return endpoints.cluster().isOther(clusterId);
    }

    /** Waits, but not beyond the deadline or {@link #close}. */
    void pause(long nanos, Deadline deadline) {
        lifetime.pause(nanos, deadline);
    }

    @Override
    public void close() {
        lifetime.end();
    }
}
