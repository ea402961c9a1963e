package io.matriarch.daemon.http;

import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.config.value.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who may send a request that changes something: first the address, then the client certificate,
 * then the password; all that are configured must hold. Made anew when the configuration changes.
 */
final class AccessControl {
    private static final Logger LOG = LoggerFactory.getLogger(AccessControl.class);
    private static final String CHALLENGE = "Basic realm=\"Patroni\"";

    private final RestApiConfig config;
    private final List<Network> networks;
    private final Supplier<List<String>> memberUrls;

    /**
     * @param memberUrls the API URLs of all known members
     */
    AccessControl(RestApiConfig config, Supplier<List<String>> memberUrls) {
        this.config = config;
        this.memberUrls = memberUrls;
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

    /** Whether {@link #refusal} may block for this request. */
    boolean resolvesNamesFor(Request request) {
        return config.allowlistIncludeMembers() && !contains(networks, request.peer());
    }

    /** The refusal, if there is one. Blocks while names of members are looked up. */
    Optional<Response> refusal(Request request) {
        return refusal(request, addressMatters() && !addressAllowed(request.peer()));
    }

    /**
     * The same for a leader that lost the store, and with it perhaps its record: members count only
     * by the list. Does not block.
     */
    Optional<Response> refusalOfLeader(Request request) {
        return refusal(
                request, !config.allowlist().isEmpty() && !contains(networks, request.peer()));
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

    /** A list whose every item is unusable lets nobody in, not everybody. */
    private boolean addressMatters() {
        return !config.allowlist().isEmpty() || config.allowlistIncludeMembers();
    }

    private boolean addressAllowed(InetAddress peer) {
        return contains(networks, peer)
                || config.allowlistIncludeMembers()
                        && memberUrls.get().stream()
                                .anyMatch(url -> contains(resolve(host(url)), peer));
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

    private static boolean contains(List<Network> networks, InetAddress peer) {
        return networks.stream().anyMatch(network -> network.contains(peer));
    }

    private static String host(String url) {
        try {
            return HostPort.ofUrl(url, 0).asciiHost();
        } catch (IllegalArgumentException e) {
            LOG.debug("ignoring invalid member address {} for the allowlist", url, e);
            return "";
        }
    }

    private static List<Network> resolve(String item) {
        if (item.isBlank()) {
            return List.of();
        }
        try {
            return Network.parse(item.trim());
        } catch (UnknownHostException | IllegalArgumentException e) {
            LOG.warn("ignoring entry \"{}\" of restapi.allowlist: {}", item, e.getMessage());
            return List.of();
        }
    }
}
