package io.matriarch.cli.generate;

import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.rest.ClusterSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which members suit {@code synchronous_mode_strict}. Only {@code generate cluster} chooses the
 * mode. Later commands keep what {@code cluster.yml} says, and tell when the members no longer fit
 * it. Pure.
 */
public final class StrictMode {
    public static final String KEY = "synchronous_mode_strict";

    /** How to end strict mode, for messages. */
    public static final String TURN_OFF = edit(false);

    /** A primary, and two standbys, so that one of them can restart. */
    private static final int SUITABLE_MEMBERS = 3;

    private StrictMode() {}

    /** Whether commits wait if there is no standby, with this dynamic configuration. */
    public static boolean isOn(Map<String, Object> dynamic) {
        return isSynchronous(dynamic) && ClusterSettings.of(dynamic).synchronous().strict();
    }

    public static boolean isSynchronous(Map<String, Object> dynamic) {
        return ClusterSettings.of(dynamic).synchronousMode() != Settings.SynchronousMode.OFF;
    }

    /** The replication mode of this dynamic configuration, for the operator. */
    public static String describe(Map<String, Object> dynamic) {
        if (!isSynchronous(dynamic)) {
            return "asynchronous; a failover can lose the latest commits";
        }
        return isOn(dynamic)
                ? "synchronous and strict; without a standby, commits wait"
                : "synchronous; without a standby, the primary commits alone";
    }

    /** Whether the node with this configuration can be a synchronous standby. */
    public static boolean canConfirmCommits(ConfigFile node) {
        return node.document().containsKey("postgresql")
                && !Words.on(node.get("tags.nosync"))
                && !Words.on(node.get("tags.nostream"));
    }

    /** Whether strict mode lets commits continue while any one of these nodes is down. */
    static boolean suits(List<ConfigFile> nodes) {
        return nodes.stream().filter(StrictMode::canConfirmCommits).count() >= SUITABLE_MEMBERS;
    }

    /** The configurations of a cluster's members. */
    public static List<ConfigFile> members(ClusterSpec cluster) {
        ClusterConfigs configs = new ClusterConfigs(cluster);
        return cluster.members().stream()
                .map(node -> ClusterConfigs.text(configs.ofNode(node, cluster.configDir())))
                .map(ConfigFile::of)
                .toList();
    }

    /**
     * A warning, if the mode has suited the former nodes and does not suit the new ones.
     *
     * @param before empty for a cluster that has not started yet
     * @param dynamic the dynamic configuration of the new nodes
     */
    public static Optional<String> advice(
            List<ConfigFile> before, List<ConfigFile> after, Map<String, Object> dynamic) {
        if (!isSynchronous(dynamic)
                || isOn(dynamic) == suits(after)
                || !before.isEmpty() && suits(before) == suits(after)) {
            return Optional.empty();
        }
        return Optional.of(
                isOn(dynamic)
                        ? "strict mode is on, and the primary has only one standby that can be synchronous, so commits wait whenever a member is down or restarts; add a member, or "
                                + TURN_OFF
                        : "there are enough members for strict mode, which is off, so a primary without a standby commits alone; to prevent that, "
                                + edit(true));
    }

    private static String edit(boolean on) {
        return "set %s: %b under settings.bootstrap.dcs in cluster.yml".formatted(KEY, on);
    }
}
