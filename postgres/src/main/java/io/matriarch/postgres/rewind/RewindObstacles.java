package io.matriarch.postgres.rewind;

import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds what would make pg_rewind fail with this running server as its source or its target. What
 * {@link UserFiles} works around is no obstacle. The directories of the databases are not read.
 */
public final class RewindObstacles {

    private static final int MAX_FILES = 10_000;
    private static final int MAX_QUERIES = 200;
    private static final int MAX_REPORTED = 5;

    /** PostgreSQL's own entries in base, pg_wal and the directory of a tablespace. */
    private static final Pattern OF_POSTGRES =
            Pattern.compile("\\d+|\\p{XDigit}{8}.*|PG_.*|pgsql_tmp.*|archive_status|summaries");

    private static final String SETTINGS =
            """
            SELECT 'full_page_writes must be enabled in the source server (set it to on)'
            WHERE NOT current_setting('full_page_writes')::bool
            UNION ALL
            SELECT 'target server needs to use either data checksums or "wal_log_hints = on"'
              || ' (set wal_log_hints, and restart)'
            WHERE NOT (current_setting('wal_log_hints')::bool OR current_setting('data_checksums') = 'on')
            UNION ALL
            SELECT format('the rewind role may have no connections (run: ALTER ROLE %I CONNECTION LIMIT -1)', rolname)
            FROM pg_roles WHERE rolconnlimit = 0 AND NOT rolsuper AND NOT pg_is_in_recovery() AND rolname =
            """;

    private final Connection server;
    private final Path data;
    private final Path log;
    private int queries;

    private RewindObstacles(Connection server, Path data) throws SQLException {
        this.server = server;
        this.data = data;
        String directory = "SELECT " + Sql.sendable("current_setting('log_directory')");
        this.log = data.resolve(Sql.column(server, directory).get(0)).normalize();
    }

    /** The first few obstacles, each with its remedy in parentheses. */
    public static List<String> find(Installation installation) throws IOException, SQLException {
        try (Connection server = Sql.regularMonitor(installation.login())) {
            String role = installation.config().rewind().username().orElse("");
            List<String> found = new ArrayList<>(Sql.column(server, SETTINGS + Sql.literal(role)));
            found.addAll(
                    new RewindObstacles(server, installation.directory().realPath()).inFiles());
            return found;
        }
    }

    private List<String> inFiles() throws IOException, SQLException {
        List<UserFile> files = UserFile.walk(data, roots(), MAX_FILES);
        List<String> found = new ArrayList<>();
        UserFile.protectedDirectory(data, files.stream().filter(it -> !isLog(it.path())).toList())
                .ifPresent(found::add);
        for (int i = 0; i < files.size() && found.size() < MAX_REPORTED; i++) {
            obstacle(files.get(i)).ifPresent(found::add);
        }
        return found;
    }

    private boolean isLog(Path path) {
        return path.startsWith(log) && !data.startsWith(log);
    }

    /** Includes the directories that are often mount points, and so have a lost+found. */
    private List<Path> roots() throws IOException {
        List<Path> volumes = new ArrayList<>(List.of(data.resolve("base"), data.resolve("pg_wal")));
        volumes.addAll(new DataDirectory(data.resolve("pg_tblspc")).entries());
        if (log.startsWith(data) && Files.isSymbolicLink(log)) {
            volumes.add(log);
        }
        List<Path> roots = new ArrayList<>(UserFile.roots(data));
        for (Path volume : volumes.stream().filter(Files::isDirectory).toList()) {
            try (Stream<Path> entries = Files.list(volume)) {
                entries.filter(it -> !OF_POSTGRES.matcher(it.getFileName().toString()).matches())
                        .limit(MAX_FILES)
                        .forEach(roots::add);
            }
        }
        return roots;
    }

    private Optional<String> obstacle(UserFile file) throws IOException, SQLException {
        Path path = file.path();
        Path name = data.relativize(path);
        if (file.attributes().isOther() && SourceFiles.readsEmptyFiles(server)) {
            return Optional.of(
                    "\"%s\" is not a regular file (move it away; for PostgreSQL's socket, change unix_socket_directories)"
                            .formatted(name));
        }
        boolean link = file.attributes().isSymbolicLink();
        if (!link && file.own() && Files.isReadable(path)) {
            return Optional.empty();
        }
        boolean directory = Files.isDirectory(path);
        if (link && directory && !isLog(path)) {
            return Optional.of(
                    "\"%s\" is a symbolic link to a directory (remove the link, and use the full path)"
                            .formatted(name));
        }
        // A link can lead through a directory that PostgreSQL may not enter.
        boolean hidden = !Files.exists(path) && !Files.notExists(path);
        if (!(directory || hidden || Files.isRegularFile(path)) || ++queries > MAX_QUERIES) {
            return Optional.empty();
        }
        Optional<String> error = SourceFiles.error(server, name, directory);
        if (error.isEmpty()) {
            return error;
        }
        String remedy =
                hidden || file.own() && !link ? "make it readable" : UserFile.chown(data, path);
        return Optional.of("%s (%s)".formatted(error.get(), remedy));
    }
}
