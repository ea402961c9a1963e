package io.matriarch.engine.config.dynamic;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.BootstrapConfig;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.model.Settings;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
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
        return error(local, dynamic).isEmpty()
                ? dynamic
                : validPart(local, dynamic, UnaryOperator.identity());
    }

    /**
     * @param asDocument puts a part of this section at its place in an empty configuration
     */
    private static Map<String, Object> validPart(
            LocalConfig local,
            Map<String, Object> section,
            UnaryOperator<Map<String, Object>> asDocument) {
        Map<String, Object> valid = new LinkedHashMap<>();
        section.forEach(
                (key, value) -> {
                    Object kept =
                            value instanceof Map<?, ?> inner
                                            && key.matches("postgresql|parameters.*")
                                    ? validPart(
                                            local,
                                            Json.keyed(inner),
                                            part -> asDocument.apply(Map.of(key, part)))
                                    : value;
                    error(local, asDocument.apply(Collections.singletonMap(key, kept)))
                            .ifPresentOrElse(
                                    text ->
                                            LOG.warn(
                                                    "ignoring an invalid dynamic setting: {}",
                                                    text),
                                    () -> valid.put(key, kept));
                });
        return valid;
    }

    private static Optional<String> error(LocalConfig local, Map<String, Object> dynamic) {
        try {
            merge(0, local, dynamic, false);
            return Optional.empty();
        } catch (ConfigException e) {
            return Optional.of(e.getMessage());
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
