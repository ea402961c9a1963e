package io.matriarch.engine.rest;

import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Settings;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** What a view's dynamic configuration means to somebody who only looks at the cluster. */
public final class ClusterSettings {
    private ClusterSettings() {}

    /**
     * A value for which members leave the whole document out is left out here, whatever its key:
     * nobody who looks needs more than the rest.
     */
    public static Settings of(ClusterView view) {
        return of(view.config().orElseGet(() -> withoutConfigKey(view)));
    }

    /** Likewise, for a configuration that may not be stored yet. */
    public static Settings of(Map<String, Object> document) {
        try {
            return DynamicConfig.settings(document).settings();
        } catch (ConfigException e) {
            Map<String, Object> usable = new LinkedHashMap<>(document);
            usable.entrySet().removeIf(setting -> !isUsable(setting));
            return DynamicConfig.settings(usable).settings();
        }
    }

    /** Members stay in maintenance mode when the key is lost, and their own keys show that. */
    private static Map<String, Object> withoutConfigKey(ClusterView view) {
        return view.members().values().stream().anyMatch(Member::pause)
                ? Map.of("pause", true)
                : Map.of();
    }

    private static boolean isUsable(Map.Entry<String, Object> setting) {
        try {
            DynamicConfig.settings(Collections.singletonMap(setting.getKey(), setting.getValue()));
            return true;
        } catch (ConfigException e) {
            // Members name it in their logs, and whoever changes the configuration is told.
            return false;
        }
    }
}
