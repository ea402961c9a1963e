package io.matriarch.postgres.procedure;

import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.conf.AwaitedStandbys;
import io.matriarch.postgres.diagnostics.StandbyProbe;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.CurrentInstallation;
import io.matriarch.postgres.server.LifecycleView;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.server.ParameterOverrides;
import io.matriarch.postgres.server.PostmasterFile;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.slots.MissingSlots;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Starts and stops the member's PostgreSQL while a procedure holds it back from the HA loop. */
public final class HeldServer {
    /** A rollback cancels a start that takes too long. */
    public static final Duration START_LIMIT = Duration.ofDays(1);

    /** How long a standby's replay may stand still before it counts as complete. */
    private static final Duration REPLAY_PATIENCE = Duration.ofSeconds(5);

    private static final Duration SHUTDOWN_LIMIT = Duration.ofSeconds(10);
    private static final Duration SLOT_LIMIT = Duration.ofMinutes(2);

    /**
     * @param runner runs an action, and waits for it
     * @param thread the one that runs all actions, also those of the HA loop
     */
    public record Actions(
            BiFunction<PostgresAction, Cancellation, ActionResult> runner, Executor thread) {}

    private final String procedure;
    private final CurrentInstallation installation;
    private final PostmasterTracker tracker;
    private final LifecycleView lifecycle;
    private final ParameterOverrides overrides;
    private final MemberFiles memberFiles;
    private final Actions actions;
    private final Consumer<EffectiveConfig> configure;
    private final Runnable reload;
    private final AwaitedStandbys awaited;
    private final ProcedureCluster cluster;

    /**
     * @param configure applies the configuration, which the HA loop does for a stopped server only
     *     before an action of its own
     */
    public HeldServer(
            String procedure,
            CurrentInstallation installation,
            PostmasterTracker tracker,
            LifecycleView lifecycle,
            ParameterOverrides overrides,
            MemberFiles memberFiles,
            Actions actions,
            Consumer<EffectiveConfig> configure,
            Runnable reload,
            AwaitedStandbys awaited,
            ProcedureCluster cluster) {
        this.procedure = procedure;
        this.installation = installation;
        this.tracker = tracker;
        this.lifecycle = lifecycle;
        this.overrides = overrides;
        this.memberFiles = memberFiles;
        this.actions = actions;
        this.configure = configure;
        this.reload = reload;
        this.awaited = awaited;
        this.cluster = cluster;
    }

    /** An action that the HA loop began before the hold may still start or promote the server. */
    public void awaitActions(Cancellation cancellation) throws IOException {
        CompletableFuture<Void> idle = CompletableFuture.runAsync(() -> {}, actions.thread);
        while (!idle.isDone()) {
            if (!cancellation.tick()) {
                throw new IOException("the step was cancelled");
            }
        }
    }

    public StandbyProbe probeOf(String upstreamUrl) {
        return new StandbyProbe(installation, tracker, upstreamUrl);
    }

    /** See {@link CurrentInstallation#useBinaries}. */
    public void useBinaries(String directory) throws IOException {
        installation.useBinaries(directory);
    }

    /** As last seen. Reads no disk. */
    public boolean wasRunning() {
        return tracker.lastSeen().isPresent();
    }

    public boolean isRunning() {
        return tracker.postmaster().isPresent();
    }

    public boolean acceptsConnections() {
        return PostmasterFile.read(installation.get().dataPath())
                        .filter(PostmasterFile::ready)
                        .isPresent()
                && isRunning();
    }

    public Connection connect() throws SQLException {
        return PatientLogin.connect(installation.get().login(), List.of());
    }

    public ActionResult attempt(PostgresAction action, Cancellation cancellation) {
        return actions.runner.apply(action, cancellation);
    }

    /** Fails unless the action succeeds. */
    public void run(String verb, PostgresAction action, Cancellation cancellation)
            throws IOException {
        ActionResult result = attempt(action, cancellation);
        if (!result.succeeded()) {
            throw new IOException(
                    "could not "
                            + verb
                            + " PostgreSQL: "
                            + (result instanceof ActionResult.Failed failed
                                    ? failed.reason()
                                    : result.describe()));
        }
    }

    public Settings configure() throws IOException {
        EffectiveConfig config = cluster.config();
        configure.accept(config);
        return config.settings();
    }

    public void stop(boolean checkpointFirst, Cancellation cancellation) throws IOException {
        run(
                "stop",
                new PostgresAction.Stop(
                        StopMode.FAST, checkpointFirst, Optional.empty(), procedure),
                cancellation);
    }

    public void holdAutovacuum() {
        overrides.holdAutovacuum(true);
    }

    public void releaseAutovacuum() {
        overrides.holdAutovacuum(false);
        reload.run();
    }

    /** Ends a shutdown that has stalled, so that the server can be started again. */
    public void completeShutdown(Cancellation cancellation) throws IOException {
        if (isRunning()
                && PostmasterFile.read(installation.get().dataPath())
                        .filter(file -> file.status().equals("stopping"))
                        .isPresent()) {
            stopSoon(cancellation);
        }
    }

