package io.matriarch.dcs.etcd;

import io.matriarch.backend.Daemons;
import io.matriarch.backend.Knock;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.net.HostResolver;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The endpoints to which no connection could be made. Each attempt there costs a new client with
 * threads of its own, so none is made while a {@link Knock} finds nobody. Safe for any thread.
 */
final class Absences {
    private static final Logger LOG = LoggerFactory.getLogger(Absences.class);

    /** Then the library tries again whatever a knock says: it may know another way. */
    static final Duration BELIEVED = Duration.ofSeconds(2);

    /** For a proxy to hang up. etcd says nothing, so its return is noticed this much later. */
    private static final Duration LISTENING = Duration.ofMillis(10);

    /** A name service keeps no deadline, so the caller's thread does not ask it. */
    private static final Executor KNOCKERS =
            Executors.newCachedThreadPool(Daemons.named("etcd-knock"));

    private record Absence(Throwable failure, Deadline believed) {}

    private final Map<Endpoint, Absence> absent = new ConcurrentHashMap<>();

    void note(Endpoint endpoint, Throwable failure, Ticker ticker) {
        absent.put(endpoint, new Absence(failure, Deadline.after(ticker, BELIEVED)));
    }

    /**
     * How the last attempt failed, if another one would fail likewise. Waits for a moment at most.
     */
    Optional<Throwable> lasting(Endpoint endpoint, Deadline deadline) throws InterruptedException {
        Absence known = absent.get(endpoint);
        if (known == null) {
            return Optional.empty();
        }
        if (!known.believed().passed() && isAway(endpoint, deadline.atMost(Knock.PATIENCE))) {
            return Optional.of(known.failure());
        }
        absent.remove(endpoint, known);
        return Optional.empty();
    }

    private static boolean isAway(Endpoint endpoint, Deadline deadline)
            throws InterruptedException {
        try {
            return CompletableFuture.supplyAsync(() -> nobodyIsAt(endpoint), KNOCKERS)
                    .get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("could not probe {}: {}", endpoint, ErrorText.of(e));
            return false;
        }
    }

    private static boolean nobodyIsAt(Endpoint endpoint) {
        try {
            return HostResolver.system().addresses(endpoint.host()).stream()
                    .map(address -> new InetSocketAddress(address, endpoint.port()))
                    .allMatch(server -> Knock.at(server, "", LISTENING).isEmpty());
        } catch (UnknownHostException e) {
            // The name of a container goes and comes with it.
            return true;
        }
    }
}
