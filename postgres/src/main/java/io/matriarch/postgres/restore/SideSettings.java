package io.matriarch.postgres.restore;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.guc.PostgresParameters;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.restore.DataSet;
import io.matriarch.postgres.conf.ConfigPaths;
import io.matriarch.postgres.conf.ConfigReader;
import io.matriarch.postgres.conf.SlotMinimums;
import io.matriarch.postgres.conf.StandbyMinimums;
import io.matriarch.postgres.procedure.PrivateServer;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.DynamicCache;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.ProgramRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The configuration of a {@link SideServer}. It has all of the cluster's settings that do no harm,
 * because some of them, such as lc_monetary, change the output of pg_dump.
 */
final class SideSettings {
    /** The further ones would read live files, or disturb the recovery. */
    private static final Pattern HARMFUL =
            Pattern.compile(
                    String.join(
                            "|",
                            PrivateServer.NOT_INHERITED,
                            "ssl.*|oauth_.*|include.*|debug_.*|promote_trigger_file|hot_standby.*",
                            "sync_replication_slots|(min|max)_wal_size|wal_keep_.*|fsync"));

    /** The WAL may need an extension that the cluster has removed since the backup. */
    private static final Pattern OF_EXTENSIONS =
            Pattern.compile("shared_preload_libraries|.+\\..+");

    /** The daemon passes these on the command line. */
    private static final Pattern LIMITS =
            Pattern.compile(
                    "max_(connections|prepared_transactions|locks_per_transaction|worker_processes|wal_senders|replication_slots)");

    /**
     * A promotion with other values would break pg_rewind, logical decoding or commit timestamps.
     */
    private static final List<String> AS_IN_CONTROL_FILE =
            List.of("wal_level", "wal_log_hints", "track_commit_timestamp");

    private SideSettings() {}

    static Map<String, String> of(
            Installation installation, boolean vacant, Path data, Map<String, String> control)
            throws IOException {
        int major = new DataDirectory(data).major();
        Map<String, String> values =
                ofCluster(installation, vacant, data, control.get(ProgramRunner.SYSTEM_ID));
        values.keySet().removeIf(HARMFUL.asMatchPredicate());
        Map<String, String> limits =
                new TreeMap<>(
                        PostgresParameters.forVersion(
                                installation.effective().postgresqlWith(DynamicCache.read(data)),
                                major,
                                installation.setup().scope(),
                                Role.REPLICA));
        limits.keySet().removeIf(LIMITS.asMatchPredicate().negate());
        limits.forEach(values::putIfAbsent);
        values.putAll(StandbyMinimums.larger(values, control));
        AS_IN_CONTROL_FILE.forEach(name -> values.put(name, control.get(name + " setting")));
        values.putAll(SlotMinimums.larger(values, data));
        values.put("cluster_name", "restore");
        // There is no archive_command. The member's own server archives the new timeline later.
        values.put("archive_mode", "on");
        values.put(
                PostgresFeature.WAL_KEEP_SIZE.isIn(major) ? "wal_keep_size" : "wal_keep_segments",
                PostgresFeature.WAL_KEEP_SIZE.isIn(major) ? "256MB" : "16");
        if (PostgresFeature.RECOVERY_PREFETCH.isIn(major)) {
            values.put("recovery_prefetch", "off");
        }
        values.put("max_logical_replication_workers", "0");
        values.put("autovacuum", "off");
        values.put("cron.launch_active_jobs", "off");
        values.put("cron.max_running_jobs", "0"); // pg_cron 1.4 lacks the setting above.
        // A server that restarts from a later restartpoint may accept no connections.
        values.put("checkpoint_timeout", "1d");
        values.put("checkpoint_completion_target", "0");
        // Until a page is written, recovery can still be repeated to a slightly earlier target.
        values.put("bgwriter_lru_maxpages", "0");
        values.put("wal_retrieve_retry_interval", "500ms");
        values.put("max_standby_archive_delay", "0");
        // The cutover sets passwords, and the statistics go into service with the data.
        values.put("pg_stat_statements.track_utility", "off");
        values.put("pgaudit.log", "none");
        values.put("lc_messages", "C");
        return values;
    }

    /** Replay has met a change of the primary's settings, such as a higher max_connections. */
    static boolean areOutdated(Map<String, String> values, Map<String, String> control) {
        return !StandbyMinimums.larger(values, control).isEmpty()
                || AS_IN_CONTROL_FILE.stream()
                        .anyMatch(name -> !values.get(name).equals(control.get(name + " setting")));
    }

    /** A dump is loaded into the running cluster, so its settings count, if there is one. */
    private static Map<String, String> ofCluster(
            Installation installation, boolean vacant, Path data, String systemId)
            throws IOException {
        PostgresConfig config = installation.configured();
        Map<String, String> values = storedIn(data, config);
        // A cutover that is repeated after a crash finds the cluster's data beside the restored
        // one.
        Path previous = data.resolveSibling(DataSet.PREVIOUS.text());
        if (!vacant && ControlFile.beginsWith(installation.dataPath(), systemId)) {
            values.keySet().removeIf(OF_EXTENSIONS.asMatchPredicate().negate());
            values.putAll(ConfigReader.read(new ConfigPaths(installation).main()));
            values.putAll(ConfigReader.read(installation.dataPath().resolve(SideServer.AUTO_CONF)));
        } else if (Files.exists(previous.resolve("global/pg_control"))
                && ControlFile.beginsWith(previous, systemId)) {
            values.keySet().removeIf(OF_EXTENSIONS.asMatchPredicate().negate());
            values.putAll(storedIn(previous, config));
        } else {
            // The operator can replace a library or a locale that is no longer installed.
            config.parameters()
                    .forEach(
                            (parameter, value) -> {
                                if (!LIMITS.matcher(parameter).matches()) {
                                    values.replace(parameter.toLowerCase(Locale.ROOT), value);
                                }
                            });
        }
        return values;
    }

    private static Map<String, String> storedIn(Path data, PostgresConfig config)
            throws IOException {
        String name = config.configBaseName();
        Path base =
                config.customConf()
                        .map(Path.of(config.configDir())::resolve)
                        .orElse(inBackup(data, name + ".base.conf"));
        Map<String, String> values = new TreeMap<>();
        for (Path file :
                List.of(
                        base,
                        inBackup(data, name + ".conf"),
                        data.resolve(SideServer.AUTO_CONF),
                        data.resolve(SideServer.SAVED_AUTO_CONF))) {
            values.putAll(ConfigReader.read(file));
        }
        return values;
    }

    /** With a config_dir, a backup has only a copy of each file. */
    private static Path inBackup(Path data, String name) {
        return data.resolve(Files.exists(data.resolve(name)) ? name : name + ".backup");
    }
}
