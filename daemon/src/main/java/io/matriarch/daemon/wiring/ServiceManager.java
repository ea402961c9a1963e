package io.matriarch.daemon.wiring;

import io.matriarch.engine.port.Scheduler;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd that the member runs, that its decision lane does its work, and that it ends. Java
 * cannot write to systemd's socket, so a small program passes it on. Without such a service manager
 * nothing is done.
 */
final class ServiceManager implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceManager.class);
    private static final String SOCKET = "NOTIFY_SOCKET";

    /** In microseconds: without a word for so long the daemon is ended and started again. */
    private static final String PATIENCE = "WATCHDOG_USEC";

    private final Optional<Process> program;
    private final Optional<Duration> pulse;
    private final AtomicBoolean ready = new AtomicBoolean();

    /** A program that does not read must not hold up decisions. */
    private final ExecutorService lane =
            Executors.newSingleThreadExecutor(Threads.named("systemd"));

    private ServiceManager(Optional<Process> program, Optional<Duration> pulse) {
        this.program = program;
        this.pulse = pulse;
    }

    /**
     * @param environment as systemd has set it for this process
     * @param program that passes on what it reads
     */
    static ServiceManager of(Map<String, String> environment, Optional<Path> program) {
        if (!environment.containsKey(SOCKET)) {
            return new ServiceManager(Optional.empty(), Optional.empty());
        }
        if (program.filter(Files::isExecutable).isEmpty()) {
            LOG.warn(
                    "cannot notify systemd that the service has started: {} is missing or not"
                            + " executable; restore it, or set Type=exec and remove WatchdogSec in the"
                            + " unit",
                    program.map(Path::toString).orElse("bin/matriarch-notify"));
            return new ServiceManager(Optional.empty(), Optional.empty());
        }
        ProcessBuilder builder =
                new ProcessBuilder(program.get().toString())
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().keySet().retainAll(Set.of(SOCKET));
        try {
            return new ServiceManager(Optional.of(builder.start()), pulse(environment));
        } catch (IOException e) {
            LOG.warn("could not start the program that notifies systemd: {}", e.getMessage());
            return new ServiceManager(Optional.empty(), Optional.empty());
        }
    }

    /** Three in the time that is left to it. */
    private static Optional<Duration> pulse(Map<String, String> environment) {
        return Optional.ofNullable(environment.get(PATIENCE))
                .filter(text -> text.matches("[1-9]\\d{0,17}"))
                .map(text -> Duration.ofNanos(Long.parseLong(text) * 1000 / 3));
    }

    /**
     * The member runs; from now on each sign of life comes from this lane. A second call changes
     * nothing.
     */
    void running(Scheduler decision) {
        if (ready.getAndSet(true)) {
            return;
        }
        tell("READY=1");
        pulse.ifPresent(each -> beat(decision, each));
    }

    private void beat(Scheduler decision, Duration each) {
        tell("WATCHDOG=1");
        decision.after(each, () -> beat(decision, each));
    }

    void stopping() {
        tell("STOPPING=1");
    }

    private void tell(String state) {
        program.ifPresent(process -> lane.execute(() -> write(process.getOutputStream(), state)));
    }

    private static void write(OutputStream to, String state) {
        try {
            to.write((state + "\n").getBytes(StandardCharsets.US_ASCII));
            to.flush();
        } catch (IOException e) {
            LOG.debug("could not send {} to systemd: {}", state, ErrorText.of(e));
        }
    }

    /** The program ends with its input, after it has passed on the rest. */
    @Override
    public void close() {
        program.ifPresent(process -> lane.execute(() -> end(process)));
        lane.shutdown();
    }

    private static void end(Process process) {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            LOG.debug("could not close the pipe for systemd notifications: {}", ErrorText.of(e));
        }
    }
}
