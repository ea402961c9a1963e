package io.matriarch.postgres.restore;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.Upstream;
import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.engine.restore.RestoreState;
import io.matriarch.postgres.conf.RestoreCommand;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.procedure.HeldServer;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.server.PostmasterFile;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The steps of a cutover on the server in the member's data directory. */
record LiveSteps(
        Instance instance,
        RestoreDirectory directory,
        HeldServer server,
        RestoreCluster cluster,
        Cancellation cancellation) {
    private static final Duration LEADER_LIMIT = Duration.ofMinutes(1);

    private boolean acceptsConnections() {
        return PostmasterFile.read(directory.data())
                .filter(file -> file.ready() && server.isRunning())
                .isPresent();
    }

    /** Fails while the primary still serves if {@link #stop} would wait for its WAL in vain. */
    void requireReplay(RestoreOrder order) throws IOException, SQLException {
        if (order.needsAllCommits()
                && instance.directory().standbyConfigured()
                && acceptsConnections()) {
            try (Connection connection = server.connect()) {
                Optional<String> obstacle = HeldServer.replayObstacle(connection);
                if (obstacle.isPresent()) {
                    throw new IOException(obstacle.get());
                }
            }
        }
    }

    void hold() throws IOException, SQLException {
        directory.update(state -> state.holding(false));
        server.awaitActions(cancellation);
        boolean primary = server.isRunning() && !instance.directory().standbyConfigured();
        int timeline = SideTimelines.newest(directory.data());
        directory.update(
                state -> state.holding(primary).withTimeline(Math.max(timeline, state.timeline())));
        if (directory.state().orElseThrow().order().needsAllCommits() && acceptsConnections()) {
            // Leaves little to write for the shutdown.
            try (Connection connection = server.connect();
                    Statement statement = connection.createStatement()) {
                Sql.checkpointBeforeShutdown(statement);
            }
        }
    }

    /**
     * @param checkpoint the primary's shutdown checkpoint, which this standby must replay first
     */
    void stop(RestoreState state, Optional<Lsn> checkpoint) throws IOException, SQLException {
        if (checkpoint.isPresent()) {
            server.startStandby(cancellation);
            if (!server.awaitReplay(checkpoint.get(), cancellation)) {
                throw new IOException(
                        "it has not replayed all WAL of the primary, so a rollback would lose commits");
            }
        }
        if (!state.primary() || !state.order().needsAllCommits()) {
            server.stopSoon(cancellation);
            return;
        }
        server.stop(false, cancellation);
        ControlFile.Head control = server.control();
        if (control.state() != ControlFile.State.SHUT_DOWN) {
            throw new IOException("PostgreSQL was not shut down cleanly");
        }
        directory.update(it -> it.stoppedAt(control.checkpoint()));
    }

    /**
     * The operator has ordered the loss of this data, so the settings for diverged members do not
     * apply.
     */
    void rejoin(String leaderName, List<String> warnings) throws IOException {
        ClusterView view = cluster.read();
        Member leader =
                view.leaderMember()
                        .filter(it -> it.name().equals(leaderName) && it.connUrl().isPresent())
                        .orElseThrow(() -> new IOException("the leader has changed"));
        server.stopSoon(cancellation);
        new DataSwitch(directory).settle();
        server.configure();
        Optional<String> reason =
                view.systemId()
                                .filter(
                                        id ->
                                                !instance.vacant()
                                                        && ControlFile.beginsWith(
                                                                directory.data(), id))
                                .isPresent()
                        ? rewind(leader)
                        : Optional.of("it has no data of this cluster");
        if (reason.isPresent()) {
            warnings.add(
                    instance.setup().memberName()
                            + " has taken a new base backup because "
                            + reason.get());
            instance.termFile().renewId();
            // A backup in the repository may be from the time that is being given up.
            server.run(
                    "reinitialize",
                    new PostgresAction.Reinitialize(
                            leader,
                            true,
                            new Upstream(leaderName, leader.connUrl().get()),
                            "restore"),
                    cancellation);
        }
        server.awaitHaLoop();
    }

    /** Returns why the member needs a base backup instead. */
    private Optional<String> rewind(Member leader) throws IOException {
        if (new ActionResult.Divergence(false)
                .equals(patiently(new PostgresAction.CheckDivergence(leader)))) {
            return Optional.empty();
        }
        if (!instance.configured().usePgRewind()) {
            return Optional.of("use_pg_rewind is off");
        }
        if (RestoreCommand.of(instance.configured()).isEmpty()) {
            return Optional.of("a rewind needs a restore_command for the WAL back to the target");
        }
        ActionResult result = patiently(new PostgresAction.Rewind(leader));
        return result.succeeded()
                ? Optional.empty()
                : Optional.of("it could not be rewound (" + result.describe() + ")");
    }

    private ActionResult patiently(PostgresAction action) throws IOException {
        long end = System.nanoTime() + LEADER_LIMIT.toNanos();
        ActionResult result = server.attempt(action, cancellation);
        while (result instanceof ActionResult.NotYet
                && System.nanoTime() - end < 0
                && cancellation.pause(Duration.ofSeconds(1))) {
            result = server.attempt(action, cancellation);
        }
        if (cancellation.cancelled()) {
            throw new IOException("the step was cancelled");
        }
        return result;
    }
}
