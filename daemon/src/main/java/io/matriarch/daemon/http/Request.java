package io.matriarch.daemon.http;

import io.matriarch.engine.rest.RequestTarget;
import java.net.InetAddress;
import java.util.Optional;

/**
 * An HTTP request.
 *
 * @param body empty if the client announced none, or if it has not been read
 * @param authorization the header of that name
 * @param peer who sent it; an IPv4 address also on a dual-stack socket
 * @param verifiedClient the client showed a certificate that the authorities vouch for
 */
record Request(
        String method,
        RequestTarget target,
        Optional<String> body,
        Optional<String> authorization,
        InetAddress peer,
        boolean verifiedClient) {
    Request withBody(String text) {
        return new Request(method, target, Optional.of(text), authorization, peer, verifiedClient);
    }
}