    /** Uses force if a clean shutdown takes too long. */
    public void stopSoon(Cancellation cancellation) throws IOException {
        run(
                "stop",
                new PostgresAction.Stop(
                        StopMode.FAST, false, Optional.of(SHUTDOWN_LIMIT), procedure),
                cancellation);
    }

    /** Why this standby would not replay the last WAL of a primary that shuts down. */
    public static Optional<String> replayObstacle(Connection standby) throws SQLException {
        String held =
                "SELECT pg_catalog.pg_is_wal_replay_paused() OR pg_catalog.current_setting('recovery_min_apply_delay') <> '0'";
        return Sql.column(standby, held).contains("t")
                ? Optional.of(
                        "WAL replay is paused or delayed; resume it, and remove recovery_min_apply_delay")
                : Optional.empty();
    }

    /** Waits until this member has the logical slots that a failover needs. */
    public void awaitSlots(Predicate<String> isExpected, Cancellation cancellation)
            throws IOException, SQLException {
        long end = System.nanoTime() + SLOT_LIMIT.toNanos();
        while (true) {
            try (Connection server = connect()) {
                Set<String> missing =
                        MissingSlots.of(
                                installation.get(),
                                lifecycle,
                                server,
                                cluster.config().settings(),
                                cluster.read());
                missing.removeIf(isExpected.negate());
                if (missing.isEmpty()) {
                    return;
                }
                if (System.nanoTime() - end > 0 || !cancellation.pause(Duration.ofSeconds(1))) {
                    throw new IOException(
                            "these logical slots are missing, so a failover would make their consumers miss changes: "
                                    + String.join(", ", missing)
                                    + "; start the consumers of failover slots, and see this member's log");
                }
            }
        }
    }

    public void startStandby(Cancellation cancellation) throws IOException {
        if (!isRunning()) {
            configure();
            run(
                    "start",
                    new PostgresAction.StartStandby(Optional.empty(), START_LIMIT, procedure),
                    cancellation);
        }
    }

    /** Starts or promotes the server, after the DCS has been prepared for it. */
    public void becomePrimary(Duration startLimit, Cancellation cancellation) throws IOException {
        boolean standby = installation.get().directory().standbyConfigured();
        if (isRunning() && !standby) {
            return;
        }
        ControlFile.Head control = control();
        cluster.register(control.systemId());
        if (standby) {
            startStandby(cancellation);
        }
        // As after any promotion, /sync now lists no standby.
        Settings.Synchronous synchronous = configure().synchronous();
        if (synchronous.mode() != Settings.SynchronousMode.OFF) {
            boolean quorum = synchronous.mode() == Settings.SynchronousMode.QUORUM;
            awaited.tell(synchronous.strict() ? StandbyNames.nobody(quorum) : StandbyNames.OFF);
        }
        if (standby) {
            run("promote", new PostgresAction.Promote(control.timeline()), cancellation);
        } else {
            run("start", new PostgresAction.StartPrimary(startLimit), cancellation);
        }
    }

    /** Call this before the member is released. */
    public void awaitHaLoop() throws IOException {
        cluster.awaitHaLoop(ControlFile.head(installation.get()).map(ControlFile.Head::systemId));
    }

    public ControlFile.Head control() throws IOException {
        return ControlFile.head(installation.get())
                .orElseThrow(
                        () ->
                                new IOException(
                                        "could not read pg_control in "
                                                + installation.get().dataPath()));
    }

    /**
     * Waits until the standby has replayed the record at this location, and returns false if it
     * makes no progress.
     */
    public boolean awaitReplay(Lsn record, Cancellation cancellation) throws SQLException {
        try (Connection server = connect()) {
            Lsn replayed = Lsn.ZERO;
            long movedAt = System.nanoTime();
            do {
                Lsn now =
                        Lsn.parse(
                                Sql.column(
                                                server,
                                                "SELECT coalesce(pg_catalog.pg_last_wal_replay_lsn(), '0/0')")
                                        .get(0));
                movedAt = now.after(replayed) ? System.nanoTime() : movedAt;
                replayed = now;
            } while (!replayed.after(record)
                    && System.nanoTime() - movedAt < REPLAY_PATIENCE.toNanos()
                    && cancellation.tick());
            return replayed.after(record);
        }
    }

    /**
     * Deletes the data, so that the HA loop takes a base backup.
     *
     * @param systemId accepts the system identifier of the cluster that replaces the data
     */
    public void deleteData(Predicate<String> systemId) throws IOException {
        ClusterView view = cluster.read();
        boolean hasSource =
                view.systemId().filter(systemId).isPresent()
                        && view.leaderMember()
                                .filter(
                                        leader ->
                                                !leader.name()
                                                        .equals(installation.get().memberName()))
                                .filter(
                                        leader ->
                                                leader.isRunning()
                                                        && leader.role()
                                                                .equals(Optional.of(Role.PRIMARY)))
                                .isPresent();
        if (!hasSource) {
            throw new IOException(
                    "cannot delete the data directory: the cluster has no primary to take a base backup from");
        }
        memberFiles.unfinished().clear();
    }
}
