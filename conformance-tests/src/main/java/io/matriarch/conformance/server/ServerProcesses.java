package io.matriarch.conformance.server;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The servers of a store, each a process of its own that a test can kill, freeze, thaw and start
 * again, in a scratch directory with a folder for each. They are numbered from 0. Closing ends them
 * all and removes the directory; so does the end of this process, unless it is killed by force. For
 * one thread at a time.
 */
public final class ServerProcesses implements AutoCloseable {
    private static final int END_OF_LOG = 2_000;

    /** How a server is started. */
    public interface Launch {
        /**
         * The command line, which must become the server itself, not its parent.
         *
         * @param home the server's own folder, which exists, and keeps what the server left there
         */
        List<String> command(int server, Path home) throws IOException;
    }

    private final Path directory;
    private final Launch launch;
    private final List<Process> processes = new ArrayList<>();
    private boolean closed;

    /**
     * Starts nothing yet.
     *
     * @param name of the store, in the directory's name
     * @throws UncheckedIOException if there is no room for a directory
     */
    public ServerProcesses(String name, Launch launch) {
        this.launch = launch;
        try {
            this.directory = Files.createTempDirectory("matriarch-" + name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        // A run that is interrupted closes nothing.
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "conformance-end-" + name));
    }

    /** The scratch directory. */
    public Path directory() {
        return directory;
    }

    /** A server's own folder. */
    public Path home(int server) {
        return directory.resolve("server" + server);
    }

    /** How many have been started. */
    public int size() {
        return processes.size();
    }

    /** The process ID of each server, in order. */
    public List<Long> pids() {
        return processes.stream().map(Process::pid).toList();
    }

    /** What runs, or ran last. */
    public Process process(int server) {
        return processes.get(server);
    }

    /**
     * Starts the first servers and waits until they serve; ends them all if that fails.
     *
     * @param serving waits, or throws
     */
    public void begin(int servers, Runnable serving) {
        boolean begun = false;
        try {
            for (int server = 0; server < servers; server++) {
                start(server);
            }
            serving.run();
            begun = true;
        } finally {
            if (!begun) {
                close();
            }
        }
    }

    /**
     * Starts the next server, or one that was killed again. Does not wait for it.
     *
     * @throws UncheckedIOException if it cannot be started
     * @throws IllegalStateException if this was closed, as by the end of this process
     */
    public synchronized void start(int server) {
        if (closed) {
            throw new IllegalStateException("closed");
        }
        try {
            Path home = Files.createDirectories(home(server));
            Process process =
                    new ProcessBuilder(launch.command(server, home))
                            .redirectErrorStream(true)
                            .redirectOutput(
                                    ProcessBuilder.Redirect.appendTo(logFile(server).toFile()))
                            .start();
            if (server == processes.size()) {
                processes.add(process);
            } else {
                processes.set(server, process);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ends a server at once, frozen or not, and waits until it is gone. */
    public void kill(int server) {
        Process process = processes.get(server);
        process.destroyForcibly();
        try {
            process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Freezes a server with {@link ProcessFreezer#freeze}; its connections stay open. */
    public void freeze(int server) {
        ProcessFreezer.freeze(processes.get(server).pid());
    }

    /** Lets a frozen server go on. */
    public void thaw(int server) {
        ProcessFreezer.thaw(processes.get(server).pid());
    }

    private Path logFile(int server) {
        return home(server).resolve("log");
    }

    /** All that a server has printed, over all its starts. */
    public String log(int server) {
        try {
            return Files.readString(logFile(server));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Waits for something that only looking at a server can tell.
     *
     * @throws IllegalStateException if it did not come in time, with the end of the server's log
     */
    public void await(int server, String what, Duration patience, BooleanSupplier condition) {
        long end = System.nanoTime() + patience.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                String log = log(server);
                throw new IllegalStateException(
                        "not "
                                + what
                                + ": "
                                + log.substring(Math.max(0, log.length() - END_OF_LOG)));
            }
            pause();
        }
    }

    /**
     * Waits until a condition holds of one of the servers.
     *
     * @param what for the message of the failure, after "not"
     * @return the first of which it does
     * @throws IllegalStateException if it does not in time, with the end of the first one's log
     */
    public int awaitOne(String what, Duration patience, IntPredicate condition) {
        AtomicInteger found = new AtomicInteger(size());
        await(
                0,
                what,
                patience,
                () -> {
                    IntStream.range(0, size()).filter(condition).findFirst().ifPresent(found::set);
                    return found.get() < size();
                });
        return found.get();
    }

    /** Another process gives no event to wait for. */
    public static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(50);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** May be called again, to finish what was interrupted. */
    @Override
    public synchronized void close() {
        closed = true;
        for (int server = 0; server < size(); server++) {
            kill(server);
        }
        if (!Files.exists(directory)) {
            return; // the end of this process closes again what a test has closed
        }
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
