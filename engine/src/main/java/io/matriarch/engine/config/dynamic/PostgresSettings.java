package io.matriarch.engine.config.dynamic;

import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting.Rule;
import io.matriarch.engine.config.guc.ControlledParameters;
import io.matriarch.engine.config.guc.PostgresParameters;
import io.matriarch.engine.config.schema.ConfigSection;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.Places;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.model.OtherSite;
import io.matriarch.engine.model.SlotSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The {@code postgresql} section in effect: the member's own section over the dynamic one, with
 * rules of precedence that differ from key to key. Pure.
 */
public final class PostgresSettings {
    private static final String SECTION = "postgresql";
    private static final Places DYNAMIC = new Places(Map.of(), "dynamic configuration");
    private static final List<String> LOCAL_ONLY = Declarations.keys(SECTION, Rule.LOCAL);
    private static final List<String> DYNAMIC_ONLY = Declarations.keys(SECTION, Rule.DYNAMIC);

    private PostgresSettings() {}

    /**
     * The warnings that any member would get for a dynamic configuration.
     *
     * @throws ConfigException if a value has a wrong type
     */
    static List<Problem> warnings(Map<String, Object> document) {
        Map<String, Object> member =
                new LinkedHashMap<>(Map.of("listen", "localhost", "data_dir", "/"));
        Map<String, Object> dynamic = mapping(ConfigSection.dynamic(document, DYNAMIC), SECTION);
        for (String file : List.of("pg_hba", "pg_ident", "pg_hosts")) {
            if (!dynamic.containsKey(file)) {
                member.put(file, List.of("# in the member's own file"));
            }
        }
        ConfigSection own = localSection(member);
        read(own, document, Map.of());
        return own.warnings();
    }

    /** A member's section under an empty dynamic configuration. Warnings go to that section. */
    public static PostgresConfig withoutDynamic(ConfigSection local) {
        return read(local, Map.of(), Map.of());
    }

    /**
     * The section in effect under a dynamic configuration.
     *
     * @param local of a member; if it was not read from files, its section is used as it is
     * @throws ConfigException if a dynamic value has a wrong type; the previous settings should
     *     then stay in effect
     * @throws IllegalArgumentException if the local configuration has no postgresql section
     */
    public static PostgresConfig effective(LocalConfig local, Map<String, Object> document) {
        PostgresConfig own =
                local.postgresql()
                        .orElseThrow(() -> new IllegalArgumentException("no postgresql section"));
        return local.postgresqlSection().isEmpty()
                ? own
                : read(localSection(local.postgresqlSection()), document, local.tunedParameters());
    }

    /** Likewise, for a member's {@code postgresql} section as it is written. */
    public static PostgresConfig effective(
            Map<String, Object> local, Map<String, Object> document) {
        return read(localSection(local), document, Map.of());
    }

    private static ConfigSection localSection(Map<String, Object> values) {
        return ConfigSection.local(Map.of(SECTION, values), DYNAMIC).section(SECTION);
    }

    /**
     * The dynamic settings that can cause an error at this path of the merged configuration, the
     * most likely first. The merge moves recovery parameters, and the section of a clone method is
     * read only because a list names it.
     */
    static List<String> origins(String path) {
        return List.of(
                path.replace(".recovery_conf.", ".parameters."),
                path,
                "standby_cluster.create_replica_methods",
                "postgresql.create_replica_methods",
                "postgresql.create_replica_method");
    }

    private static PostgresConfig read(
            ConfigSection local, Map<String, Object> document, Map<String, Object> tuned) {
        ConfigSection dynamic =
                local.withValues(mapping(ConfigSection.dynamic(document, DYNAMIC), SECTION));
        Map<String, Object> merged = new LinkedHashMap<>(dynamic.values());
        merged.keySet().removeAll(LOCAL_ONLY);
        local.values()
                .forEach(
                        (key, value) -> {
                            if (value != null && !DYNAMIC_ONLY.contains(key)) {
                                merged.put(key, value);
                            }
                        });
        ConfigSection written = local.withValues(new LinkedHashMap<>(merged));
        Map<String, Object> parameters = parameters(dynamic, local);
        tuned.forEach(parameters::putIfAbsent);
        Optional<OtherSite> site = OtherSite.of(document);
        if (site.isEmpty() && SlotSettings.of(document).decodes()) {
            // The leader must keep the catalog rows that the logical slots of a standby need.
            parameters.put("hot_standby_feedback", "on");
        }
        merged.put("parameters", parameters);
        for (String role : PostgresSection.ROLES) {
            merged.put("parameters_" + role, roleParameters(written, "parameters_" + role));
        }
        // Recovery settings among the parameters replace recovery_conf.
        Map<String, Object> recovery = new LinkedHashMap<>(parameters);
        recovery.keySet().removeIf(name -> !PostgresParameters.isRecovery(name));
        if (!recovery.isEmpty()) {
            recovery.keySet().forEach(parameters::remove);
            merged.put("recovery_conf", recovery);
        }
        if (site.isPresent()) {
            // The settings of a standby cluster override the member's.
            if (recovery.isEmpty()) {
                recovery.putAll(mapping(written, "recovery_conf"));
            }
            recovery.putAll(site.get().recovery());
            merged.put("recovery_conf", recovery);
            List<String> methods = site.get().methods();
            merged.put(
                    "create_replica_methods", methods.isEmpty() ? List.of("basebackup") : methods);
        }
        return PostgresSection.read(local.withValues(merged), site);
    }

    /** Like {@link ConfigSection#section}, with the message that clients of the REST API know. */
    private static Map<String, Object> mapping(ConfigSection section, String key) {
        if (!section.parsed(key).usable()) {
            String path = section.pathOf(key);
            throw new ConfigException(path, path + " must be a mapping of keys; correct it");
        }
        return section.section(key).values();
    }

    /**
     * The member's own parameters override the dynamic ones, except {@link ControlledParameters}.
     */
    private static Map<String, Object> parameters(ConfigSection dynamic, ConfigSection local) {
        // PostgreSQL ignores the case of a name.
        Map<String, Object> parameters = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (ConfigSection layer : List.of(dynamic, local)) {
            mapping(layer, "parameters")
                    .forEach(
                            (name, value) -> {
                                if (value != null && !ControlledParameters.has(name)) {
                                    parameters.put(name, value);
                                }
                            });
        }
        List<String> warnings = new ArrayList<>();
        parameters.putAll(ControlledParameters.inForce(mapping(dynamic, "parameters"), warnings));
        warnings.forEach(local::warn);
        return parameters;
    }

    private static Map<String, Object> roleParameters(ConfigSection section, String key) {
        Map<String, Object> parameters = new LinkedHashMap<>(mapping(section, key));
        for (String name :
                parameters.keySet().stream().filter(ControlledParameters::has).toList()) {
            parameters.remove(name);
            section.warn(
                    "%s: %s is ignored because it cannot differ between roles"
                            .formatted(section.pathOf(key), name));
        }
        return parameters;
    }
}
