package io.matriarch.postgres.rewind;

import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.server.BackupLabel;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads how far the local WAL goes, from the running server or from the files of a stopped one. */
record LocalPositions(Supplier<Installation> installation, PostmasterTracker tracker) {
    private static final Logger log = LoggerFactory.getLogger(LocalPositions.class);

    /** pgBackRest 2.51 and later write this to the pg_control of a restored backup. */
    private static final Lsn INVALID_CHECKPOINT = new Lsn(0xDEAD);

    /**
     * A position that the local WAL has reached.
     *
     * @param recovery more WAL may follow, as on a standby or after a crash; otherwise the position
     *     is the start of the shutdown checkpoint
     */
    record Position(int timeline, Lsn lsn, boolean recovery) {}

    /** Empty if the server does not run, or does not respond. */
    Optional<Position> running() {
        if (tracker.postmaster().isEmpty()) {
            return Optional.empty();
        }
        var config = installation.get().config();
        try (Connection sql = Sql.monitor(installation.get().login());
                Connection replication = Sql.replication(Addresses.localReplication(config))) {
            Optional<String> replayed =
                    one(sql, "SELECT pg_catalog.pg_last_wal_replay_lsn()::text", 1);
            Optional<String> timeline = one(replication, "IDENTIFY_SYSTEM", 2);
            return replayed.isPresent() && timeline.isPresent()
                    ? Optional.of(
                            new Position(
                                    Integer.parseInt(timeline.get()),
                                    Lsn.parse(replayed.get()),
                                    true))
                    : Optional.empty();
        } catch (SQLException e) {
            log.info("could not query the WAL position of the local server: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private static Optional<String> one(Connection connection, String sql, int column)
            throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            return row.next() ? Optional.ofNullable(row.getString(column)) : Optional.empty();
        }
    }

    /** By pg_control; for a crashed primary or a base backup, the last checkpoint. */
    Optional<Position> stopped() {
        return inControlFile()
                .map(it -> it.lsn().equals(INVALID_CHECKPOINT) ? inBackupLabel(it) : it);
    }

    private Position inBackupLabel(Position fallback) {
        try {
            return BackupLabel.read(installation.get().dataPath())
                    .map(label -> new Position(label.timeline(), label.start(), true))
                    .orElse(fallback);
        } catch (IOException e) {
            log.warn("could not read backup_label: {}", ErrorText.of(e));
            return fallback;
        }
    }

    private Optional<Position> inControlFile() {
        Map<String, String> control = installation.get().control();
        Optional<Position> known = position(control);
        return known.isPresent() || tracker.postmaster().isPresent()
                ? known
                : CrashedWal.start(control)
                        .map(start -> new Position(start.timeline(), start.checkpoint(), true));
    }

    /** From the output of pg_controldata. Empty for a primary that did not shut down cleanly. */
    static Optional<Position> position(Map<String, String> control) {
        try {
            String state = control.getOrDefault("Database cluster state", "");
            boolean recovery =
                    state.equals("shut down in recovery") || state.equals("in archive recovery");
            if (recovery) {
                Lsn end = Lsn.parse(control.getOrDefault("Minimum recovery ending location", ""));
                int timeline =
                        Integer.parseInt(
                                control.getOrDefault("Min recovery ending loc's timeline", "0"));
                if (!end.isZero() && timeline > 0) {
                    return Optional.of(new Position(timeline, end, true));
                }
            }
            return recovery || state.equals("shut down")
                    ? Optional.of(
                            new Position(
                                    Integer.parseInt(
                                            control.getOrDefault(
                                                    "Latest checkpoint's TimeLineID", "")),
                                    Lsn.parse(
                                            control.getOrDefault("Latest checkpoint location", "")),
                                    recovery))
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // pg_control is damaged.
        }
    }
}
