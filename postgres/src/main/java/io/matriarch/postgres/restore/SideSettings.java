package io.matriarch.postgres.restore;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.guc.PostgresParameters;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.model.Role;
import io.matriarch.postgres.conf.ConfigLine;
import io.matriarch.postgres.conf.SlotMinimums;
import io.matriarch.postgres.conf.StandbyMinimums;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.DynamicCache;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.server.ServerFiles;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The configuration of a {@link SideServer}. It takes only what recovery needs from the cluster's
 * settings.
 */
final class SideSettings {
    private static final Pattern INHERITED =
            Pattern.compile(
                    "shared_preload_libraries|dynamic_library_path|extension_control_path|password_encryption|dynamic_shared_memory_type|max_active_replication_origins|.+\\..+"
                            + "|max_(connections|prepared_transactions|locks_per_transaction|worker_processes|wal_senders|replication_slots)");

    /**
     * A promotion with other values would break pg_rewind, logical decoding or commit timestamps.
     */
    private static final List<String> AS_IN_CONTROL_FILE =
            List.of("wal_level", "wal_log_hints", "track_commit_timestamp");

    private SideSettings() {}

    static Map<String, String> of(
            Instance instance, Path data, Path work, Map<String, String> control)
            throws IOException {
        Map<String, String> values = new TreeMap<>();
        int major = new DataDirectory(data).major();
        preloaded(baseFile(instance.configured(), data), values);
        values.putAll(
                PostgresParameters.forVersion(
                        instance.setup().effective().apply(DynamicCache.read(data)),
                        major,
                        instance.setup().scope(),
                        Role.REPLICA));
        preloaded(data.resolve(SideServer.SAVED_AUTO_CONF), values);
        // The operator can replace a library that is no longer installed.
        Optional.ofNullable(instance.configured().parameters().get("shared_preload_libraries"))
                .ifPresent(list -> values.put("shared_preload_libraries", list));
        values.keySet().removeIf(name -> !INHERITED.matcher(name).matches());
        values.putAll(StandbyMinimums.larger(values, control));
        AS_IN_CONTROL_FILE.forEach(name -> values.put(name, control.get(name + " setting")));
        values.putAll(SlotMinimums.larger(values, data));
        values.put("listen_addresses", "");
        values.put("port", SideServer.PORT);
        values.put("unix_socket_directories", Sql.identifier(work.toString()));
        values.put(
                "hba_file",
                Files.writeString(work.resolve("pg_hba.conf"), "local all all trust\n").toString());
        values.put("ident_file", Files.writeString(work.resolve("pg_ident.conf"), "").toString());
        values.put("cluster_name", "restore");
        // There is no archive_command. The member's own server archives the new timeline later.
        values.put("archive_mode", "on");
        values.put(
                PostgresFeature.WAL_KEEP_SIZE.isIn(major) ? "wal_keep_size" : "wal_keep_segments",
                PostgresFeature.WAL_KEEP_SIZE.isIn(major) ? "256MB" : "16");
        values.put("max_logical_replication_workers", "0");
        values.put("autovacuum", "off");
        // Until a page is written, recovery can still be repeated to a slightly earlier target.
        values.put("bgwriter_lru_maxpages", "0");
        values.put("wal_retrieve_retry_interval", "500ms");
        values.put("max_standby_archive_delay", "0");
        values.put("lc_messages", "C");
        return values;
    }

    /** Replay has met a change of the primary's settings, such as a higher max_connections. */
    static boolean areOutdated(Map<String, String> values, Map<String, String> control) {
        return !StandbyMinimums.larger(values, control).isEmpty()
                || AS_IN_CONTROL_FILE.stream()
                        .anyMatch(name -> !values.get(name).equals(control.get(name + " setting")));
    }

    /** With a config_dir, a backup has only a copy of the file. */
    private static Path baseFile(PostgresConfig config, Path data) {
        String name = config.configBaseName() + ".base.conf";
        return config.customConf()
                .map(Path.of(config.configDir())::resolve)
                .orElse(data.resolve(Files.exists(data.resolve(name)) ? name : name + ".backup"));
    }

    private static void preloaded(Path file, Map<String, String> values) throws IOException {
        ConfigLine.read(ServerFiles.read(file).orElse(""), "shared_preload_libraries")
                .ifPresent(list -> values.put("shared_preload_libraries", list));
    }
}
