package io.matriarch.engine.config.dynamic;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.BootstrapConfig;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.model.Settings;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's configuration in effect: its own merged with the dynamic one. Immutable.
 *
 * @param number grows with each change, so that an older value cannot replace a newer one
 * @param local the member's file, the environment and the defaults of {@code auto_tune}
 * @param settings the dynamic configuration
 * @param postgresql the section {@code postgresql} of both, merged
 * @param provisional the dynamic part is {@code bootstrap.dcs}, because the cluster's is unknown
 */
public record EffectiveConfig(
        long number,
        LocalConfig local,
        Settings settings,
        PostgresConfig postgresql,
        boolean provisional) {
    private static final Logger LOG = LoggerFactory.getLogger(EffectiveConfig.class);

    /**
     * The configuration with which a daemon starts, until it has read the DCS.
     *
     * @param saved the dynamic configuration of the previous daemon; empty if there is none
     * @throws ConfigException if {@code bootstrap.dcs} is needed, and a time in it is no number
     */
    public static EffectiveConfig atStartup(LocalConfig local, Map<String, Object> saved) {
        if (!saved.isEmpty()) {
            return merge(1, local, validPart(local, saved), false);
        }
        Map<String, Object> first = local.bootstrap().map(BootstrapConfig::dcs).orElse(Map.of());
        // Throws, so that no cluster is bootstrapped with such a time.
        DynamicConfig.settings(first);
        return merge(1, local, validPart(local, first), true);
    }

    /**
     * A dynamic configuration without the values that a merge would reject, each of which is
     * logged. This is for a member that has no last valid configuration to keep. With {@code
     * bootstrap.dcs} instead, it could leave synchronous mode, or undo changes of {@code pg_hba}.
     */
    public static Map<String, Object> validPart(LocalConfig local, Map<String, Object> dynamic) {
        try {
            merge(0, local, dynamic, false);
            return dynamic;
        } catch (ConfigException e) {
            Map<String, Object> rest =
                    PostgresSettings.origins(e.path()).stream()
                            .map(path -> without(dynamic, path))
                            .filter(smaller -> !smaller.equals(dynamic))
                            .findFirst()
                            .orElseThrow(() -> e);
            LOG.warn("ignoring an invalid dynamic setting: {}", e.getMessage());
            return validPart(local, rest);
        }
    }

    /**
     * Removes the setting at a dotted path. A setting such as {@code callbacks} goes as a whole.
     */
    private static Map<String, Object> without(Map<String, Object> section, String path) {
        Map<String, Object> rest = new LinkedHashMap<>(section);
        String[] keys = path.split("\\.", 2);
        if (section.containsKey(path)) {
            rest.remove(path);
        } else if (!keys[0].matches("postgresql|parameters.*|standby_cluster")) {
            rest.remove(keys[0]);
        } else if (section.get(keys[0]) instanceof Map<?, ?> inner) {
            rest.put(keys[0], without(Json.keyed(inner), keys[1]));
        }
        return rest;
    }

    /**
     * The configuration after a change of the dynamic part, and perhaps of the local one.
     *
     * @throws ConfigException if a value has a wrong type
     */
    public EffectiveConfig next(LocalConfig nextLocal, Map<String, Object> dynamic) {
        return merge(number + 1, nextLocal, dynamic, false);
    }

    /**
     * The configuration after a change of the local part alone.
     *
     * @throws ConfigException if a dynamic value that it no longer overrides has a wrong type
     */
    public EffectiveConfig next(LocalConfig nextLocal) {
        return merge(number + 1, nextLocal, settings.document(), provisional);
    }

    /** The configuration with another provisional dynamic part. */
    public EffectiveConfig assuming(Map<String, Object> dynamic) {
        return merge(number + 1, local, validPart(local, dynamic), true);
    }

    private static EffectiveConfig merge(
            long number, LocalConfig local, Map<String, Object> dynamic, boolean provisional) {
        return new EffectiveConfig(
                number,
                local,
                DynamicConfig.settings(dynamic).settings(),
                PostgresSettings.effective(local, dynamic),
                provisional);
    }

    /** The same configuration, in maintenance mode whatever the DCS says. */
    public EffectiveConfig paused() {
        return new EffectiveConfig(
                number, local, settings.withPause(true), postgresql, provisional);
    }

    /**
     * What {@link #postgresql} would be with another dynamic configuration, such as a proposed one.
     *
     * @throws ConfigException if a value has a wrong type
     */
    public PostgresConfig postgresqlWith(Map<String, Object> dynamic) {
        return PostgresSettings.effective(local, dynamic);
    }
}
