package io.matriarch.dcs.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.matriarch.backend.TlsCredentials;
import io.matriarch.spi.DcsException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client per endpoint. A client that failed is thrown away: the library holds no way to reset
 * its pause between connection attempts, which grows to minutes, and keeps a token after the server
 * forgot it. Safe for any thread; no method waits for the store.
 */
final class Connections implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);
    private static final int LARGEST_ANSWER = 32 << 20;

    private Optional<EtcdSettings.Credentials> credentials;
    private final Tls tls;
    private final Map<Endpoint, Client> clients = new HashMap<>();

    /**
     * Those that a watch runs on, also when requests have a newer one, each with the {@link
     * System#nanoTime} of its last response.
     */
    private final Map<Client, Long> watched = new HashMap<>();

    /** When each client sent its first request since the last response, if it has. */
    private final Map<Client, Long> waitingSince = new WeakHashMap<>();

    private Duration silence = Duration.ofSeconds(20);
    private Optional<TlsCredentials> tlsCredentials = Optional.empty();
    private boolean withCredentials;
    private boolean closed;

    Connections(EtcdSettings settings, Tls tls) {
        this.credentials = settings.credentials();
        this.withCredentials = credentials.isPresent();
        this.tls = tls;
    }

    /** How long a connection with a request or a watch may be silent before it is pinged. */
    synchronized void silence(Duration idle) {
        silence = idle;
    }

    synchronized Client to(Endpoint endpoint) {
        mustBeOpen();
        if (endpoint.tls()) {
            Optional<TlsCredentials> before = tlsCredentials;
            tlsCredentials = Optional.of(tls.credentials());
            if (before.isPresent() && !tlsCredentials.equals(before)) {
                discardAll();
            }
        }
        return clients.computeIfAbsent(
                endpoint,
                it -> connect(it, silence, withCredentials ? credentials : Optional.empty()));
    }

    /** A client that is not shared with other requests. The caller closes it. */
    Client separate(Endpoint endpoint, Optional<EtcdSettings.Credentials> login) {
        Duration keepalive;
        synchronized (this) {
            mustBeOpen();
            keepalive = silence;
        }
        return connect(endpoint, keepalive, login);
    }

    private void mustBeOpen() {
        if (closed) {
            throw new DcsException.NotApplied("the connection to etcd was closed");
        }
    }

    /**
     * Throws a client away whose connection is broken, if nobody did so before. Its watch ends with
     * it.
     */
    void discard(Client failed) {
        synchronized (this) {
            clients.values().remove(failed);
            watched.remove(failed);
        }
        failed.close();
    }

    /**
     * Gives later requests another client, because one keeps the login that it began with. A watch
     * that runs on this one goes on: nothing is wrong with the connection.
     */
    void replace(Client former) {
        boolean idle;
        synchronized (this) {
            clients.values().remove(former);
            idle = !watched.containsKey(former);
        }
        if (idle) {
            former.close();
        }
    }

    /** A watch is begun on a client. */
    synchronized void watchOn(Client client) {
        watched.put(client, System.nanoTime());
    }

    /** A request is sent on this client's connection. */
    synchronized void requested(Client client) {
        waitingSince.putIfAbsent(client, System.nanoTime());
    }

    /**
     * Throws a client away if requests have waited this long, and nothing has arrived meanwhile.
     *
     * @return whether it did
     */
    boolean discardIfUnresponsive(Client client, long nanos) {
        synchronized (this) {
            Long since = waitingSince.get(client);
            if (since == null || System.nanoTime() - since < nanos) {
                return false;
            }
        }
        discard(client);
        return true;
    }

    /** The server has responded on this client's connection. */
    synchronized void responded(Client client) {
        waitingSince.remove(client);
        watched.replace(client, System.nanoTime());
    }

    /** How long the connection of a watch has been silent; zero if it was closed. */
    synchronized Duration silentFor(Client client) {
        long now = System.nanoTime();
        return Duration.ofNanos(now - watched.getOrDefault(client, now));
    }

    /** That watch has ended, and nobody else may need the client any more. */
    void unwatch(Client client) {
        boolean idle;
        synchronized (this) {
            idle = watched.remove(client) != null && !clients.containsValue(client);
        }
        if (idle) {
            client.close();
        }
    }

    /** Who to connect as from now on. A connection stays with its user, so all are made anew. */
    synchronized void credentials(Optional<EtcdSettings.Credentials> changed) {
        credentials = changed;
        withCredentials = changed.isPresent();
        discardAll();
    }

    synchronized Optional<EtcdSettings.Credentials> credentials() {
        return credentials;
    }

    /** Connects without user and password from now on, because the store knows no users. */
    synchronized void withoutCredentials() {
        if (withCredentials) {
            LOG.warn("authentication is disabled in etcd; ignoring username and password");
        }
        withCredentials = false;
    }

    /** Connects with user and password from now on; false if there are none. */
    synchronized boolean withCredentials() {
        withCredentials = credentials.isPresent();
        return withCredentials;
    }

    @Override
    public synchronized void close() {
        closed = true;
        discardAll();
    }

    /** Closes all clients, and with them the watch. */
    synchronized void discardAll() {
        Set<Client> all = new HashSet<>(watched.keySet());
        all.addAll(clients.values());
        all.forEach(Client::close);
        watched.clear();
        clients.clear();
    }

    private Client connect(
            Endpoint endpoint, Duration keepalive, Optional<EtcdSettings.Credentials> login) {
        ClientBuilder builder =
                Client.builder()
                        .target(endpoint.target())
                        .loadBalancerPolicy("pick_first")
                        .waitForReady(false)
                        .retryMaxAttempts(0)
                        .connectTimeout(Duration.ofSeconds(5))
                        .keepaliveTime(keepalive)
                        .keepaliveTimeout(Duration.ofSeconds(5))
                        // etcd closes an idle connection that pings, with "too_many_pings".
                        .keepaliveWithoutCalls(false)
                        .maxInboundMessageSize(LARGEST_ANSWER)
                        // An endpoint without a quorum says so at once instead of letting us wait.
                        .header("hasleader", "true")
                        .executorService(new CallerRuns())
                        .interceptor(new Attempt.Interceptor());
        if (endpoint.tls()) {
            builder.sslContext(tls.forGrpc(endpoint));
        }
        login.ifPresent(who -> builder.user(bytes(who.user())).password(bytes(who.password())));
        return builder.build();
    }

    static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }
}
