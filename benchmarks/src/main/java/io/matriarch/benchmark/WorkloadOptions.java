package io.matriarch.benchmark;

import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.lab.LabException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import picocli.CommandLine.Option;

/** Selects the state of the database at each fault, and the settings of its cluster. */
final class WorkloadOptions {
    static final long MEGABYTE = 1 << 20;

    private static final int MIN_MAX_WAL_SIZE_MB = 16 * 1024;
    private static final int SPARE_CONNECTIONS = 50;

    @Option(
            names = "--history",
            paramLabel = "MB",
            arity = "0..1",
            fallbackValue = "1536",
            description =
                    "Before each fault, write this much WAL after a checkpoint"
                            + " (${FALLBACK-VALUE} if MB is omitted).")
    private int historyMegabytes;

    @Option(
            names = "--unreplayed",
            description =
                    "Pause WAL replay on all standbys while the history is written, and resume it"
                            + " at the fault.")
    private boolean unreplayed;

    @Option(
            names = "--sessions",
            paramLabel = "N",
            description = "Open N idle sessions on the primary before each fault.")
    private int sessions;

    @Option(names = "--tables", paramLabel = "N", description = "Create N empty tables.")
    private int tables;

    @Option(
            names = "--set",
            paramLabel = "NAME=VALUE",
            description =
                    "Bootstrap every cluster with this dynamic setting, such as"
                            + " postgresql.parameters.wal_compression=on. Can be repeated.")
    private Map<String, String> overrides = new LinkedHashMap<>();

    @Option(
            names = "--baseline-set",
            paramLabel = "NAME=VALUE",
            description =
                    "Like --set, but only for the baseline. Without --baseline, that is this"
                            + " build, so one run shows what a setting costs.")
    private Map<String, String> ofBaseline = new LinkedHashMap<>();

    void check() throws LabException {
        if (historyMegabytes < 0 || sessions < 0 || tables < 0) {
            throw new LabException("--history, --sessions and --tables cannot be negative");
        }
        if (unreplayed && !hasHistory()) {
            throw new LabException("--unreplayed requires --history");
        }
        try {
            baselineSettings();
        } catch (YAMLException e) {
            throw new LabException(
                    "a value of --set or --baseline-set is not valid YAML: " + e.getMessage(), e);
        }
    }

    boolean hasHistory() {
        return historyMegabytes > 0;
    }

    long historyBytes() {
        return historyMegabytes * MEGABYTE;
    }

    boolean unreplayed() {
        return unreplayed;
    }

    int sessions() {
        return sessions;
    }

    int tables() {
        return tables;
    }

    /** Whether commits wait for a standby with these settings, in a cluster with this default. */
    static boolean isSynchronous(Map<String, Object> settings, boolean byDefault) {
        return !Boolean.FALSE.equals(settings.getOrDefault("synchronous_mode", byDefault));
    }

    /** The patch for {@code bootstrap.dcs}. */
    Map<String, Object> settings() {
        Map<String, Object> parameters = new LinkedHashMap<>();
        if (hasHistory()) {
            // PostgreSQL starts a checkpoint at about half of max_wal_size.
            long maxWalSize = Math.max(MIN_MAX_WAL_SIZE_MB, 3L * historyMegabytes);
            parameters.put("max_wal_size", maxWalSize + "MB");
            parameters.put("shared_buffers", "1GB");
            parameters.put("checkpoint_timeout", "15min");
            parameters.put("autovacuum", "off");
        }
        if (sessions > 0) {
            parameters.put("max_connections", sessions + SPARE_CONNECTIONS);
        }
        return patched(Map.of("postgresql", Map.of("parameters", parameters)), overrides);
    }

    boolean changesBaseline() {
        return !ofBaseline.isEmpty();
    }

    /** The same for the baseline. */
    Map<String, Object> baselineSettings() {
        return patched(settings(), ofBaseline);
    }

    private static Map<String, Object> patched(
            Map<String, Object> original, Map<String, String> changes) {
        Map<String, Object> settings = original;
        for (Map.Entry<String, String> override : changes.entrySet()) {
            settings =
                    DynamicConfig.patch(settings, nested(override.getKey(), override.getValue()));
        }
        return settings;
    }

    /** A dot separates sections, except inside the name of a PostgreSQL parameter. */
    private static Map<String, Object> nested(String name, String yaml) {
        String[] path = name.split("\\.", name.startsWith("postgresql.parameters.") ? 3 : -1);
        Map<String, Object> section = new LinkedHashMap<>();
        section.put(path[path.length - 1], new Yaml().load(yaml));
        for (int i = path.length - 2; i >= 0; i--) {
            section = Map.of(path[i], section);
        }
        return section;
    }

    /** One line for the report. */
    String description() {
        List<String> parts = new ArrayList<>();
        parts.add(hasHistory() ? historyMegabytes + " MB of WAL since a checkpoint" : "no history");
        if (unreplayed) {
            parts.add("not replayed by the standbys");
        }
        if (sessions > 0) {
            parts.add(sessions + " idle sessions");
        }
        if (tables > 0) {
            parts.add(tables + " tables");
        }
        overrides.forEach((name, value) -> parts.add(name + "=" + value));
        ofBaseline.forEach((name, value) -> parts.add("baseline with " + name + "=" + value));
        return String.join(", ", parts);
    }
}
