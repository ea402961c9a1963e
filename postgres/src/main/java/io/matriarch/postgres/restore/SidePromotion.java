package io.matriarch.postgres.restore;

import io.matriarch.postgres.bootstrap.RestoredRoles;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Ends the recovery of a {@link SideServer} where no client can connect, and stops it. */
record SidePromotion(SideServer server, List<String> warnings) {
    /**
     * @param highestTimeline the new timeline gets a higher number
     */
    void run(int highestTimeline, Optional<CutoverMark> mark) throws IOException, SQLException {
        Installation installation = server.programs().installation().get();
        SideTimelines.skipThrough(installation, server.data(), highestTimeline);
        server.gate().allowPromotion();
        server.requestPromotion();
        server.await("its promotion", server.process()::isOpen);
        try (Connection connection = server.connect()) {
            server.await("its promotion", () -> hasLeftRecovery(connection));
            new MemberRoles(server.directory()).apply(connection, warnings);
            RestoredRoles.renew(connection, installation.configured());
            StartupEffects.disableSubscriptions(connection).ifPresent(warnings::add);
            warnings.addAll(new StartupEffects(server).deactivateCronJobs(connection));
        }
        server.process().stop();
        if (!server.control().get("Database cluster state").equals("shut down")) {
            throw server.failure();
        }
        Files.deleteIfExists(server.data().resolve("promote"));
        SideTimelines.correctParents(installation, server.data());
        if (mark.isPresent()) {
            SideTimelines.mark(installation, server.data(), mark.get());
        }
        DataSwitch.allowTablespaceChanges(server.data(), true);
        for (Path link : DataSwitch.links(server.data())) {
            // Replay of DROP TABLESPACE could not remove the link.
            if (FileTree.entries(link).isEmpty()) {
                Files.delete(link);
            }
        }
    }

    /** PostgreSQL 12 is not promoted while it is paused. */
    private static boolean hasLeftRecovery(Connection connection) throws SQLException {
        try {
            Sql.column(connection, "SELECT pg_catalog.pg_wal_replay_resume()");
        } catch (SQLException e) {
            // The promotion is under way or over.
            if (!"55000".equals(e.getSQLState())) {
                throw e;
            }
        }
        return Sql.column(connection, "SELECT pg_catalog.pg_is_in_recovery()").contains("f");
    }
}
