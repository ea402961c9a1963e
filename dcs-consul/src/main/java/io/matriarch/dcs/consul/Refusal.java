package io.matriarch.dcs.consul;

import io.matriarch.backend.TlsErrors;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Why an agent ended a connection that was just made. With TLS 1.3 the server judges the client's
 * certificate when the client is already sending its request (RFC 8446, section 4.4.2.4): the write
 * then fails, and the alert that tells the reason is not read any more. So one more handshake is
 * made, after which nothing is sent.
 */
final class Refusal {
    private static final Logger LOG = LoggerFactory.getLogger(Refusal.class);

    private static final Duration HANDSHAKE = Duration.ofSeconds(1);

    /** An alert comes within one way to the agent and back. Who refuses nothing says nothing. */
    private static final Duration ALERT = Duration.ofMillis(300);

    private Refusal() {}

    /**
     * Blocks for a name service and for the agent: not on a thread that has to be back in time.
     *
     * @return the alert; empty if none came within a moment
     */
    static Optional<SSLException> find(SSLContext context, Address address, Deadline deadline) {
        Deadline soon = deadline.atMost(HANDSHAKE);
        try (Socket plain = new Socket()) {
            plain.connect(new InetSocketAddress(address.host(), address.port()), millis(soon));
            SSLSocket socket =
                    (SSLSocket)
                            context.getSocketFactory()
                                    .createSocket(plain, address.host(), address.port(), true);
            socket.setSoTimeout(millis(soon));
            socket.startHandshake();
            socket.setSoTimeout(millis(deadline.atMost(ALERT)));
            int said = socket.getInputStream().read();
            LOG.debug("{} accepted the TLS handshake (read returned {})", address, said);
        } catch (IOException e) {
            if (e instanceof SSLException alert && TlsErrors.isRejection(alert)) {
                return Optional.of(alert);
            }
            LOG.debug("{} sent no TLS alert: {}", address, ErrorText.of(e));
        }
        return Optional.empty();
    }

    /** Zero would be for ever. */
    private static int millis(Deadline deadline) {
        return (int) Math.max(1, deadline.remaining().toMillis());
    }
}
