package io.matriarch.daemon.http;

import io.matriarch.engine.rest.RestClient;
import io.matriarch.engine.rest.Unreachable;
import java.time.Duration;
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
    private static final String HEADER = "matriarch-process";
    private static final String ID = UUID.randomUUID().toString();

    private ProcessIdentity() {}

    /** Whether any server but this process responds at the address. Blocks for up to 3 s. */
    public static boolean isOtherDaemon(RestClient client, String apiUrl) {
        try {
            return !ID.equals(
                    client.get(apiUrl, "/liveness?" + PARAMETER, TIMEOUT).headers().get(HEADER));
        } catch (Unreachable e) {
            LOG.debug("no daemon responded at {}", apiUrl, e);
            return false;
        }
    }

    static Response addIfRequested(Request request, Response response) {
        return request.target().asksFor(PARAMETER) ? response.with(HEADER, ID) : response;
    }
}
