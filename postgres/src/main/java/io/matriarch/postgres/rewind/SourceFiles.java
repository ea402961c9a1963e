package io.matriarch.postgres.rewind;

import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens files on a running server as pg_rewind does. pg_rewind finds an unreadable file only after
 * it has truncated files of its target, including WAL that a second attempt would need.
 */
final class SourceFiles {

    private static final Logger LOG = LoggerFactory.getLogger(SourceFiles.class);

    /**
     * The names of files that pg_rewind does not read, and of directories whose files it does not
     * read.
     */
    static final String SKIPPED =
            "pgsql_tmp.*|pg_(dynshmem|notify|replslot|serial|snapshots|stat_tmp|subtrans)|pg_internal[.]init.*|backup_(label|manifest)|tablespace_map|postmaster[.](pid|opts)|(postgresql[.]auto[.]conf|current_logfiles)[.]tmp|[.]DS_Store";

    /** No permission, and an errno without a code of its own, as for a socket. */
    private static final Set<String> CANNOT_OPEN = Set.of("42501", "XX000");

    /**
     * Of the empty files, only sockets are opened. SQL cannot recognize a FIFO, which would block.
     */
    private static final String OPEN_ALL =
            """
            WITH RECURSIVE files (path, size, isdir) AS (
                SELECT '.', 0::bigint, true
              UNION ALL
                SELECT path || '/' || name, child.size, child.isdir
                FROM files, pg_ls_dir(CASE WHEN files.isdir THEN path END, true, false) name,
                  pg_stat_file(path || '/' || name, true) child
                WHERE name !~ '^(base|pg_tblspc|%s)$')
            SELECT count(pg_read_binary_file(path, 0, 0, true)) FROM files
            WHERE NOT isdir AND (size > 0 OR %s AND path ~ '/[.]s[.]PGSQL[.]')
            """;

    private SourceFiles() {}

    /** PostgreSQL's error for the first file that it cannot open. Relation files are not tried. */
    static Optional<String> firstError(Connection server) throws SQLException {
        return error(server, OPEN_ALL.formatted(SKIPPED, readsEmptyFiles(server)));
    }

    /**
     * PostgreSQL's error for one regular file or directory, given relative to the data directory.
     */
    static Optional<String> error(Connection server, Path path, boolean directory) {
        String query =
                directory
                        ? "SELECT count(*) FROM pg_ls_dir(%s, true, false)"
                        : "SELECT pg_read_binary_file(%s, 0, 0, true)";
        return error(server, query.formatted(Sql.literal(path.toString())));
    }

    static boolean readsEmptyFiles(Connection server) throws SQLException {
        return PostgresFeature.REWIND_READS_EMPTY_FILES.isIn(
                server.getMetaData().getDatabaseMajorVersion());
    }

    /** Another error, such as a timeout, does not show that pg_rewind would fail. */
    private static Optional<String> error(Connection server, String query) {
        try {
            Sql.column(server, query);
        } catch (SQLException e) {
            if (CANNOT_OPEN.contains(String.valueOf(e.getSQLState()))) {
                return Optional.of(SqlErrors.text(e));
            }
            LOG.debug("could not check the files that pg_rewind reads: {}", SqlErrors.text(e));
        }
        return Optional.empty();
    }
}
