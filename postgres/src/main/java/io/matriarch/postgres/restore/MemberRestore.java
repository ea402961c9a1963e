package io.matriarch.postgres.restore;

import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.restore.DataSet;
import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.engine.restore.RestoreState;
import io.matriarch.engine.restore.RestoreStep;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.procedure.HeldServer;
import io.matriarch.postgres.server.Instance;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * A restore on one member. A method that fails throws an exception whose message is for the
 * operator. Only {@link #run} must be called from one thread at a time.
 */
public final class MemberRestore {
    private final Instance instance;
    private final RestoreDirectory directory;
    private final HeldServer server;
    private final RestoreCluster cluster;
    private final Supplier<Optional<RestoreConfig>> config;
    private volatile Cancellation cancellation = new Cancellation();

    public MemberRestore(
            Instance instance,
            RestoreDirectory directory,
            HeldServer server,
            RestoreCluster cluster,
            Supplier<Optional<RestoreConfig>> config) {
        this.instance = instance;
        this.directory = directory;
        this.server = server;
        this.cluster = cluster;
        this.config = config;
    }

    /** Empty if this member takes part in no restore. Reads no disk. */
    public Optional<RestoreState> state() throws IOException {
        return directory.state();
    }

    /** Makes the running step fail soon. */
    public void cancel() {
        cancellation.cancel();
    }

    /** As last seen. Reads no disk. */
    public boolean serverRuns() {
        return instance.lastSeen().isPresent();
    }

    /** Says which backup the target would be restored from, and changes nothing. */
    public String check(RestoreTarget target, boolean promote) throws IOException {
        if (promote) {
            new DataSwitch(directory).requireSameMounts();
        }
        return backups(
                        new RestorePrograms(
                                instance, UUID.randomUUID().toString(), new Cancellation()))
                .plan(target)
                .describe(target);
    }

    /** See {@link PrimaryRequests#archiveWal}. */
    public Lsn archiveWal() throws IOException, SQLException {
        return new PrimaryRequests(instance, server).archiveWal();
    }

    /** See {@link PrimaryRequests#commitsSince}. */
    public String commitsSince(int timeline) throws IOException {
        return new PrimaryRequests(instance, server).commitsSince(timeline);
    }

    /** Runs a step, except for its part on the poolers, and records its success. */
    public void run(RestoreStep step, Fields arguments, List<String> warnings)
            throws IOException, SQLException {
        cancellation = new Cancellation();
        RestoreOrder order = RestoreOrder.in(arguments.values());
        directory.begin(order);
        RestoreState state = state().orElseThrow();
        LiveSteps live = new LiveSteps(instance, directory, server, cluster, cancellation);
        switch (step) {
            case FETCH -> {
                recovery(warnings).fetch(order);
                directory.report("");
            }
            case REPLAY -> directory.report(recovery(warnings).replay(order));
            case PREPARE -> {
                directory.report("");
                live.requireReplay(order);
                recordTimeline(
                        cutover(order, warnings)
                                .prepare(Math.max(state.timeline(), cluster.read().timeline())));
            }
            case HOLD -> live.hold();
            case STOP -> live.stop(state, arguments.text("checkpoint").map(Lsn::parse));
            case SWITCH -> {
                server.stopSoon(cancellation);
                recordTimeline(
                        cutover(order, warnings).switchOver(arguments.integer("highest_timeline")));
            }
            case START -> server.becomePrimary(HeldServer.START_LIMIT, cancellation);
            case RESUME_POOLERS -> {}
            case REJOIN -> live.rejoin(arguments.required("leader"), warnings);
            case RELEASE -> {
                new DataSwitch(directory).settle();
                server.awaitHaLoop();
            }
            case REMOVE -> {
                remove(order.goal() == RestoreOrder.Goal.ABANDON);
                return;
            }
        }
        directory.update(it -> it.after(step));
    }

    private void recordTimeline(int number) throws IOException {
        directory.update(state -> state.withTimeline(number));
    }

    private RestorePrograms programs() {
        return new RestorePrograms(instance, directory.work().toString(), cancellation);
    }

    private BackupFetch backups(RestorePrograms programs) throws IOException {
        RestoreConfig tool =
                config.get()
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                "its configuration file has no section \"restore\"; add one, and run matriarchctl reload"));
        return new BackupFetch(directory, programs, BackupTool.of(tool, programs), cluster);
    }

    private SideServer side(DataSet set) {
        return new SideServer(directory, programs(), set);
    }

    private PointInTimeRecovery recovery(List<String> warnings) throws IOException {
        programs().endLeftovers();
        return new PointInTimeRecovery(
                backups(programs()), side(DataSet.RESTORED), cluster, warnings);
    }

    private HostCutover cutover(RestoreOrder order, List<String> warnings) throws IOException {
        // Both data sets use the same socket.
        side(order.incoming() == DataSet.RESTORED ? DataSet.PREVIOUS : DataSet.RESTORED).kill();
        return new HostCutover(recovery(warnings), side(order.incoming()), cluster);
    }

    private void remove(boolean keepsData) throws IOException {
        programs().endLeftovers();
        DataSwitch directories = new DataSwitch(directory);
        directories.settle();
        for (DataSet set : DataSet.values()) {
            side(set).kill();
        }
        RestoredFiles restored = new RestoredFiles(directory);
        // What an abandoned restore has left is not this one's to delete.
        if (!keepsData && restored.hasBegun()) {
            restored.delete();
        }
        if (!keepsData && directories.hasMoved()) {
            directories.deleteAside(DataSet.PREVIOUS, List.of());
        }
        directory.remove();
    }
}
