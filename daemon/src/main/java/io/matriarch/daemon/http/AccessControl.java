package io.matriarch.daemon.http;

import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.spi.net.IpNetwork;
import io.matriarch.spi.net.KnownHosts;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who may send a protected request: first the address, then the client certificate, then the
 * password; all that are configured must hold. If none is configured, only the members and this
 * host may. A change of the configuration replaces this object.
 */
final class AccessControl {
    private static final Logger LOG = LoggerFactory.getLogger(AccessControl.class);
    private static final String CHALLENGE = "Basic realm=\"Patroni\"";

    private final RestApiConfig config;
    private final List<IpNetwork> networks;
    private final Supplier<List<String>> memberHosts;

    /**
     * @param memberHosts the host names and IP addresses of all known members
     */
    AccessControl(RestApiConfig config, Supplier<List<String>> memberHosts) {
        this.config = config;
        this.memberHosts = memberHosts;
        networks = config.allowlist().stream().flatMap(item -> resolve(item).stream()).toList();
    }

    /** For a route that an open API must not serve. Call it after {@link #refusal}. */
    static Optional<Response> unlessAuthenticated(
            RestApiConfig config, Request request, String procedure) {
        return config.username().isPresent() || request.verifiedClient()
                ? Optional.empty()
                : Optional.of(
                        Response.text(
                                403,
                                "a "
                                        + procedure
                                        + " needs a REST API with authentication; set restapi.authentication, or use client certificates"));
    }

    /**
     * The refusal, if there is one. Does not block.
     *
     * @param lookup how long the result may wait for the names of members to be resolved
     */
    CompletableFuture<Optional<Response>> refusal(Request request, Duration lookup) {
        InetAddress peer = request.peer();
        if (config.allowlistIncludeMembers() && !contains(networks, peer)) {
            return isMember(peer, lookup).thenApply(member -> refusal(request, !member));
        }
        if (config.allowlist().isEmpty() && !hasCredentials()) {
            return isMemberOrThisHost(peer, lookup)
                    .thenApply(known -> known ? Optional.empty() : Optional.of(notAMember(peer)));
        }
        return CompletableFuture.completedFuture(refusal(request, isUnlisted(peer)));
    }

    /** Whether nothing but its address shows that a failsafe request is from a member. */
    boolean isLeaderCheckedByMembership() {
        return config.allowlist().isEmpty() && !hasCredentials();
    }

    /** The refusal of a failsafe request. As in Patroni, members count only by the allowlist. */
    Optional<Response> refusalOfLeader(Request request) {
        return refusal(request, isUnlisted(request.peer()));
    }

    CompletableFuture<Boolean> isMemberOrThisHost(InetAddress peer, Duration lookup) {
        return KnownHosts.isThisHost(peer)
                ? CompletableFuture.completedFuture(true)
                : isMember(peer, lookup);
    }

    static Response notAMember(InetAddress peer) {
        return Response.text(
                403,
                "Access is denied: %s is not the address of a member, and this REST API has no password; set restapi.authentication, or list this address and the members in restapi.allowlist"
                        .formatted(peer.getHostAddress()));
    }

    private CompletableFuture<Boolean> isMember(InetAddress peer, Duration lookup) {
        return KnownHosts.contain(memberHosts.get(), peer)
                .completeOnTimeout(false, lookup.toMillis(), TimeUnit.MILLISECONDS);
    }

    private boolean hasCredentials() {
        return config.username().isPresent() || config.verifiesClients();
    }

    /** A list whose every item is unusable admits no client. */
    private boolean isUnlisted(InetAddress peer) {
        return !config.allowlist().isEmpty() && !contains(networks, peer);
    }

    private Optional<Response> refusal(Request request, boolean stranger) {
        if (stranger) {
            return Optional.of(Response.text(403, "Access is denied"));
        }
        if (config.verifiesClients() && !request.verifiedClient()) {
            return Optional.of(Response.text(403, "client certificate required"));
        }
        return password(request);
    }

    private Optional<Response> password(Request request) {
        if (config.username().isEmpty()) {
            return Optional.empty();
        }
        if (request.authorization().isEmpty()) {
            return Optional.of(challenge("no auth header received"));
        }
        String expected =
                "Basic "
                        + Base64.getEncoder()
                                .encodeToString(
                                        (config.username().get()
                                                        + ":"
                                                        + config.password().orElse(""))
                                                .getBytes(StandardCharsets.UTF_8));
        // Equal time for every wrong password.
        boolean equal =
                MessageDigest.isEqual(
                        expected.getBytes(StandardCharsets.UTF_8),
                        request.authorization().get().getBytes(StandardCharsets.UTF_8));
        return equal ? Optional.empty() : Optional.of(challenge("not authenticated"));
    }

    private static Response challenge(String text) {
        return Response.text(401, text).with("WWW-Authenticate", CHALLENGE);
    }

    private static boolean contains(List<IpNetwork> networks, InetAddress peer) {
        return networks.stream().anyMatch(network -> network.contains(peer));
    }

    private static List<IpNetwork> resolve(String item) {
        if (item.isBlank()) {
            return List.of();
        }
        try {
            return IpNetwork.parse(item.trim());
        } catch (UnknownHostException | IllegalArgumentException e) {
            LOG.warn("ignoring entry \"{}\" of restapi.allowlist: {}", item, e.getMessage());
            return List.of();
        }
    }
}
