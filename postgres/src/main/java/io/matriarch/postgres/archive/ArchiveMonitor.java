package io.matriarch.postgres.archive;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Role;
import io.matriarch.postgres.conf.RestoreCommand;
import io.matriarch.postgres.os.BackgroundCheck;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.LifecycleView;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.wal.HistoryFile;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the WAL archive for new timelines on behalf of a running standby. It restores the
 * cluster's own timelines, and logs each other timeline once.
 */
public final class ArchiveMonitor {
    private static final Logger log = LoggerFactory.getLogger(ArchiveMonitor.class);

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final LifecycleView lifecycle;
    private final DcsCache dcs;
    private final WalArchive archive;
    private final HistoryRestorer restorer;
    private volatile Cancellation running = new Cancellation();
    private volatile boolean closed;

    /** Only its runs use the fields below. */
    private final BackgroundCheck<Void> timelines;

    private final Set<Integer> reported = new HashSet<>();
    private Optional<ServerProcess> probedFor = Optional.empty();

    public ArchiveMonitor(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            LifecycleView lifecycle,
            DcsCache dcs,
            MemberFiles memberFiles,
            Executor background) {
        this.installation = installation;
        this.tracker = tracker;
        this.lifecycle = lifecycle;
        this.dcs = dcs;
        this.timelines =
                new BackgroundCheck<>("the WAL archive for new timelines", null, background);
        this.archive = new WalArchive(installation, "monitor");
        this.restorer =
                new HistoryRestorer(installation, tracker, lifecycle, dcs, memberFiles, archive);
    }

    /** Starts a check unless one is running. Returns immediately, and reads no disk. */
    public void check() {
        RestoreCommand.restricted(installation.get().config())
                .ifPresent(command -> timelines.start(() -> run(command)));
    }

    /** Ends the commands that are still running. */
    public void close() {
        closed = true;
        running.cancel();
    }

    /**
     * Ends the commands of a server that has stopped, and waits until their temporary files are
     * gone. The next command runs after the next start of PostgreSQL.
     */
    public void suspend(Cancellation cancellation) {
        running.cancel();
        CompletableFuture<?> ended = timelines.current();
        boolean waits = true;
        while (waits && !ended.isDone()) {
            waits = cancellation.tick();
        }
    }

    private Void run(String command) throws IOException {
        // Set before the conditions are read, so that no cancellation is missed.
        running = new Cancellation();
        if (!closed && lifecycle.role() == Role.REPLICA && tracker.lastSeen().isPresent()) {
            restorer.restore(running).forEach(this::report);
            probeNextTimeline(command);
        }
        return null;
    }

    /**
     * Runs once after each start of PostgreSQL, and only for the log. It waits for a primary on the
     * recorded timeline, because the next timeline could otherwise be a promotion in progress.
     */
    private void probeNextTimeline(String command) throws IOException {
        Optional<ServerProcess> server = tracker.lastSeen();
        if (server.equals(probedFor)) {
            return;
        }
        Optional<Integer> current =
                restorer.ownTimelines()
                        .map(own -> own.recorded().timeline())
                        .filter(this::hasPrimaryOn);
        if (current.isPresent()) {
            int next = current.get() + 1;
            if (archive.history(command, next, running).isPresent()
                    && hasPrimaryOn(current.get())
                    && !Files.exists(HistoryFile.of(installation.get().dataPath(), next))) {
                report(next);
            }
            probedFor = server;
        }
    }

    private boolean hasPrimaryOn(int timeline) {
        return dcs.view()
                .flatMap(ClusterView::leaderMember)
                .filter(Member::isRunning)
                .filter(leader -> leader.role().equals(Optional.of(Role.PRIMARY)))
                .filter(leader -> leader.timeline() == timeline)
                .isPresent();
    }

    private void report(int timeline) {
        if (reported.add(timeline)) {
            log.warn(
                    "ignoring timeline {} in the WAL archive: it is not in this cluster's history;"
                            + " check whether a restored copy of the cluster writes to the same"
                            + " archive",
                    timeline);
        }
    }
}
