package io.matriarch.postgres.archive;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.replication.WalSegments;
import io.matriarch.postgres.os.NativeText;
import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/**
 * The settings and statistics of a running server's archiver.
 *
 * @param command blank if the server has none, or uses an {@code archive_library}
 * @param altered ALTER SYSTEM has set the command or the library
 * @param refused the file that the archiver could not archive, until its next success
 * @param timeline zero on a standby
 * @param position how far the server has written or replayed
 */
record ArchiverState(
        String mode,
        String command,
        boolean altered,
        Optional<String> refused,
        long archivedFiles,
        long segmentSize,
        long maxWalSize,
        long slotLimit,
        int timeline,
        Lsn position) {

    private static final String QUERY =
            """
            SELECT pg_catalog.current_setting('archive_mode'), %s,
                   CASE WHEN pg_catalog.current_setting('archive_mode') <> 'off' THEN EXISTS (
                       SELECT FROM pg_catalog.pg_settings
                        WHERE name IN ('archive_command', 'archive_library')
                          AND sourcefile LIKE '%%/postgresql.auto.conf') END,
                   CASE WHEN last_failed_time > COALESCE(last_archived_time, '-infinity')
                        THEN last_failed_wal END,
                   archived_count,
                   pg_catalog.pg_size_bytes(pg_catalog.current_setting('wal_segment_size')),
                   pg_catalog.pg_size_bytes(pg_catalog.current_setting('max_wal_size')),
                   pg_catalog.pg_size_bytes(COALESCE(pg_catalog.current_setting('max_slot_wal_keep_size', true), '-1')),
                   CASE WHEN NOT pg_catalog.pg_is_in_recovery()
                        THEN pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn()) END,
                   CASE WHEN pg_catalog.pg_is_in_recovery() THEN pg_catalog.pg_last_wal_replay_lsn()
                        ELSE pg_catalog.pg_current_wal_lsn() END::text
              FROM pg_catalog.pg_stat_archiver
            """
                    .formatted(
                            Sql.bytesOf(
                                    """
                                    CASE WHEN pg_catalog.current_setting('archive_mode') = 'off'
                                           OR pg_catalog.current_setting('archive_library', true) <> '' THEN ''
                                         ELSE pg_catalog.current_setting('archive_command') END\
                                    """));

    static ArchiverState query(Connection sql) throws SQLException {
        try (PreparedStatement statement = sql.prepareStatement(QUERY);
                ResultSet row = statement.executeQuery()) {
            row.next();
            return new ArchiverState(
                    row.getString(1),
                    new String(row.getBytes(2), NativeText.CHARSET),
                    row.getBoolean(3),
                    Optional.ofNullable(row.getString(4)),
                    row.getLong(5),
                    row.getLong(6),
                    row.getLong(7),
                    row.getLong(8),
                    row.getString(9) == null ? 0 : WalSegments.timelineOf(row.getString(9)),
                    Lsn.parse(row.getString(10)));
        }
    }

    boolean archives() {
        return !mode.equals("off");
    }

    boolean primary() {
        return timeline > 0;
    }
}
