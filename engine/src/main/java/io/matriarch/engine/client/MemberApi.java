package io.matriarch.engine.client;

import io.matriarch.engine.model.Member;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Blocking requests to the REST API of members. Safe for use by any thread. */
public interface MemberApi {
    /** The timeout of a request that a member serves from memory. */
    Duration SHORT = Duration.ofSeconds(10);

    /**
     * The timeout of a request that ends with an operation, such as a restart. No value suits every
     * cluster; this one only ends a forgotten command.
     */
    Duration LONG = Duration.ofHours(1);

    /**
     * Sends a request to the member's {@code api_url}.
     *
     * @param path with its leading slash
     * @param body sent as JSON
     */
    RestResponse send(
            Member member,
            String method,
            String path,
            Optional<Map<String, Object>> body,
            Duration timeout)
            throws NoResponseException;

    /**
     * Sends a GET request to an address that need not belong to a member.
     *
     * @param url its path is replaced
     */
    RestResponse get(String url, String path, Duration timeout) throws NoResponseException;

    default RestResponse get(Member member, String path, Duration timeout)
            throws NoResponseException {
        return send(member, "GET", path, Optional.empty(), timeout);
    }
}
