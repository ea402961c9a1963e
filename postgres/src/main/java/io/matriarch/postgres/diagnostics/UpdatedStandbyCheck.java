package io.matriarch.postgres.diagnostics;

import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.replication.RestartAfterUpdate;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.RestartCheck;
import io.matriarch.postgres.os.BackgroundCheck;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.PostmasterTracker;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the probes for {@link RestartAfterUpdate} in the background, because they can hang. */
public final class UpdatedStandbyCheck {
    private static final Logger LOG = LoggerFactory.getLogger(UpdatedStandbyCheck.class);

    /** One run of the standby with one upstream. */
    private record Link(ServerProcess postmaster, String connUrl) {}

    private record Findings(Link link, RestartAfterUpdate decision) {}

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final ConfigFiles files;
    private final Runnable wakeLoop;
    private final BackgroundCheck<Optional<Findings>> check;
    private long probeAt = System.nanoTime();
    private Optional<String> loggedError = Optional.empty();

    public UpdatedStandbyCheck(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            ConfigFiles files,
            Executor background,
            Runnable wakeLoop) {
        this.installation = installation;
        this.tracker = tracker;
        this.files = files;
        this.wakeLoop = wakeLoop;
        this.check =
                new BackgroundCheck<>(
                        "whether the standby needs a restart", Optional.empty(), background);
    }

    /**
     * Starts a probe if the standby does not stream, and its programs were replaced. For one
     * thread.
     */
    public void run(LocalState state) {
        Optional<Link> link = stalledLink(state);
        if (link.isEmpty()) {
            if (check.result().isPresent()) {
                check.start(Optional::empty);
            }
        } else if (System.nanoTime() - probeAt >= 0) {
            probeAt = System.nanoTime() + RestartAfterUpdate.PROBE_INTERVAL.toNanos();
            check.start(() -> Optional.of(probe(link.get(), state)))
                    .thenRun(
                            () -> {
                                if (needsRestart()) {
                                    wakeLoop.run();
                                }
                            });
        }
    }

    /** Reads no disk. Any thread may call this. */
    public boolean needsRestart() {
        return check.result()
                .filter(it -> it.decision().isDue(System.nanoTime()))
                .filter(it -> it.link().postmaster().alive())
                .isPresent();
    }

    /** A restart would end the operator's pause of replay. */
    private Optional<Link> stalledLink(LocalState state) {
        return state.status()
                .filter(it -> it.inRecovery() && !it.streaming() && !it.replayPaused())
                .flatMap(_ -> state.upstream())
                .filter(upstream -> !upstream.connUrl().isEmpty())
                .flatMap(
                        upstream ->
                                InstalledPrograms.outdatedServer(tracker)
                                        .map(server -> new Link(server, upstream.connUrl())));
    }

    private Findings probe(Link link, LocalState state) throws IOException {
        StandbyWal wal = new StandbyWal(installation);
        StandbyWal.Position position = wal.find(state.status());
        Optional<String> slot = files.written("primary_slot_name").filter(it -> !it.isEmpty());
        // Each step runs only if it can still change the decision.
        boolean backlog = wal.hasBacklog(position);
        boolean usable =
                !backlog
                        && new UpstreamProbe(installation, tracker, link.connUrl())
                                .run(state.systemId(), position, slot)
                                .isEmpty();
        boolean canStart = usable && canStart();
        RestartAfterUpdate before =
                check.result()
                        .filter(it -> it.link().equals(link))
                        .map(Findings::decision)
                        .orElse(RestartAfterUpdate.INITIAL);
        return new Findings(
                link,
                before.next(
                        new RestartAfterUpdate.Probe(
                                System.nanoTime(),
                                usable,
                                backlog,
                                canStart,
                                position.replayed())));
    }

    private boolean canStart() {
        Fault programs = InstalledPrograms.examine(installation.get());
        Optional<String> error =
                programs.kind() == Fault.Kind.UNUSABLE_PROGRAMS
                        ? Optional.of(programs.evidence())
                        : new RestartCheck(installation.get(), files.main()).error();
        if (error.isPresent() && !error.equals(loggedError)) {
            LOG.warn(
                    "not restarting this standby after an update of PostgreSQL, because it would not start: {}",
                    error.get());
        }
        loggedError = error;
        return error.isEmpty();
    }
}
