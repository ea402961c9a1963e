package io.matriarch.cli.flow;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.model.OtherSite;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks whether a PostgreSQL server of the primary cluster responds to this host. It needs no
 * credentials: it sends only the first packet of the protocol, which asks for TLS.
 */
final class PrimaryClusterProbe {
    /** One retry a second. */
    private static final int RETRIES = 10;

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int TIMEOUT_MILLIS = 2000;
    private static final int DEFAULT_PORT = 5432;
    private static final byte[] SSL_REQUEST =
            ByteBuffer.allocate(8).putInt(8).putInt(80877103).array();

    private final Surroundings surroundings;
    private final List<String> addresses;

    PrimaryClusterProbe(Surroundings surroundings, OtherSite site) {
        this.surroundings = surroundings;
        this.addresses =
                site.hosts().isEmpty()
                        ? List.of()
                        : List.of(site.url().substring("postgres://".length()).split(","));
    }

    /**
     * Waits about 10 s for one server to respond.
     *
     * @return the error of each server if none responded; empty for an archive without servers
     */
    Optional<String> awaitResponse() throws InterruptedException {
        Duration limit = INTERVAL.multipliedBy(RETRIES);
        long deadline = System.nanoTime() + limit.toNanos();
        Optional<String> errors = probeAll();
        if (errors.isPresent()) {
            surroundings
                    .console()
                    .errorLine(
                            "The primary cluster does not respond; retrying for %d s"
                                    .formatted(limit.toSeconds()));
        }
        for (int retry = 0;
                errors.isPresent() && retry < RETRIES && System.nanoTime() - deadline < 0;
                retry++) {
            surroundings.nap().take(INTERVAL);
            errors = probeAll();
        }
        return errors;
    }

    private Optional<String> probeAll() {
        List<Optional<String>> errors = AtOnce.ask(addresses, PrimaryClusterProbe::probe);
        return errors.isEmpty() || errors.contains(Optional.empty())
                ? Optional.empty()
                : Optional.of(
                        errors.stream()
                                .flatMap(Optional::stream)
                                .collect(Collectors.joining("; ")));
    }

    /** The error; empty if PostgreSQL responded. A proxy without a backend does not count. */
    private static Optional<String> probe(String address) {
        try (Socket socket = new Socket()) {
            HostPort server = HostPort.parse(address, DEFAULT_PORT);
            socket.connect(
                    new InetSocketAddress(server.asciiHost(), server.port()), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(SSL_REQUEST);
            int reply = socket.getInputStream().read();
            return reply == 'S' || reply == 'N'
                    ? Optional.empty()
                    : Optional.of(address + ": no response from PostgreSQL");
        } catch (UnknownHostException e) {
            return Optional.of(address + ": could not resolve the host name");
        } catch (IOException | IllegalArgumentException e) {
            return Optional.of(address + ": " + e.getMessage());
        }
    }
}
