package io.matriarch.postgres.restore;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.engine.restore.RestoreState;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.procedure.HeldServer;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The steps of a cutover on the server in the member's data directory. */
record LiveSteps(
        Supplier<Installation> installation,
        RestoreDirectory directory,
        HeldServer server,
        RestoreCluster cluster,
        Cancellation cancellation) {
    /** Fails while the primary still serves if {@link #stop} would wait for its WAL in vain. */
    void requireReplay(RestoreOrder order) throws IOException, SQLException {
        if (order.needsAllCommits()
                && installation.get().directory().standbyConfigured()
                && server.acceptsConnections()) {
            try (Connection connection = server.connect()) {
                Optional<String> obstacle = HeldServer.replayObstacle(connection);
                if (obstacle.isPresent()) {
                    throw new IOException(obstacle.get());
                }
            }
        }
    }

    void hold() throws IOException {
        directory.update(state -> state.holding(false));
        server.awaitActions(cancellation);
        boolean primary = server.isRunning() && !installation.get().directory().standbyConfigured();
        int timeline = SideTimelines.newest(directory.data());
        directory.update(
                state -> state.holding(primary).withTimeline(Math.max(timeline, state.timeline())));
        if (directory.state().orElseThrow().order().needsAllCommits()
                && server.acceptsConnections()) {
            // Leaves little to write for the shutdown.
            cancellation.await(
                    () -> {
                        try (Connection connection = server.connect();
                                Statement statement = connection.createStatement()) {
                            Sql.checkpointBeforeShutdown(statement);
                            return null;
                        }
                    });
        }
    }

    /**
     * @param checkpoint the primary's shutdown checkpoint, which this standby must replay first
     */
    void stop(RestoreState state, Optional<Lsn> checkpoint) throws IOException, SQLException {
        if (checkpoint.isPresent()) {
            server.startStandby(cancellation);
            if (!server.awaitReplay(checkpoint.get(), cancellation)) {
                cancellation.check();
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

    /** See {@link MemberRoles}. A restore must also work if the running data is what is broken. */
    void saveRoles(Path incoming, List<String> warnings) throws IOException {
        if (server.acceptsConnections()
                && ControlFile.beginsWith(incoming, server.control().systemId())) {
            PostgresConfig config = installation.get().configured();
            List<String> names =
                    Stream.of(
                                    config.superuser().username(),
                                    config.replication().username(),
                                    config.rewind().username(),
                                    cluster.poolerRole())
                            .flatMap(Optional::stream)
                            .toList();
            try (Connection connection = server.connect()) {
                new MemberRoles(directory).save(connection, names);
            } catch (SQLException e) {
                warnings.add(
                        "could not read the present roles of the members: " + SqlErrors.text(e));
            }
        }
    }
}
