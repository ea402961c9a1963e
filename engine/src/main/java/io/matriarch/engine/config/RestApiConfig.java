package io.matriarch.engine.config;

import io.matriarch.engine.config.value.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The REST server's settings.
 *
 * @param listen where to listen; host {@code *} or empty means all
 * @param connectAddress what is published
 * @param username basic auth for unsafe requests, with {@code password}
 * @param certFile PEM; present = TLS
 * @param verifyClient {@code none}, {@code optional} or {@code required}
 * @param allowlist networks and hosts that may send unsafe requests; if it is empty, all that have
 *     the credentials, or the members if there are no credentials
 * @param extraHeaders added to full answers (https ones already merged in when TLS is on)
 * @param mostUnaccepted connections that wait to be accepted
 * @param storeThreads requests that may wait for the store at the same time
 * @param statusPage whether {@code /ui} and {@code /overview} are served
 * @param handshakeTimeout for a TLS handshake
 * @param requestTimeout for each other wait for a client; empty for the built-in limits
 */
public record RestApiConfig(
        HostPort listen,
        HostPort connectAddress,
        Optional<String> username,
        Optional<String> password,
        Optional<String> certFile,
        Optional<String> keyFile,
        Optional<String> keyFilePassword,
        Optional<String> caFile,
        Optional<String> ciphers,
        String verifyClient,
        List<String> allowlist,
        boolean allowlistIncludeMembers,
        Map<String, String> extraHeaders,
        String serverTokens,
        int mostUnaccepted,
        int storeThreads,
        boolean statusPage,
        Optional<Duration> handshakeTimeout,
        Optional<Duration> requestTimeout) {
    /** {@code http://host:port/patroni} or https. */
    public String apiUrl() {
        return (certFile.isPresent() ? "https" : "http") + "://" + connectAddress + "/patroni";
    }

    /** Whether a request that changes something needs a client certificate. */
    public boolean verifiesClients() {
        return certFile.isPresent() && List.of("optional", "required").contains(verifyClient);
    }

    @Override
    public String toString() {
        return "RestApiConfig[" + listen + "]";
    }
}
