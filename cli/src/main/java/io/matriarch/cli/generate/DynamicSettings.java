package io.matriarch.cli.generate;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.declared.Declarations;
import java.util.Map;

/**
 * Where {@code cluster.yml} has the dynamic configuration: in {@code settings.bootstrap.dcs}, or
 * among the other shared settings, where users also put a parameter such as {@code
 * max_connections}.
 */
public final class DynamicSettings {
    /** The start of the dotted path of each dynamic setting in a member's file. */
    public static final String PREFIX = Declarations.DYNAMIC + ".";

    private DynamicSettings() {}

    /** The dynamic configuration that the shared settings ask for. */
    public static Map<String, Object> of(ClusterSpec cluster) {
        return section(moved(cluster.settings()), Declarations.DYNAMIC);
    }

    /** The mapping at a dotted path; empty if there is none. */
    public static Map<String, Object> section(Map<String, Object> document, String path) {
        return NewClusterSettings.valueAt(document, path).orElse(null) instanceof Map<?, ?> map
                ? Json.keyed(map)
                : Map.of();
    }

    /** Whether a member ignores the setting with this dotted path in its own file. */
    public static boolean isDynamicOnly(String path) {
        return Declarations.dynamicOnly().stream()
                .anyMatch(it -> (path + ".").startsWith(it + "."));
    }

    /**
     * Moves each setting that a member would ignore to {@code bootstrap.dcs}, unless it is there.
     */
    public static Map<String, Object> moved(Map<String, Object> settings) {
        return NewClusterSettings.moveDynamic(settings, path -> {});
    }
}
