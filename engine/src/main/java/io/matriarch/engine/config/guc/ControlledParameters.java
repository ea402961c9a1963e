package io.matriarch.engine.config.guc;

import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting;
import io.matriarch.engine.config.declared.Type.Kind;
import io.matriarch.engine.config.value.GucNumber;
import io.matriarch.engine.config.value.Words;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Server parameters that must agree in the whole cluster, or that the daemon itself depends on:
 * they come from the dynamic document or from their default, never from a member's own file.
 */
public final class ControlledParameters {
    /** Each follows from a key of the member's file; another value would lose the server. */
    private static final Set<String> NEVER_SETTABLE =
            Set.of("listen_addresses", "port", "cluster_name", "data_directory", "config_file");

    private static final String KEEP = "wal_keep_";

    /** The text to use for a value; empty if it is not allowed. */
    private static final Map<String, Function<Object, Optional<String>>> RULES = rules();

    private ControlledParameters() {}

    private static Map<String, Setting> declared() {
        return Declarations.section(Declarations.DYNAMIC + ".postgresql.parameters");
    }

    /** What a parameter is without a valid value. */
    static String usual(String name) {
        return declared().get(name).usual();
    }

    public static boolean has(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return RULES.containsKey(lower) || NEVER_SETTABLE.contains(lower);
    }

    /**
     * The values in force.
     *
     * @param dynamic {@code postgresql.parameters} of the dynamic document
     * @param warnings receives a sentence for each value that is not allowed
     */
    public static Map<String, String> inForce(Map<String, Object> dynamic, List<String> warnings) {
        Map<String, Object> byName = new LinkedHashMap<>();
        dynamic.forEach((name, value) -> byName.put(name.toLowerCase(Locale.ROOT), value));
        byName.keySet().stream()
                .filter(NEVER_SETTABLE::contains)
                .forEach(
                        name ->
                                warnings.add(
                                        "postgresql parameter "
                                                + name
                                                + " is ignored: it is derived from each member's configuration file"));
        Map<String, String> values = new LinkedHashMap<>();
        RULES.forEach(
                (name, rule) -> {
                    Object value = byName.get(name);
                    Optional<String> accepted =
                            value == null ? Optional.empty() : rule.apply(value);
                    if (value != null && accepted.isEmpty()) {
                        warnings.add(
                                "postgresql parameter "
                                        + name
                                        + "="
                                        + Words.text(value)
                                        + " failed validation, defaulting to "
                                        + usual(name));
                    }
                    // How much WAL is kept without a value depends on the server's version.
                    accepted.or(() -> Optional.of(usual(name)).filter(u -> !name.startsWith(KEEP)))
                            .ifPresent(text -> values.put(name, text));
                });
        return values;
    }

    private static Map<String, Function<Object, Optional<String>>> rules() {
        Map<String, Function<Object, Optional<String>>> rules = new LinkedHashMap<>();
        declared()
                .forEach(
                        (name, setting) ->
                                rules.put(
                                        name,
                                        switch (name) {
                                            case "wal_level" -> ControlledParameters::walLevel;
                                            case "wal_keep_size" ->
                                                    ControlledParameters::walKeepSize;
                                            case "hot_standby" ->
                                                    value -> flag(value).filter("on"::equals);
                                            default ->
                                                    setting.type().kind() == Kind.BOOLEAN
                                                            ? ControlledParameters::flag
                                                            : value -> number(setting, value);
                                        }));
        return rules;
    }

    private static Optional<String> number(Setting setting, Object value) {
        return Words.rounded(value)
                .filter(n -> setting.type().contains(n) && n <= Integer.MAX_VALUE)
                .map(String::valueOf);
    }

    private static Optional<String> flag(Object value) {
        return Words.flag(value).map(on -> on ? "on" : "off");
    }

    private static Optional<String> walLevel(Object value) {
        String level = value.toString().toLowerCase(Locale.ROOT);
        // The old name of the same level; every server that is supported knows the new one.
        return level.equals("hot_standby")
                ? Optional.of("replica")
                : Optional.of(level).filter(Set.of("replica", "logical")::contains);
    }

    private static Optional<String> walKeepSize(Object value) {
        return Optional.of(Words.guc(value).trim())
                .filter(text -> GucNumber.integer(text, "MB").filter(mb -> mb >= 16).isPresent());
    }
}
