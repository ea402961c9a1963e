package io.matriarch.engine.rest;

import io.matriarch.engine.client.RestClient;
import io.matriarch.engine.client.RestResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates a failsafe request to a member that must not get the password, because its
 * certificate cannot be verified. The request carries a random token instead, and the member asks
 * the leader at its published address whether it has sent that token. Thread-safe.
 */
public final class FailsafeTokens {
    /** The query parameter of both requests. */
    public static final String PARAMETER = "token";

    /** The status from a leader that has sent the token. */
    public static final int CONFIRMED = 204;

    private static final Logger LOG = LoggerFactory.getLogger(FailsafeTokens.class);
    private static final String PATH = "/failsafe";
    private static final String WITH_TOKEN = PATH + "?" + PARAMETER + "=";

    private final Supplier<RestClient> client;
    private final Set<String> pending = ConcurrentHashMap.newKeySet();

    /**
     * @param client a reload may replace it
     */
    public FailsafeTokens(Supplier<RestClient> client) {
        this.client = client;
    }

    /** Sends a failsafe request. Its token is valid until the request ends. */
    public CompletableFuture<RestResponse> send(String apiUrl, String body, Duration budget) {
        String token = UUID.randomUUID().toString();
        pending.add(token);
        return client.get()
                .postAsync(apiUrl, PATH, WITH_TOKEN + token, body, budget)
                .whenComplete((response, failure) -> pending.remove(token));
    }

    /** Whether this member is waiting for the response to a request with this token. */
    public boolean isPending(String token) {
        return pending.contains(token);
    }

    /** Whether the member at this address has sent the token. Never fails. */
    public CompletableFuture<Boolean> isFrom(String apiUrl, String token, Duration budget) {
        if (!token.matches("[0-9a-f-]{36}")) {
            return CompletableFuture.completedFuture(false);
        }
        return client.get()
                .sendAsync("GET", apiUrl, WITH_TOKEN + token, Optional.empty(), budget)
                .thenApply(response -> response.status() == CONFIRMED)
                .exceptionally(
                        failure -> {
                            LOG.debug(
                                    "could not confirm a failsafe request at {}", apiUrl, failure);
                            return false;
                        });
    }
}
