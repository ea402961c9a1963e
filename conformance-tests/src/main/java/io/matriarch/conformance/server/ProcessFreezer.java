package io.matriarch.conformance.server;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Freezes processes with SIGSTOP, and thaws them with SIGCONT.
 *
 * <p>On a busy machine, a process can still serve requests for a while after the signal was sent.
 * So freezing waits until every thread has stopped or exited. This needs Linux's {@code /proc};
 * other systems only get the signal.
 */
public final class ProcessFreezer {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    /** The states in proc(5): stopped, stopped by a tracer, zombie and dead. */
    private static final String STOPPED = "TtZX";

    /**
     * A thread in uninterruptible sleep (state D) stops only when its system call returns, which on
     * a hung disk is never. After this time, such a thread counts as stopped.
     */
    private static final Duration DISK_WAIT = Duration.ofSeconds(5);

    private ProcessFreezer() {}

    /**
     * Freezes a process, and waits until it has stopped or exited.
     *
     * @throws IllegalStateException if the signal cannot be sent, or the process does not stop
     */
    public static void freeze(long pid) {
        signal("STOP", List.of(pid));
        awaitStopped(pid);
    }

    /**
     * Freezes a process and then its children, such as a postmaster and its backends.
     *
     * @return the children
     * @throws IllegalStateException as {@link #freeze}, but a child may have exited
     */
    public static List<ProcessHandle> freezeWithChildren(long pid) {
        freeze(pid);
        List<ProcessHandle> children = signalChildren("STOP", pid);
        children.forEach(child -> awaitStopped(child.pid()));
        return children;
    }

    /**
     * Lets a frozen process continue.
     *
     * @throws IllegalStateException if the signal cannot be sent
     */
    public static void thaw(long pid) {
        signal("CONT", List.of(pid));
    }

    /**
     * Lets a frozen process and its children continue.
     *
     * @throws IllegalStateException as {@link #thaw}, but a child may have exited
     */
    public static void thawWithChildren(long pid) {
        signalChildren("CONT", pid);
        thaw(pid);
    }

    /** Whether the process is frozen or has exited. */
    public static boolean hasStopped(long pid) {
        return allThreadsAreIn(STOPPED, pid);
    }

    /** Uses one command, so that all children get the signal at nearly the same time. */
    private static List<ProcessHandle> signalChildren(String name, long parent) {
        List<ProcessHandle> children =
                ProcessHandle.of(parent).stream().flatMap(ProcessHandle::children).toList();
        if (!children.isEmpty()) {
            try {
                signal(name, children.stream().map(ProcessHandle::pid).toList());
            } catch (IllegalStateException e) {
                // If a child has exited, kill fails but still signals the other children.
                if (children.stream().allMatch(ProcessHandle::isAlive)) {
                    throw e;
                }
            }
        }
        return children;
    }

    private static void signal(String name, List<Long> pids) {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "kill -s \"$@\"", "sh", name));
        pids.forEach(pid -> command.add(pid.toString()));
        Programs.run(command);
    }

    private static void awaitStopped(long pid) {
        long start = System.nanoTime();
        String states = STOPPED;
        while (!allThreadsAreIn(states, pid)) {
            long waited = System.nanoTime() - start;
            if (waited > TIMEOUT.toNanos()) {
                throw new IllegalStateException(
                        "process %d did not stop within %d s".formatted(pid, TIMEOUT.toSeconds()));
            }
            if (waited > DISK_WAIT.toNanos()) {
                states = STOPPED + "D";
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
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
}
