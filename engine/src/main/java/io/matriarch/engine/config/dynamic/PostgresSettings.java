package io.matriarch.engine.config.dynamic;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.guc.ControlledParameters;
import io.matriarch.engine.config.guc.PostgresParameters;
import io.matriarch.engine.config.schema.YamlSection;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.Places;
import io.matriarch.engine.model.EmptyValue;
import io.matriarch.engine.model.OtherSite;
import io.matriarch.engine.model.SlotSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The {@code postgresql} section in force: the local one over the dynamic one, by rules of
 * precedence that differ from key to key. Pure.
 */
public final class PostgresSettings {
    private static final String DYNAMIC = "dynamic configuration";

    private PostgresSettings() {}

    /**
     * @param config in force
     * @param warnings one sentence for each value that was not taken as written
     */
    public record Effective(PostgresConfig config, List<String> warnings) {
        public Effective {
            warnings = List.copyOf(warnings);
        }
    }

    /** What every member has, so that a dynamic document can be judged without one. */
    private static final Map<String, Object> ANY_MEMBER =
            Map.of("listen", "localhost", "data_dir", "/");

    /**
     * One sentence for each value of a dynamic document that is not taken as written.
     *
     * @throws ConfigException if its part has a wrong type
     */
    static List<String> warnings(Map<String, Object> document) {
        Map<String, Object> member = new LinkedHashMap<>(ANY_MEMBER);
        for (String file : List.of("pg_hba", "pg_ident", "pg_hosts")) {
            if (!section(document.get("postgresql"), "postgresql").containsKey(file)) {
                member.put(file, List.of("# in the member's own file"));
            }
        }
        return merge(member, new Places(Map.of(), DYNAMIC), document).warnings();
    }

    /** Like {@link #merge}, without the warnings. */
    public static PostgresConfig effective(LocalConfig local, Map<String, Object> document) {
        return merge(local, document).config();
    }

    /**
     * The section in force under a dynamic document.
     *
     * @param local of a member; if it was not read from files, its section is taken as it is
     * @throws ConfigException if the document's part has a wrong type; the former settings should
     *     stay in force
     * @throws IllegalArgumentException if the local configuration has no postgresql section
     */
    public static Effective merge(LocalConfig local, Map<String, Object> document) {
        PostgresConfig own =
                local.postgresql()
                        .orElseThrow(() -> new IllegalArgumentException("no postgresql section"));
        if (local.postgresqlSection().isEmpty()) {
            return new Effective(own, List.of());
        }
        Places places = new Places(Map.of(), DYNAMIC);
        return merge(local.postgresqlSection(), places, document, local.tunedParameters());
    }

    public static Effective merge(
            Map<String, Object> local, Places places, Map<String, Object> document) {
        return merge(local, places, document, Map.of());
    }

    private static Effective merge(
            Map<String, Object> local,
            Places places,
            Map<String, Object> document,
            Map<String, Object> tuned) {
        List<String> warnings = new ArrayList<>();
        Map<String, Object> dynamic = section(document.get("postgresql"), "postgresql");
        Map<String, Object> merged = new LinkedHashMap<>(dynamic);
        merged.keySet().removeAll(Declarations.OWN_OF_MEMBER);
        local.forEach(
                (key, value) -> {
                    if (value != null && !key.equals("use_slots")) {
                        merged.put(key, value);
                    }
                });
        Map<String, Object> shared = section(dynamic.get("parameters"), "postgresql.parameters");
        Map<String, Object> own = section(local.get("parameters"), "postgresql.parameters");
        Map<String, Object> parameters = parameters(shared, own, warnings);
        tuned.forEach(parameters::putIfAbsent);
        Optional<OtherSite> site = OtherSite.of(document);
        if (site.isEmpty() && SlotSettings.of(document).decodes()) {
            // The leader must keep the catalog rows that the logical slots of a standby need.
            parameters.put("hot_standby_feedback", "on");
        }
        merged.put("parameters", parameters);
        roleParameters(merged, warnings);
        recovery(merged);
        site.ifPresent(other -> follow(other, merged));
        YamlSection section = new YamlSection("postgresql", merged, places);
        return new Effective(PostgresSection.read(section, site, warnings), warnings);
    }

    /** What a standby cluster has of the other site takes the place of what it has itself. */
    private static void follow(OtherSite site, Map<String, Object> merged) {
        Map<String, Object> recovery =
                new LinkedHashMap<>(
                        section(merged.get("recovery_conf"), "postgresql.recovery_conf"));
        recovery.putAll(site.recovery());
        merged.put("recovery_conf", recovery);
        merged.put(
                "create_replica_methods",
                site.methods().isEmpty() ? List.of("basebackup") : site.methods());
    }

    private static Map<String, Object> section(Object value, String path) {
        if (EmptyValue.is(value)) {
            return Map.of();
        }
        if (value instanceof Map<?, ?> map) {
            return Json.keyed(map);
        }
        throw new ConfigException(path + " must be a mapping of keys; correct it");
    }

    /**
     * The member's own parameters override the dynamic ones, except {@link ControlledParameters}.
     */
    private static Map<String, Object> parameters(
            Map<String, Object> shared, Map<String, Object> own, List<String> warnings) {
        // PostgreSQL ignores the case of a name.
        Map<String, Object> parameters = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (Map<String, Object> layer : List.of(shared, own)) {
            layer.forEach(
                    (name, value) -> {
                        if (value != null && !ControlledParameters.has(name)) {
                            parameters.put(name, value);
                        }
                    });
        }
        parameters.putAll(ControlledParameters.inForce(shared, warnings));
        return parameters;
    }

    private static void roleParameters(Map<String, Object> merged, List<String> warnings) {
        for (String role : PostgresSection.ROLES) {
            String key = "parameters_" + role;
            Map<String, Object> overlay = new LinkedHashMap<>();
            section(merged.get(key), "postgresql." + key)
                    .forEach(
                            (name, value) -> {
                                if (ControlledParameters.has(name)) {
                                    warnings.add(
                                            "postgresql."
                                                    + key
                                                    + ": "
                                                    + name
                                                    + " is ignored because it cannot differ between roles");
                                } else if (value != null) {
                                    overlay.put(name, value);
                                }
                            });
            merged.put(key, overlay);
        }
    }

    /** Recovery settings among the parameters take the place of {@code recovery_conf}. */
    private static void recovery(Map<String, Object> merged) {
        Map<String, Object> parameters =
                new LinkedHashMap<>(section(merged.get("parameters"), "postgresql.parameters"));
        Map<String, Object> recovery = new LinkedHashMap<>();
        parameters.forEach(
                (name, value) -> {
                    if (PostgresParameters.isRecovery(name)) {
                        recovery.put(name, value);
                    }
                });
        if (!recovery.isEmpty()) {
            parameters.keySet().removeAll(recovery.keySet());
            merged.put("recovery_conf", recovery);
            merged.put("parameters", parameters);
        }
    }
}
