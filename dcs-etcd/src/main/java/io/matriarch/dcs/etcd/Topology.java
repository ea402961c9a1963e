package io.matriarch.dcs.etcd;

import io.etcd.jetcd.cluster.MemberListResponse;
import io.matriarch.backend.HostAddresses;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.net.HostResolver;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the list of endpoints up to date from DNS and from the store's own list of members. Its
 * methods block on name services and on the store: they belong on the watch's thread.
 */
final class Topology {
    private static final Logger LOG = LoggerFactory.getLogger(Topology.class);
    private static final Duration BUDGET = Duration.ofSeconds(5);

    private final EtcdSettings settings;
    private final Endpoints endpoints;
    private final Calls calls;
    private final Ticker ticker;
    private final Optional<OldKeySpace> oldKeys;
    private final CountDownLatch discovered = new CountDownLatch(1);
    private boolean denied;
    private volatile List<List<Endpoint>> voters = List.of();

    /**
     * @param oldKeys empty where nobody may have used etcd v2
     */
    Topology(
            EtcdSettings settings,
            Endpoints endpoints,
            Calls calls,
            Ticker ticker,
            Optional<OldKeySpace> oldKeys) {
        this.settings = settings;
        this.endpoints = endpoints;
        this.calls = calls;
        this.ticker = ticker;
        this.oldKeys = oldKeys;
    }

    /** Asks the name services again; what they do not answer stays as it was. */
    void resolve() {
        List<Endpoint> found =
                settings.srvDomain()
                        .map(domain -> SrvLookup.endpoints(domain, settings.srvSuffix()))
                        .orElse(List.of());
        List<Endpoint> named = found.isEmpty() ? settings.endpoints() : found;
        if (!named.isEmpty()) {
            endpoints.configured(named.stream().flatMap(Topology::addresses).distinct().toList());
        }
    }

    /** Behind a plain name may stand several servers; a certificate is issued for the name. */
    private static Stream<Endpoint> addresses(Endpoint endpoint) {
        if (endpoint.tls()) {
            return Stream.of(endpoint);
        }
        try {
            List<InetAddress> all = HostResolver.system().addresses(unbracketed(endpoint.host()));
            return all.size() < 2
                    ? Stream.of(endpoint)
                    : all.stream().map(address -> at(endpoint, address));
        } catch (UnknownHostException e) {
            LOG.warn("could not resolve etcd host name {}: {}", endpoint.host(), e.getMessage());
            return Stream.of(endpoint);
        }
    }

    private static Endpoint at(Endpoint endpoint, InetAddress address) {
        return new Endpoint(
                false, HostAddresses.bracketed(address.getHostAddress()), endpoint.port());
    }

    private static String unbracketed(String host) {
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    /**
     * Asks the store where its members serve clients, and looks for keys of etcd v2. What is not
     * answered, or denied to this user, stays as it was.
     */
    void discover() {
        oldKeys.ifPresent(old -> old.watch(Deadline.after(ticker, BUDGET)));
        if (settings.discover() && !denied) {
            learn();
        }
    }

    /**
     * The client endpoints of each voting member; empty if they are unknown. Safe for any thread.
     * It only waits for the first discovery, because a request with a short deadline could make
     * this client discard the connection that lease renewals use.
     */
    List<List<Endpoint>> voters(Deadline deadline) {
        try {
            if (settings.discover()
                    && !discovered.await(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
                LOG.debug("the etcd members have not been discovered yet");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return voters;
    }

    /** Some releases of etcd show their members to its root only, and asking again is in vain. */
    private void learn() {
        try {
            List<List<Endpoint>> found = servers();
            endpoints.discovered(found.stream().flatMap(List::stream).distinct().toList());
            voters = found;
            discovered.countDown();
        } catch (DcsException.Misconfigured e) {
            denied = true;
            discovered.countDown();
            LOG.info(
                    "etcd endpoint discovery is disabled, so only the configured addresses are"
                            + " used; list all etcd servers in hosts ({})",
                    e.getMessage());
        } catch (DcsException | StoreRejected e) {
            LOG.debug("could not discover etcd endpoints", e);
        }
    }

    private List<List<Endpoint>> servers() {
        MemberListResponse answer =
                calls.call(
                        "list the etcd members",
                        Calls.Repeat.READ,
                        Deadline.after(ticker, BUDGET),
                        client -> client.getClusterClient().listMember());
        return answer.getMembers().stream()
                // A learner answers no linearizable read.
                .filter(member -> !member.isLearner())
                .map(member -> endpoints(member.getClientURIs()))
                .filter(urls -> !urls.isEmpty())
                .toList();
    }

    private static List<Endpoint> endpoints(List<URI> uris) {
        return uris.stream().flatMap(uri -> endpoint(uri).stream()).toList();
    }

    private static Optional<Endpoint> endpoint(URI uri) {
        try {
            return Optional.of(Endpoint.of(uri, Endpoint.DEFAULT_PORT));
        } catch (IllegalArgumentException e) {
            LOG.debug("ignoring unsupported etcd client URL {}", uri, e);
            return Optional.empty();
        }
    }
}
