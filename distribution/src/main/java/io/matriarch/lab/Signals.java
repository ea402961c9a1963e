package io.matriarch.lab;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Signals that the JDK cannot send. Freezing works as in the conformance suite's {@code
 * ProcessFreezer}, which is not on the demo's class path.
 */
public final class Signals {
    private static final Duration FREEZE_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    /** The states in proc(5): stopped, stopped by a tracer, zombie and dead. */
    private static final String STOPPED = "TtZX";

    /**
     * A thread in uninterruptible sleep (state D) stops only when its system call returns, which on
     * a hung disk is never. After this time, such a thread counts as stopped.
     */
    private static final Duration DISK_WAIT = Duration.ofSeconds(5);

    private Signals() {}

    /**
     * Stops a process until {@link #thaw}. Waits until all of its threads have stopped or exited,
     * because on a busy machine they can still run for a while after the signal.
     */
    public static void freeze(long pid) throws LabException {
        send("STOP", pid);
        long start = System.nanoTime();
        String states = STOPPED;
        while (!allThreadsAreIn(states, pid)) {
            long waited = System.nanoTime() - start;
            if (waited > FREEZE_TIMEOUT.toNanos()) {
                throw new LabException(
                        "could not freeze process %d: it did not stop within %d s"
                                .formatted(pid, FREEZE_TIMEOUT.toSeconds()));
            }
            if (waited > DISK_WAIT.toNanos()) {
                states = STOPPED + "D";
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    /** Whether the process is frozen or has exited. */
    static boolean hasStopped(long pid) {
        return allThreadsAreIn(STOPPED, pid);
    }

    private static boolean allThreadsAreIn(String states, long pid) {
        File[] threads = new File("/proc/" + pid + "/task").listFiles();
        return threads == null || Stream.of(threads).allMatch(t -> isIn(states, t.toPath()));
    }

    private static boolean isIn(String states, Path thread) {
        try {
            String stat = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
            // The state follows the name, which is in parentheses.
            return states.indexOf(stat.charAt(stat.lastIndexOf(')') + 2)) >= 0;
        } catch (IOException e) {
            return false; // The thread has just exited, and the next listing omits it.
        }
    }

    public static void thaw(long pid) throws LabException {
        send("CONT", pid);
    }

    /** kill -9. */
    public static void kill(long pid) throws LabException {
        send("KILL", pid);
    }

    private static void send(String signal, long pid) throws LabException {
        try {
            Process kill =
                    new ProcessBuilder("kill", "-" + signal, Long.toString(pid))
                            .redirectErrorStream(true)
                            .start();
            String said = new String(kill.getInputStream().readAllBytes());
            if (kill.waitFor() != 0) {
                throw new LabException(
                        "could not send SIG" + signal + " to process " + pid + ": " + said.trim());
            }
        } catch (IOException e) {
            throw new LabException(
                    "could not send SIG" + signal + " to process " + pid + ": " + e.getMessage(),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LabException(
                    "interrupted while sending SIG" + signal + " to process " + pid, e);
        }
    }
}
