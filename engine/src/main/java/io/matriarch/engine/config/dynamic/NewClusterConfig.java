package io.matriarch.engine.config.dynamic;

import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.model.Settings.SynchronousMode;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The first dynamic configuration of a new cluster. Its safe values are written to the DCS, and are
 * not defaults of the settings. So Patroni members use them too, and a cluster that already has
 * data keeps its replication mode.
 */
public final class NewClusterConfig {
    private static final String MODE = "synchronous_mode";
    private static final String CHECK_TIMELINE = "check_timeline";

    private NewClusterConfig() {}

    /** {@code bootstrap.dcs} with those values; empty if this member may not bootstrap. */
    public static Optional<Map<String, Object>> of(LocalConfig local) {
        return local.bootstrap().map(it -> withSafeValues(it.dcs(), local.postgresqlSection()));
    }

    private static Map<String, Object> withSafeValues(
            Map<String, Object> dcs, Map<String, Object> localPostgresql) {
        Map<String, Object> first = new LinkedHashMap<>(dcs);
        if (!namesStandbys(localPostgresql) && !namesStandbys(dcs.get("postgresql"))) {
            first.putIfAbsent(MODE, true);
        }
        if (!isSynchronous(first.get(MODE))) {
            first.putIfAbsent(CHECK_TIMELINE, true);
        }
        return first;
    }

    /** Reads the value alone, because {@code standby_cluster} suspends the mode. */
    private static boolean isSynchronous(Object mode) {
        return mode != null
                && DynamicConfig.settings(Map.of(MODE, mode)).settings().synchronousMode()
                        != SynchronousMode.OFF;
    }

    /** Whether this {@code postgresql} section sets a primary's synchronous_standby_names. */
    private static boolean namesStandbys(Object section) {
        return section instanceof Map<?, ?> postgresql
                && Stream.of("parameters", "parameters_primary")
                        .map(postgresql::get)
                        .anyMatch(NewClusterConfig::hasStandbyNames);
    }

    private static boolean hasStandbyNames(Object section) {
        return section instanceof Map<?, ?> parameters
                && parameters.entrySet().stream()
                        .filter(
                                it ->
                                        "synchronous_standby_names"
                                                .equalsIgnoreCase(String.valueOf(it.getKey())))
                        .anyMatch(
                                it ->
                                        it.getValue() != null
                                                && !Words.text(it.getValue()).isBlank());
    }
}
