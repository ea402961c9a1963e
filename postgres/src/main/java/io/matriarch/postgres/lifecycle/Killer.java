package io.matriarch.postgres.lifecycle;

import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends every process of the server for certain.
 *
 * <p>The postmaster is killed after its children. A child that sees it die stops waiting for the
 * synchronous standbys, and goes on: an apply worker then confirms changes to its publisher that no
 * standby has. Last come all PostgreSQL processes that still work in the data directory.
 *
 * <p>This is the end of every way to fence. So it starts no process, reads nothing but memory and
 * /proc, and says what it has to say after it has killed.
 */
public final class Killer {
    private static final Logger log = LoggerFactory.getLogger(Killer.class);

    private static final Duration FIRST_REPORT = Duration.ofSeconds(2);
    private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);
    private static final Duration STUCK_PAUSE = Duration.ofMillis(250);

    /** No process can have this id: it is above the kernel's limit. */
    static final ServerProcess NOBODY = new ServerProcess(1L << 30, 0);

    private final PostmasterTracker tracker;

    public Killer(PostmasterTracker tracker) {
        this.tracker = tracker;
    }

    /** Kills, and goes on until nothing remains. A process that no signal can end blocks this. */
    void killAll() {
        kill(tracker.lastSeen(), tracker.knownChildren(), () -> tracker.processes().remains());
    }

    /**
     * The Java machine reads a class from its disk when it is needed first, and that may be when
     * the disk hangs. So all of this is done once before, to nobody.
     */
    void rehearse() {
        kill(Optional.of(NOBODY), Set.of(NOBODY), List::of);
        ErrorText.of(new IOException()); // needed when /proc cannot be read
    }

    private static String pids(List<ServerProcess> processes) {
        StringJoiner pids = new StringJoiner(", ");
        for (ServerProcess process : processes) {
            pids.add(Long.toString(process.pid()));
        }
        return pids.toString();
    }

    private static void kill(
            Optional<ServerProcess> postmaster,
            Set<ServerProcess> children,
            Supplier<List<ServerProcess>> remains) {
        Cancellation wait = new Cancellation();
        long reportAt = System.nanoTime() + FIRST_REPORT.toNanos();
        boolean stuck = false;
        Set<ServerProcess> seen = new LinkedHashSet<>(children);
        Optional<String> blind = postmaster.flatMap(server -> killTree(server, seen));
        while (true) {
            seen.forEach(ServerProcess::kill);
            List<ServerProcess> left = remains.get();
            for (ServerProcess process : left) {
                // This can be a postmaster that the daemon has not seen yet.
                if (!seen.contains(process)) {
                    Optional<String> why = killTree(process, seen);
                    blind = why.isPresent() ? why : blind;
                }
            }
            if (left.isEmpty() && seen.stream().noneMatch(ServerProcess::alive)) {
                return;
            }
            // The search in the directory finds those that could not be listed.
            blind.ifPresent(
                    why ->
                            log.warn(
                                    "could not list all child processes of the postmaster: {}",
                                    why));
            blind = Optional.empty();
            if (System.nanoTime() - reportAt > 0) {
                log.error("PostgreSQL processes are still running after SIGKILL: {}", pids(left));
                reportAt = System.nanoTime() + REPORT_INTERVAL.toNanos();
                stuck = true;
            }
            if (stuck) {
                // A disk can hang for hours, and each round reads all of /proc.
                LockSupport.parkNanos(STUCK_PAUSE.toNanos());
            }
            if (!wait.tick() && Thread.currentThread().isInterrupted()) {
                return;
            }
        }
    }

    /**
     * Kills the descendants of a process, and then the process. A postmaster that has lost a child
     * starts no session and no worker before it has finished a crash recovery.
     *
     * @param killed gets all of these processes
     * @return why the descendants could not be listed, if so
     */
    private static Optional<String> killTree(ServerProcess root, Set<ServerProcess> killed) {
        try {
            List<Long> listed = ProcFs.descendants(root.pid());
            killEach(listed, killed);

            // These were started before the postmaster lost its first child.
            Set<Long> late = new LinkedHashSet<>(ProcFs.children(root.pid()));
            listed.forEach(late::remove);
            killEach(late, killed);
            return Optional.empty();
        } catch (ProcFs.Unreadable e) {
            return Optional.of(String.valueOf(e.getMessage()));
        } finally {
            root.kill();
            killed.add(root);
        }
    }

    private static void killEach(Collection<Long> pids, Set<ServerProcess> killed) {
        for (long pid : pids) {
            Optional<ServerProcess> process = ServerProcess.of(pid);
            if (process.isPresent()) {
                process.get().kill();
                killed.add(process.get());
            }
        }
    }

    /** Whether any process of the server is alive, also one that has lost its postmaster. */
    boolean anyLeft() {
        return tracker.postmaster().isPresent() || !tracker.processes().inDirectory().isEmpty();
    }
}
