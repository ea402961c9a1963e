package io.matriarch.engine.rest;

import io.matriarch.engine.config.value.HostPort;
import io.matriarch.spi.net.HostResolver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks whether {@code tcp://host:port} accepts a connection. It sends nothing. */
final class TcpProbe {

    private static final Logger LOG = LoggerFactory.getLogger(TcpProbe.class);

    private TcpProbe() {}

    /** Does not block. The result is false after the budget, even if the name lookup hangs. */
    static CompletableFuture<Boolean> connects(String url, Duration budget) {
        int millis = (int) Math.max(1, budget.toMillis());
        return CompletableFuture.supplyAsync(() -> connect(url, millis), TcpProbe::runOnNewThread)
                .completeOnTimeout(false, millis, TimeUnit.MILLISECONDS);
    }

    private static void runOnNewThread(Runnable task) {
        Thread thread = new Thread(task, "tcp-probe");
        thread.setDaemon(true);
        thread.start();
    }

    private static boolean connect(String url, int millis) {
        try (Socket socket = new Socket()) {
            HostPort address = HostPort.ofUrl(url, 0);
            InetAddress host = HostResolver.system().addresses(address.asciiHost()).get(0);
            socket.connect(new InetSocketAddress(host, address.port()), millis);
            return true;
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("could not connect to {}: {}", url, e.getMessage());
            return false;
        }
    }
}
