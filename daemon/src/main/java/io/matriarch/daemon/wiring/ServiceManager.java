package io.matriarch.daemon.wiring;

import io.matriarch.engine.port.Scheduler;
import io.matriarch.spi.ErrorText;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends systemd the notifications of sd_notify(3). Without systemd, it does nothing. */
final class ServiceManager implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceManager.class);

    private final Optional<OutputStream> socket;
    private final Optional<Duration> keepAliveInterval;

    /** A service manager that does not read must not block the HA loop. */
    private final ExecutorService sender =
            Executors.newSingleThreadExecutor(Threads.named("systemd"));

    /**
     * @param watchdogMicros systemd restarts a daemon that has sent no keep-alive for this long
     */
    ServiceManager(Optional<OutputStream> socket, String watchdogMicros) {
        this.socket = socket;
        this.keepAliveInterval =
                Optional.of(watchdogMicros)
                        .filter(text -> socket.isPresent() && text.matches("[1-9]\\d{0,17}"))
                        .map(text -> Duration.of(Long.parseLong(text) / 3, ChronoUnit.MICROS));
    }

    /** The launcher's matriarch-notify has connected standard input to systemd's socket. */
    static ServiceManager ofThisProcess() {
        boolean expected = !System.getenv().getOrDefault("NOTIFY_SOCKET", "").isEmpty();
        boolean connected = expected && Boolean.getBoolean("matriarch.notify");
        if (expected && !connected) {
            LOG.warn(
                    "cannot notify systemd that the service has started: bin/matriarch-notify is missing or not executable; restore it, or set Type=exec and remove WatchdogSec in the unit");
        }
        return new ServiceManager(
                connected ? Optional.of(new FileOutputStream(FileDescriptor.in)) : Optional.empty(),
                System.getenv().getOrDefault("WATCHDOG_USEC", ""));
    }

    /** The keep-alives come from the HA loop's thread, so they stop if it hangs. */
    void running(Scheduler loop) {
        send("READY=1");
        keepAliveInterval.ifPresent(interval -> keepAlive(loop, interval));
    }

    private void keepAlive(Scheduler loop, Duration interval) {
        send("WATCHDOG=1");
        loop.after(interval, () -> keepAlive(loop, interval));
    }

    /**
     * A unit with Type=notify-reload waits for both messages. On Linux, nanoTime is the
     * CLOCK_MONOTONIC that systemd expects.
     */
    void reloaded() {
        send("RELOADING=1\nMONOTONIC_USEC=" + System.nanoTime() / 1000);
        send("READY=1");
    }

    void stopping() {
        send("STOPPING=1");
    }

    private synchronized void send(String state) {
        if (socket.isPresent() && !sender.isShutdown()) {
            sender.execute(() -> write(socket.get(), state));
        }
    }

    private static void write(OutputStream to, String state) {
        try {
            to.write((state + "\n").getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            LOG.warn("could not send {} to systemd: {}", state, ErrorText.of(e));
        }
    }

    @Override
    public synchronized void close() {
        sender.shutdown();
    }
}
