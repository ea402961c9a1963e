package io.matriarch.postgres.upgrade;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.codec.UpgradeCodec;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What the new cluster takes from the old one. It is read while the old server still runs.
 *
 * @param superuser the role that initdb has created
 * @param initdbOptions encoding, locale, checksums and WAL segment size
 * @param limits {@code name=value} of the parameters that pg_control records, and of the slot limit
 * @param libraries lines of a configuration file that load the extensions' libraries
 * @param physicalSlots the names of the physical replication slots
 * @param archives whether archive_mode is on
 */
record ServerProfile(
        String superuser,
        List<String> initdbOptions,
        List<String> limits,
        List<String> libraries,
        List<String> physicalSlots,
        boolean archives) {

    /** From this version on, initdb enables checksums by default. */
    private static final int CHECKSUMS_BY_DEFAULT = 18;

    private static final String LIMITS =
            """
            SELECT name || '=' || setting FROM pg_catalog.pg_settings WHERE name IN (
                'max_connections', 'max_wal_senders', 'wal_level',
                'max_prepared_transactions', 'max_locks_per_transaction', 'wal_log_hints',
                'track_commit_timestamp', 'max_replication_slots')
            """;

    private static final String TEMPLATE =
            """
            SELECT pg_catalog.unnest(ARRAY[
                '--encoding=' || pg_catalog.pg_encoding_to_char(encoding),
                '--lc-collate=' || datcollate, '--lc-ctype=' || datctype,
                '--wal-segsize=' || pg_catalog.pg_size_bytes(
                    pg_catalog.current_setting('wal_segment_size')) / 1048576])
            FROM pg_catalog.pg_database WHERE datname = 'template0'
            """;

    /**
     * @param to the new major version
     */
    static ServerProfile of(Connection server, int to) throws SQLException {
        List<String> options = new ArrayList<>(column(server, TEMPLATE));
        if (setting(server, "data_checksums").equals("on")) {
            options.add("--data-checksums");
        } else if (to >= CHECKSUMS_BY_DEFAULT) {
            options.add("--no-data-checksums");
        }
        if (setting(server, "data_directory_mode").equals("0750")) {
            options.add("--allow-group-access");
        }
        List<String> libraries = new ArrayList<>();
        for (String name : List.of("shared_preload_libraries", "dynamic_library_path")) {
            libraries.add(
                    name
                            + " = '"
                            + setting(server, name).replace("\\", "\\\\").replace("'", "''")
                            + "'");
        }
        return new ServerProfile(
                column(server, "SELECT rolname FROM pg_catalog.pg_roles WHERE oid = 10").get(0),
                options,
                column(server, LIMITS),
                libraries,
                column(
                        server,
                        "SELECT slot_name FROM pg_catalog.pg_replication_slots WHERE slot_type = 'physical' AND NOT temporary"),
                !setting(server, "archive_mode").equals("off"));
    }

    ServerProfile withoutLibraries() {
        return new ServerProfile(
                superuser, initdbOptions, limits, List.of(), physicalSlots, archives);
    }

    String toJson() {
        return Json.spaced(
                Map.of(
                        "superuser",
                        superuser,
                        "initdb",
                        initdbOptions,
                        "limits",
                        limits,
                        "libraries",
                        libraries,
                        "slots",
                        physicalSlots,
                        "archives",
                        archives));
    }

    static ServerProfile read(Path file) throws IOException {
        Map<String, Object> json = Json.object(Files.readString(file));
        return new ServerProfile(
                UpgradeCodec.text(json, "superuser"),
                UpgradeCodec.texts(json, "initdb"),
                UpgradeCodec.texts(json, "limits"),
                UpgradeCodec.texts(json, "libraries"),
                UpgradeCodec.texts(json, "slots"),
                Boolean.TRUE.equals(json.get("archives")));
    }

    static String setting(Connection server, String name) throws SQLException {
        return column(server, "SELECT pg_catalog.current_setting(" + Sql.literal(name) + ")")
                .get(0);
    }

    /** The first column of all rows. */
    static List<String> column(Connection server, String query) throws SQLException {
        try (Statement statement = server.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }
}
