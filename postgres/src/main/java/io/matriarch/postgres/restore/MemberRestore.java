package io.matriarch.postgres.restore;

import io.matriarch.engine.api.StepDocuments.Archived;
import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.model.GeneratedCluster;
import io.matriarch.engine.restore.DataSet;
import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.engine.restore.RestoreState;
import io.matriarch.engine.restore.RestoreStep;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.engine.restore.RestoreTask;
import io.matriarch.engine.restore.RestoredEnd;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.procedure.HeldServer;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.ProgramRunner;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A restore on one member. A method that fails throws an exception whose message is for the
 * operator. Only {@link #run} must be called from one thread at a time.
 */
public final class MemberRestore {
    private final Supplier<Installation> installation;
    private final RestoreDirectory directory;
    private final HeldServer server;
    private final RestoreCluster cluster;
    private final Supplier<Optional<RestoreConfig>> config;
    private volatile Cancellation cancellation = new Cancellation();

    public MemberRestore(
            Supplier<Installation> installation,
            RestoreDirectory directory,
            HeldServer server,
            RestoreCluster cluster,
            Supplier<Optional<RestoreConfig>> config) {
        this.installation = installation;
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
        return server.wasRunning();
    }

    /** Changes while a rewind or a base backup makes progress. */
    public long activity() {
        return StandbyRejoin.transferredBytes();
    }

    /**
     * Says which backup the target would be restored from, and changes nothing.
     *
     * @param notes gets what the operator should know about that choice
     */
    public String check(RestoreTarget target, boolean promote, Consumer<String> notes)
            throws IOException {
        if (promote) {
            new DataSwitch(directory).requireSameMounts();
        }
        return backups(programsOfRequest()).plan(target, notes).describe(target);
    }

    /** What the restored data would do as the primary. Empty unless its server is at the target. */
    public List<String> effects() throws IOException, SQLException {
        SideServer restored = new SideServer(directory, programsOfRequest(), DataSet.RESTORED);
        return restored.isSettled() ? new CutoverCheck(restored).effects() : List.of();
    }

    /** A request can run beside a step. */
    private ProgramRunner programsOfRequest() {
        return ProgramRunner.ofRestore(
                installation, UUID.randomUUID().toString(), new Cancellation());
    }

    /** See {@link PrimaryRequests#archiveWal}. */
    public Archived archiveWal() throws IOException, SQLException {
        return new PrimaryRequests(installation, server, new Cancellation()).archiveWal();
    }

    /** See {@link MemberCommits#since}. */
    public String commitsSince(int timeline) throws IOException {
        return new MemberCommits(directory.data()).since(timeline);
    }

    /** See {@link MemberCommits#missingFrom}. */
    public Optional<String> compare(RestoredEnd restored) throws IOException {
        return new MemberCommits(directory.data()).missingFrom(restored);
    }

    /** Runs a step, except for its part on the poolers, and records its success. */
    public void run(RestoreTask task, List<String> warnings) throws IOException, SQLException {
        cancellation = new Cancellation();
        RestoreStep step = task.kind();
        RestoreOrder order = task.order();
        directory.begin(order);
        RestoreState state = state().orElseThrow();
        LiveSteps live = new LiveSteps(installation, directory, server, cluster, cancellation);
        if (Set.of(RestoreStep.FETCH, RestoreStep.REPLAY, RestoreStep.PREPARE).contains(step)
                && !server.isRunning()) {
            server.configure(); // The operator may have changed a setting for the restored data.
        }
        switch (step) {
            case FETCH -> {
                recovery(warnings).fetch(order);
                directory.report("");
            }
            case REPLAY -> replay(order, warnings);
            case PREPARE -> {
                live.requireReplay(order);
                if (order.recovers() && !order.acceptsDataLoss()) {
                    recovery(warnings).requireOwnTimeline(order.target());
                }
                if (order.restoresToEnd()) {
                    missingCommits(order, warnings)
                            .checkBeforeCutover(
                                    backups(programs()).archive(directory.aside(DataSet.RESTORED)));
                }
                live.saveRoles(directory.aside(order.incoming()), warnings);
                recordTimeline(
                        cutover(order, warnings)
                                .prepare(Math.max(state.timeline(), cluster.read().timeline())));
            }
            case HOLD -> live.hold();
            case STOP -> live.stop(state, task.checkpoint());
            case COMPARE -> missingCommits(order, warnings).checkBeforeCommit();
            case SWITCH -> {
                server.stopSoon(cancellation);
                recordTimeline(cutover(order, warnings).switchOver(task.highestTimeline()));
            }
            case START -> server.becomePrimary(HeldServer.START_LIMIT, cancellation);
            case RESUME_POOLERS -> {}
            case REJOIN ->
                    new StandbyRejoin(programs(), directory, server, cluster, warnings)
                            .run(task.leader().orElseThrow());
            case VERIFY ->
                    new PrimaryRequests(installation, server, cancellation)
                            .verifyArchiving(this::absenceInArchive, warnings);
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

    private void replay(RestoreOrder order, List<String> warnings)
            throws IOException, SQLException {
        String access = recovery(warnings).replay(order);
        if (order.restoresToEnd() && !order.goal().isCutover()) {
            try {
                missingCommits(order, warnings).checkAfterReplay();
            } catch (IOException e) {
                warnings.add(access); // The operator can still read what the archive had.
                throw e;
            }
        }
        directory.update(
                it ->
                        it.after(RestoreStep.REPLAY)
                                .reporting(order.goal().isCutover() ? "" : access));
    }

    /** Only a member with a restore section can read the archive as a restore does. */
    private Optional<String> absenceInArchive(String segment) {
        try {
            return config.get().isEmpty()
                    ? Optional.empty()
                    : backups(programs())
                            .archive(directory.data())
                            .absence(directory.data(), segment);
        } catch (IOException e) {
            return Optional.of(ErrorText.of(e));
        }
    }

    private void recordTimeline(int number) throws IOException {
        directory.update(state -> state.withTimeline(number));
    }

    private ProgramRunner programs() {
        return ProgramRunner.ofRestore(installation, directory.work().toString(), cancellation);
    }

    private BackupFetch backups(ProgramRunner programs) throws IOException {
        RestoreConfig tool =
                config.get()
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                "its configuration file has no section \"restore\"; add one, and run matriarchctl reload"
                                                        + GeneratedCluster.USE_APPLY));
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

    private MissingCommits missingCommits(RestoreOrder order, List<String> warnings) {
        return new MissingCommits(side(DataSet.RESTORED), cluster, order, warnings);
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
