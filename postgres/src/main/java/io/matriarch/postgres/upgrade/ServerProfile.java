package io.matriarch.postgres.upgrade;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.codec.UpgradeCodec;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.model.Settings;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.slots.MissingSlots;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * What the new cluster takes from the old one. It is read while the old server still runs.
 *
 * @param superuser the role that initdb has created
 * @param initdbOptions encoding, locale, checksums and WAL segment size
 * @param limits {@code name=value} of the old server's numeric limits and modes on its command line
 * @param physicalSlots the names of the physical replication slots
 * @param copiedSlots the logical slots that the daemons copy to the standbys
 * @param archives whether archive_mode is on
 */
record ServerProfile(
        String superuser,
        List<String> initdbOptions,
        List<String> limits,
        ServerSettings oldSettings,
        ServerSettings newSettings,
        List<String> physicalSlots,
        List<String> copiedSlots,
        boolean archives) {

    private static final String LIMITS =
            """
            SELECT name || '=' || setting FROM pg_catalog.pg_settings
            WHERE source = 'command line' AND vartype <> 'string' AND name <> 'port'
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
     * @param binDir its binaries
     */
    static ServerProfile of(
            Connection server,
            Supplier<Installation> installation,
            Settings settings,
            int to,
            Path binDir)
            throws IOException, SQLException {
        List<String> options = new ArrayList<>(Sql.column(server, TEMPLATE));
        if (setting(server, "data_checksums").equals("on")) {
            options.add("--data-checksums");
        } else if (PostgresFeature.CHECKSUMS_BY_DEFAULT.isIn(to)) {
            options.add("--no-data-checksums");
        }
        if (setting(server, "data_directory_mode").equals("0750")) {
            options.add("--allow-group-access");
        }
        List<String> logical =
                installation.get().config().useSlots()
                        ? MissingSlots.copied(server, settings)
                        : List.of();
        return new ServerProfile(
                Sql.column(server, "SELECT rolname FROM pg_catalog.pg_roles WHERE oid = 10").get(0),
                options,
                Sql.column(server, LIMITS),
                ServerSettings.of(
                        server,
                        installation,
                        installation.get().directory().major(),
                        installation.get().tool("postgres")),
                ServerSettings.of(server, installation, to, binDir.resolve("postgres").toString()),
                Sql.column(
                        server,
                        "SELECT slot_name FROM pg_catalog.pg_replication_slots WHERE slot_type = 'physical' AND NOT temporary"),
                logical,
                !setting(server, "archive_mode").equals("off"));
    }

    ServerProfile withoutConfiguration() {
        return new ServerProfile(
                superuser,
                initdbOptions,
                limits,
                oldSettings,
                new ServerSettings(limits),
                physicalSlots,
                copiedSlots,
                archives);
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
                        "old_settings",
                        oldSettings.lines(),
                        "new_settings",
                        newSettings.lines(),
                        "copied_slots",
                        copiedSlots,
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
                settings(json, "old_settings"),
                settings(json, "new_settings"),
                UpgradeCodec.texts(json, "slots"),
                UpgradeCodec.optionalTexts(json, "copied_slots"),
                Boolean.TRUE.equals(json.get("archives")));
    }

    /** An earlier release has stored only the libraries and the limits. */
    private static ServerSettings settings(Map<String, Object> json, String key) {
        List<String> keys = json.containsKey(key) ? List.of(key) : List.of("libraries", "limits");
        return new ServerSettings(
                keys.stream().flatMap(it -> UpgradeCodec.texts(json, it).stream()).toList());
    }

    static String setting(Connection server, String name) throws SQLException {
        return Sql.column(server, "SELECT pg_catalog.current_setting(" + Sql.literal(name) + ")")
                .get(0);
    }
}
