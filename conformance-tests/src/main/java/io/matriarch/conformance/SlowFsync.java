package io.matriarch.conformance;

import io.matriarch.conformance.server.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.opentest4j.TestAbortedException;

/** Delays each fsync of a running process, with strace. */
final class SlowFsync implements AutoCloseable {
    private static final String CALLS = "fsync,fdatasync,msync";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Path log;
    private final Process strace;
    private final Evidence evidence;

    /** Returns when the delay is in effect. Skips the test if strace cannot attach. */
    SlowFsync(long pid, Duration delay, Evidence evidence) {
        Programs.assumeInstalled("strace", "install it to test a slow disk");
        this.evidence = evidence;
        try {
            log = Files.createTempFile("slow-fsync", ".log");
            strace =
                    new ProcessBuilder(
                                    "strace",
                                    "-f",
                                    "-p",
                                    Long.toString(pid),
                                    "-e",
                                    "signal=none",
                                    "-e",
                                    "trace=" + CALLS,
                                    "-e",
                                    "inject=" + CALLS + ":delay_enter=" + delay.toNanos() / 1000)
                            .redirectErrorStream(true)
                            .redirectOutput(log.toFile())
                            .start();
        } catch (IOException e) {
            throw new UncheckedIOException("could not start strace", e);
        }
        RealTime.await(TIMEOUT, () -> output().contains(" attached") || !strace.isAlive());
        String output = output();
        if (!output.contains(" attached")) {
            close();
            throw new TestAbortedException(
                    "not tested: this machine does not allow strace to attach: " + output.strip());
        }
    }

    private String output() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        // The kernel lets the traced process continue when its tracer has exited.
        strace.destroyForcibly().onExit().join();
        evidence.add(
                "delayed fsync calls",
                output().lines().filter(line -> line.contains("sync(")).count(),
                1);
        try {
            Files.delete(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
