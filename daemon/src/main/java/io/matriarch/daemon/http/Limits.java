package io.matriarch.daemon.http;

import java.time.Duration;

/**
 * How long a client may take, and how many there may be.
 *
 * @param headers from its first byte to the end of the headers
 * @param idle until its first byte, a TLS handshake included, and between two requests
 * @param body from the end of the headers to the end of the body
 * @param write without taking anything of the answer
 * @param connections open at once, for each address; more wait until one of these ends
 */
record Limits(Duration headers, Duration idle, Duration body, Duration write, int connections) {
    static final Limits DEFAULT =
            new Limits(
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(10),
                    512);

    /** The memory for the bodies and unsent responses of all clients together. */
    static final int BUDGET_BYTES = 4 << 20;

    /** How many connections may wait for their client. The rest is for requests in progress. */
    int waitingConnections() {
        return Math.max(1, connections / 2);
    }
}
