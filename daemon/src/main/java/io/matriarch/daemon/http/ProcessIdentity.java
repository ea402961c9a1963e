package io.matriarch.daemon.http;

import io.matriarch.engine.api.StatusDocument;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestClient;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.rest.RequestTarget;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells this process from another daemon with the same name. The address cannot do that, because a
 * copied configuration file has the other daemon's address too.
 */
public final class ProcessIdentity {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessIdentity.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final String PARAMETER = "process";
    private static final String MEMBER = "member";
    private static final String HEADER = "matriarch-process";
    private static final String ID = UUID.randomUUID().toString();

    /**
     * From another application, or from a proxy without a backend. A daemon sends none of them for
     * /patroni.
     */
    private static final Set<Integer> NO_DAEMON = Set.of(404, 502, 503);

    private ProcessIdentity() {}

    /**
     * Whether any server but this process responds at the address. The request names this member,
     * so that a daemon with the same name can report the duplicate. Blocks for up to 3 s.
     */
    public static boolean isOtherDaemon(
            RestClient client, String apiUrl, String scope, String name) {
        String member = URLEncoder.encode(scope + "/" + name, StandardCharsets.UTF_8);
        String path = "/liveness?%s=%s&%s=%s".formatted(PARAMETER, ID, MEMBER, member);
        try {
            return !ID.equals(client.get(apiUrl, path, TIMEOUT).headers().get(HEADER));
        } catch (NoResponseException e) {
            LOG.debug("no daemon responded at {}", apiUrl, e);
            return false;
        }
    }

    /**
     * Whether the response from the address shows that this member does not run there. False in
     * case of doubt. Blocks for up to 3 s.
     */
    public static boolean isUnrelatedServer(
            RestClient client, String apiUrl, String scope, String name) {
        try {
            return isUnrelated(client.get(apiUrl, "/patroni", TIMEOUT), scope, name);
        } catch (NoResponseException e) {
            LOG.debug("could not get the member status from {}", apiUrl, e);
            return false;
        }
    }

    static boolean isUnrelated(RestResponse response, String scope, String name) {
        return response.as(StatusDocument.class)
                .flatMap(StatusDocument::patroni)
                .map(daemon -> daemon.differsFrom(scope, name))
                .orElse(NO_DAEMON.contains(response.status()));
    }

    /** Whether this is the check of another process that wants to run as this member. */
    static boolean isFromDuplicate(RequestTarget target, String scope, String name) {
        return target.parameter(PARAMETER).filter(id -> !id.equals(ID)).isPresent()
                && target.parameter(MEMBER).equals(Optional.of(scope + "/" + name));
    }

    static Response addIfRequested(Request request, Response response) {
        return request.target().asksFor(PARAMETER) ? response.with(HEADER, ID) : response;
    }
}
