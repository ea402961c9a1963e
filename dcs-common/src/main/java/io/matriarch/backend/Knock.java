package io.matriarch.backend;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a server is back, for the price of a socket instead of a client library's
 * attempt.
 */
public final class Knock {
    private static final Logger LOG = LoggerFactory.getLogger(Knock.class);

    /** For the connection. */
    public static final Duration PATIENCE = Duration.ofMillis(100);

    private static final int LONGEST_ANSWER = 4096;

    private Knock() {}

    /**
     * Connects, says a word, which may be empty, listens and leaves. Blocks meanwhile.
     *
     * @return empty if nobody is there: the connection is refused, or ended without a word, as a
     *     proxy without a server does. Otherwise the beginning of what was said; of silence the
     *     empty text.
     */
    public static Optional<String> at(InetSocketAddress server, String word, Duration listening) {
        try (Socket socket = new Socket()) {
            socket.connect(server, (int) PATIENCE.toMillis());
            socket.setSoTimeout((int) listening.toMillis());
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            byte[] said = new byte[LONGEST_ANSWER];
            int length = socket.getInputStream().read(said);
            return length < 0
                    ? Optional.empty()
                    : Optional.of(new String(said, 0, length, StandardCharsets.US_ASCII));
        } catch (SocketTimeoutException e) {
            // Far, slow or waiting for a request: only a real attempt can tell.
            return Optional.of("");
        } catch (IOException e) {
            LOG.trace("could not connect to {}: {}", server, e.getMessage());
            return Optional.empty();
        }
    }
}
