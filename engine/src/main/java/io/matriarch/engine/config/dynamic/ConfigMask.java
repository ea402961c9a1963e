package io.matriarch.engine.config.dynamic;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting;
import io.matriarch.engine.config.declared.Type.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The dynamic configuration for a client without credentials. A command can contain a secret in any
 * form, so it is hidden as a whole, and so is any text whose setting is unknown. Pure.
 */
public final class ConfigMask {
    /** Replaces a value. A shell rejects it as a command, unlike a row of asterisks. */
    public static final String HIDDEN = "<hidden>";

    private static final Pattern PARAMETERS =
            Pattern.compile("postgresql\\.(parameters\\w*|recovery_conf)");
    private static final Pattern COMMAND_OR_OUTPUT =
            Pattern.compile(
                    ".*command|postgresql\\.(callbacks\\..*|pre_promote|before_stop|pg_hosts\\w*)"
                            + "|maintenance_run\\.(data|error)|restore_test\\.error");
    private static final Pattern SECRET_NAME = Pattern.compile("(?i).*(passw|secret|token).*");
    private static final Pattern SECRET_PARAMETER =
            Pattern.compile("(?i).*(command|conninfo|password)");
    private static final Pattern INLINE_SECRET =
            Pattern.compile("(?i)(passw|secret|token)\\w{0,20}\"?\\s*=|://[^/@\\s]*:[^/\\s]*@");
    private static final Pattern SWITCH_OR_AMOUNT =
            Pattern.compile(
                    "(?i)on|off|true|false|-?\\d{1,6}(\\.\\d{1,6})? ?([kmgt]?b|m?s|min|h|d)?");

    private ConfigMask() {}

    /** The same keys, with {@link #HIDDEN} in place of each value that can hold a secret. */
    public static Map<String, Object> masked(Map<String, Object> document) {
        return section("", document, false);
    }

    /** Whether this value of a PostgreSQL parameter can hold a secret. */
    public static boolean hidesParameter(String name, Object value) {
        if (value == null || value.equals("")) {
            return false;
        }
        // An extension can take a key or a password under any name.
        return name.contains(".")
                ? SECRET_NAME.matcher(name).matches()
                        || !SWITCH_OR_AMOUNT.matcher(value.toString()).matches()
                : SECRET_PARAMETER.matcher(name).matches() || hasInlineSecret(value.toString());
    }

    /** Whether the text has a password in a URL, in a connection string or in an option. */
    public static boolean hasInlineSecret(String text) {
        return INLINE_SECRET.matcher(text).find();
    }

    private static Map<String, Object> section(String prefix, Map<?, ?> values, boolean known) {
        Map<String, Object> shown = Json.keyed(values);
        shown.replaceAll((key, value) -> value(prefix + key, key, value, known));
        return shown;
    }

    /**
     * @param inKnownValue whether it is a part of a declared mapping or list
     */
    private static Object value(String path, String key, Object value, boolean inKnownValue) {
        if (value == null || value instanceof Boolean || value.equals("")) {
            return value;
        }
        if (COMMAND_OR_OUTPUT.matcher(path).matches() && !path.startsWith("slots.")) {
            return HIDDEN;
        }
        Optional<Kind> kind = declared(path).map(setting -> setting.type().kind());
        boolean known = inKnownValue || kind.filter(it -> it != Kind.SECTION).isPresent();
        return switch (value) {
            case Map<?, ?> map when PARAMETERS.matcher(path).matches() -> parameters(map);
            case Map<?, ?> map -> section(path + ".", map, known);
            case List<?> items -> items.stream().map(it -> value(path, key, it, known)).toList();
            case Object _ when SECRET_NAME.matcher(key).matches() -> HIDDEN;
            case String text when !known || hasInlineSecret(text) -> HIDDEN;
            default -> value;
        };
    }

    private static Optional<Setting> declared(String path) {
        return Declarations.at(Declarations.DYNAMIC + "." + path).or(() -> Declarations.at(path));
    }

    private static Map<String, Object> parameters(Map<?, ?> values) {
        Map<String, Object> shown = Json.keyed(values);
        shown.replaceAll((name, value) -> hidesParameter(name, value) ? HIDDEN : value);
        return shown;
    }

    /**
     * The edited document with the stored value in each place where it still has the masked one. A
     * list is restored only as a whole, because its items may have moved.
     */
    public static Map<String, Object> restored(
            Map<String, Object> stored, Map<String, Object> edited) {
        return restored(stored, masked(stored), edited);
    }

    private static Map<String, Object> restored(
            Map<?, ?> stored, Map<?, ?> masked, Map<?, ?> edited) {
        Map<String, Object> result = Json.keyed(edited);
        result.replaceAll(
                (key, value) -> {
                    if (value instanceof Map<?, ?> inner
                            && stored.get(key) instanceof Map<?, ?> storedInner
                            && masked.get(key) instanceof Map<?, ?> maskedInner) {
                        return restored(storedInner, maskedInner, inner);
                    }
                    return Objects.equals(value, masked.get(key)) ? stored.get(key) : value;
                });
        return result;
    }

    /** The dotted paths of the values that are {@link #HIDDEN}, or are lists with such an item. */
    public static List<String> hiddenPaths(Map<String, Object> document) {
        List<String> paths = new ArrayList<>();
        ConfigText.flat(document)
                .forEach(
                        (path, value) -> {
                            if (isHidden(value)) {
                                paths.add(path);
                            }
                        });
        return paths;
    }

    private static boolean isHidden(Object value) {
        return switch (value) {
            case null -> false;
            case List<?> items -> items.stream().anyMatch(ConfigMask::isHidden);
            case Map<?, ?> map -> map.values().stream().anyMatch(ConfigMask::isHidden);
            default -> HIDDEN.equals(value);
        };
    }
}
