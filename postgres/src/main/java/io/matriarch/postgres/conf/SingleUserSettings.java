package io.matriarch.postgres.conf;

import io.matriarch.postgres.server.Installation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The parameters that the data needs in single-user mode. The server may have had them on its
 * command line, so that its configuration file lacks them. It would then refuse to start with its
 * slots or prepared transactions, or delete its commit timestamps.
 */
public final class SingleUserSettings {
    private static final String SLOTS = "max_replication_slots";

    /** Each parameter, and its label in the output of pg_controldata. */
    private static final Map<String, String> RECORDED =
            Map.of(
                    "wal_level", "wal_level setting",
                    "wal_log_hints", "wal_log_hints setting",
                    "track_commit_timestamp", "track_commit_timestamp setting",
                    "max_prepared_transactions", "max_prepared_xacts setting");

    /** The data needs none of these values, and the file may require a higher one. */
    private static final Set<String> LOWEST = Set.of("minimal", "off", "0");

    private SingleUserSettings() {}

    /**
     * The values that must override the file.
     *
     * @param file the configuration that the server is started with
     */
    public static Map<String, String> of(Installation installation, Path file) throws IOException {
        Path data = installation.dataPath();
        Map<String, String> control = installation.control();
        Map<String, String> values = new TreeMap<>();
        RECORDED.forEach(
                (name, label) -> {
                    if (control.containsKey(label) && !LOWEST.contains(control.get(label))) {
                        values.put(name, control.get(label));
                    }
                });
        Map<String, String> last = new TreeMap<>(Map.of(SLOTS, "10"));
        last.putAll(ConfigReader.read(file));
        last.putAll(ConfigReader.read(data.resolve("postgresql.auto.conf")));
        last.putAll(LastStart.of(data).options());
        values.put(SLOTS, last.get(SLOTS));
        values.putAll(SlotMinimums.larger(values, data));
        return values;
    }
}
