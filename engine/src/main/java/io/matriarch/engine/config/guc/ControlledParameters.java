package io.matriarch.engine.config.guc;

import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting;
import io.matriarch.engine.config.schema.ParsedValue;
import io.matriarch.engine.config.value.GucNumber;
import io.matriarch.engine.config.value.Words;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * PostgreSQL parameters that must agree in the whole cluster, or that the daemon depends on. They
 * come from the dynamic configuration or from their default, never from a member's file.
 */
public final class ControlledParameters {
    /**
     * Each follows from a key of the member's file. With another value, the daemon would lose
     * PostgreSQL.
     */
    private static final Set<String> NEVER_SETTABLE =
            Set.of("listen_addresses", "port", "cluster_name", "data_directory", "config_file");

    private static final Map<String, Setting> DECLARED =
            Declarations.section(Declarations.DYNAMIC + ".postgresql.parameters");

    private ControlledParameters() {}

    static String defaultValue(String name) {
        return DECLARED.get(name).defaultValue();
    }

    public static boolean has(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return DECLARED.containsKey(lower) || NEVER_SETTABLE.contains(lower);
    }

    /**
     * The values in effect.
     *
     * @param dynamic {@code postgresql.parameters} of the dynamic configuration
     * @param warnings receives a sentence for each value that is not allowed
     */
    public static Map<String, String> inForce(Map<String, Object> dynamic, List<String> warnings) {
        Map<String, Object> byName = new LinkedHashMap<>();
        dynamic.forEach((name, value) -> byName.put(name.toLowerCase(Locale.ROOT), value));
        for (String name : byName.keySet()) {
            if (NEVER_SETTABLE.contains(name)) {
                warnings.add(
                        "postgresql parameter %s is ignored: it is derived from each member's configuration file"
                                .formatted(name));
            }
        }
        Map<String, String> values = new LinkedHashMap<>();
        for (Setting setting : DECLARED.values()) {
            String name = setting.key();
            Optional<Object> written = Optional.ofNullable(byName.get(name));
            Optional<String> accepted = written.flatMap(value -> accepted(setting, value));
            if (written.isPresent() && accepted.isEmpty()) {
                warnings.add(
                        "postgresql parameter %s=%s failed validation, defaulting to %s"
                                .formatted(name, Words.text(written.get()), defaultValue(name)));
            }
            // The default for keeping WAL depends on the PostgreSQL version.
            if (accepted.isPresent() || !name.startsWith("wal_keep_")) {
                values.put(name, accepted.orElse(defaultValue(name)));
            }
        }
        return values;
    }

    /** The text for {@code postgresql.conf}; empty if the value is not allowed. */
    private static Optional<String> accepted(Setting setting, Object written) {
        Optional<String> value =
                ParsedValue.of(setting, written)
                        .value()
                        .filter(it -> !(it instanceof Long number && number > Integer.MAX_VALUE))
                        .map(it -> Words.guc(it).toLowerCase(Locale.ROOT));
        return switch (setting.key()) {
            case "hot_standby" -> value.filter("on"::equals);
            case "wal_level" -> value.map(level -> level.replace("hot_standby", "replica"));
            case "wal_keep_size" ->
                    Optional.of(Words.guc(written).trim())
                            .filter(size -> GucNumber.integer(size, "MB").orElse(0L) >= 16);
            default -> value;
        };
    }
}
