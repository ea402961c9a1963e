package io.matriarch.cli;

import io.matriarch.backend.KeyStores;
import io.matriarch.cli.client.RoutedMember;
import io.matriarch.conformance.tls.LoopbackCertificates;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.spi.tls.Pem;
import io.matriarch.spi.tls.TrustEveryone;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A primary whose REST API delays each TLS handshake. Its PostgreSQL port only listens. */
final class OverloadedMember implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OverloadedMember.class);

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(4);
    private final AtomicInteger passedChecks = new AtomicInteger();
    private final ServerSocket postgres = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ServerSocket rest;
    final LoopbackCertificates files;
    private volatile boolean primary = true;

    OverloadedMember(Path directory, Duration delay) throws IOException, GeneralSecurityException {
        files = new LoopbackCertificates(directory);
        KeyStore key =
                KeyStores.ofKey(Pem.key(files.serverKey()), Pem.certificates(files.server()), "");
        SSLContext tls = KeyStores.context(KeyStores.identity(key), new TrustEveryone());
        rest =
                tls.getServerSocketFactory()
                        .createServerSocket(0, 0, InetAddress.getLoopbackAddress());
        threads.execute(() -> accept(delay));
    }

    RoutedMember route() {
        return new RoutedMember("a", address(postgres), address(rest), true);
    }

    private static HostPort address(ServerSocket socket) {
        return new HostPort(List.of("127.0.0.1"), socket.getLocalPort());
    }

    /** How many requests for {@code /primary} were answered with 200. */
    int passedChecks() {
        return passedChecks.get();
    }

    void demote() {
        primary = false;
    }

    private void accept(Duration delay) {
        try {
            while (true) {
                Socket client = rest.accept();
                threads.schedule(() -> respond(client), delay.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (IOException e) {
            LOG.debug("stopped accepting connections: {}", e.getMessage());
        }
    }

    private void respond(Socket client) {
        try (client) {
            String request =
                    new BufferedReader(
                                    new InputStreamReader(
                                            client.getInputStream(), StandardCharsets.US_ASCII))
                            .readLine();
            boolean passes = primary && request != null && request.contains("/primary");
            String response =
                    "HTTP/1.0 %d Status\r\nContent-Length: 0\r\n\r\n".formatted(passes ? 200 : 503);
            client.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
            if (passes) {
                passedChecks.incrementAndGet();
            }
        } catch (IOException e) {
            LOG.debug("the client has closed the connection: {}", e.getMessage());
        }
    }

    @Override
    public void close() throws IOException {
        rest.close();
        postgres.close();
        threads.shutdownNow();
    }
}
