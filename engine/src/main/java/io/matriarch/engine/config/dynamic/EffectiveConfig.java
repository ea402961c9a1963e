package io.matriarch.engine.config.dynamic;

import io.matriarch.engine.config.BootstrapConfig;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.model.Settings;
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
     * @throws ConfigException if its section {@code postgresql} has a value of a wrong type
     */
    public static EffectiveConfig atStartup(LocalConfig local, Map<String, Object> saved) {
        if (!saved.isEmpty() && hasValidTiming(saved)) {
            try {
                return merge(1, local, saved, false);
            } catch (ConfigException e) {
                // With bootstrap.dcs, it could leave maintenance mode and synchronous mode.
                throw new ConfigException(
                        "invalid dynamic configuration in patroni.dynamic.json: "
                                + e.getMessage()
                                + "; override the value in this member's file until it is corrected in the DCS");
            }
        }
        Map<String, Object> first = local.bootstrap().map(BootstrapConfig::dcs).orElse(Map.of());
        Settings settings = DynamicConfig.settings(first).settings();
        try {
            return merge(1, local, first, true);
        } catch (ConfigException e) {
            // A member that joins a cluster does not need it.
            LOG.warn("ignoring bootstrap.dcs.postgresql: {}", e.getMessage());
            return new EffectiveConfig(1, local, settings, local.postgresql().orElseThrow(), true);
        }
    }

    private static boolean hasValidTiming(Map<String, Object> saved) {
        try {
            DynamicConfig.settings(saved);
            return true;
        } catch (ConfigException e) {
            LOG.warn(
                    "ignoring the dynamic configuration saved in the data directory: {}",
                    e.getMessage());
            return false;
        }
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
