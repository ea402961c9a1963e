package io.matriarch.engine.config.schema;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting;
import io.matriarch.engine.config.declared.Setting.Rule;
import io.matriarch.engine.config.declared.Type.Kind;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.Places;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.config.value.Problem.Grade;
import io.matriarch.engine.config.value.Words;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * One section of a configuration. Each of its settings is parsed once, on first use, and both
 * {@link ConfigValidator} and the getters use that result. Not thread-safe.
 *
 * <p>If a value is not usable, a getter throws a {@link ConfigException} that names the key. For a
 * {@linkplain Rule#LENIENT lenient} setting, it returns the default and records a warning. So an
 * invalid value that is never needed does not stop a member.
 */
public final class ConfigSection {
    private final String declaredPath;
    private final String path;
    private final Map<String, Object> values;
    private final Places places;
    private final List<Problem> warnings;
    private final Map<String, ParsedValue> parsed = new HashMap<>();
    private final Map<String, ConfigSection> sections = new HashMap<>();

    private ConfigSection(
            String declaredPath,
            String path,
            Map<String, Object> values,
            Places places,
            List<Problem> warnings) {
        this.declaredPath = declaredPath;
        this.path = path;
        this.values = values;
        this.places = places;
        this.warnings = warnings;
    }

    /** The top level of a member's file. */
    public static ConfigSection local(Map<String, Object> document, Places places) {
        return new ConfigSection("", "", document, places, new ArrayList<>());
    }

    /** The top level of a dynamic configuration. */
    public static ConfigSection dynamic(Map<String, Object> document, Places places) {
        return new ConfigSection(Declarations.DYNAMIC, "", document, places, new ArrayList<>());
    }

    /** This section with other values, such as those of a merge. */
    public ConfigSection withValues(Map<String, Object> other) {
        return new ConfigSection(declaredPath, path, other, places, warnings);
    }

    /** The values as they are written. */
    public Map<String, Object> values() {
        return values;
    }

    public boolean has(String key) {
        return values.get(key) != null;
    }

    String declaredPath() {
        return declaredPath;
    }

    Places places() {
        return places;
    }

    public Setting declaration(String key) {
        Setting setting = Declarations.section(declaredPath).get(key);
        if (setting == null) {
            throw new IllegalArgumentException(pathOf(key) + " is not declared");
        }
        return setting;
    }

    /** The result of parsing a declared setting. Unlike a getter, this reports nothing. */
    public ParsedValue parsed(String key) {
        return parsed.computeIfAbsent(key, k -> ParsedValue.of(declaration(k), values.get(k)));
    }

    private Optional<?> get(String key, Setting setting, String fallback) {
        boolean declared = setting == Declarations.section(declaredPath).get(key);
        ParsedValue result = declared ? parsed(key) : ParsedValue.of(setting, values.get(key));
        if (!result.usable() && !setting.has(Rule.LENIENT)) {
            String expected = result.expected(setting, values.get(key));
            throw setting.type().kind() == Kind.ADDRESS && Words.isScalar(values.get(key))
                    ? wrong(key, expected, '"' + Problem.shown(values.get(key)) + '"')
                    : wrong(key, expected);
        } else if (!result.usable()) {
            warnReplaced(key, fallback);
        }
        return result.value();
    }

    /** The value without a default; {@link ParsedValue#value} lists the types. */
    public <T> Optional<T> optional(String key, Class<T> type) {
        return get(key, declaration(key), declaration(key).defaultValue()).map(type::cast);
    }

    /** The value, or else the declared default. */
    public <T> T value(String key, Class<T> type) {
        Setting setting = declaration(key);
        return optional(key, type)
                .or(() -> ParsedValue.of(setting, setting.defaultValue()).value().map(type::cast))
                .orElseThrow();
    }

    /** Empty if the setting is not set, even if it has a default. */
    public Optional<String> text(String key) {
        return optional(key, String.class);
    }

    public String textOrDefault(String key) {
        return text(key).orElse(declaration(key).defaultValue());
    }

    public boolean flag(String key) {
        return value(key, Boolean.class);
    }

    /** For a flag whose absence differs from both values. */
    public Optional<Boolean> optionalFlag(String key) {
        return optional(key, Boolean.class);
    }

    /** An integer, a time in seconds, or a size in bytes. */
    public long integer(String key) {
        return value(key, Long.class);
    }

    /** For an integer whose default depends on other settings. */
    public long integer(String key, long fallback) {
        return get(key, declaration(key), Long.toString(fallback))
                .map(Long.class::cast)
                .orElse(fallback);
    }

    /** One of the declared words, in lower case. */
    public String word(String key) {
        return word(key, declaration(key), declaration(key).defaultValue());
    }

    /** For a word with another fallback, or under a key that the operator chooses. */
    public String word(String key, Setting setting, String fallback) {
        return get(key, setting, fallback)
                .map(String.class::cast)
                .orElse(fallback)
                .toLowerCase(Locale.ROOT);
    }

    /** Empty if the setting is not set, even if it has a default. */
    public List<String> list(String key) {
        List<?> items = optional(key, List.class).orElse(List.of());
        return items.stream().map(String.class::cast).toList();
    }

    /** A section or a mapping, which need not be declared. It is empty if it is not set. */
    public ConfigSection section(String key) {
        return sections.computeIfAbsent(key, this::parseSection);
    }

    private ConfigSection parseSection(String key) {
        Setting setting = Declarations.section(declaredPath).get(key);
        boolean declared = setting != null && setting.type().isMapping();
        Map<String, Object> inner =
                get(key, declared ? setting : Setting.CUSTOM_SECTION, "")
                        .map(map -> Json.keyed((Map<?, ?>) map))
                        .orElse(Map.of());
        return new ConfigSection(join(declaredPath, key), pathOf(key), inner, places, warnings);
    }

    /** A mapping of scalars as text, in file order, without the keys that have no value. */
    public Map<String, String> texts(String key) {
        ConfigSection section = section(key);
        Map<String, String> texts = new LinkedHashMap<>();
        section.values.forEach(
                (name, value) -> {
                    if (!Words.isScalar(value)) {
                        throw section.wrong(name, "a string");
                    }
                    if (value != null) {
                        texts.put(name, value.toString());
                    }
                });
        return texts;
    }

    public String pathOf(String key) {
        return join(path, key);
    }

    private static String join(String section, String key) {
        return section.isEmpty() ? key : section + "." + key;
    }

    public String place(String key) {
        return places.of(pathOf(key));
    }

    /** The key's path, the text, and the place where the key is written. */
    public String message(String key, String text) {
        return pathOf(key) + text + " (" + place(key) + ")";
    }

    public ConfigException refused(String key, String reason) {
        return new ConfigException(pathOf(key), message(key, reason));
    }

    public ConfigException missing(String key, String expected) {
        String variable = "PATRONI_" + pathOf(key).toUpperCase(Locale.ROOT).replace('.', '_');
        return refused(
                key, " is missing; set it to " + expected + ", in the file or as " + variable);
    }

    /** The message does not show the value, which may be a secret. */
    public ConfigException wrong(String key, String expected) {
        return wrong(key, expected, describe(values.get(key)));
    }

    private ConfigException wrong(String key, String expected, String found) {
        return refused(key, " must be " + expected + ", but is " + found + "; correct it");
    }

    private static String describe(Object value) {
        if (!Words.isScalar(value)) {
            return value instanceof Map ? "a mapping" : "a list";
        }
        if (value instanceof Boolean) {
            return "a boolean";
        }
        return value instanceof Number ? "an invalid number" : "an invalid string";
    }

    /** The warnings so far, of all sections of the document. */
    public List<Problem> warnings() {
        return List.copyOf(warnings);
    }

    public void warn(Problem warning) {
        warnings.add(warning);
    }

    /** Records a warning that is not about a single setting. */
    public void warn(String text) {
        warn(Problem.warning(text));
    }

    /** Records a warning that starts with the key's path and ends with its place. */
    public void warnAbout(String key, String text) {
        warn(new Problem(Grade.WARNING, pathOf(key), pathOf(key) + text, place(key)));
    }

    /**
     * Records that the value of a lenient setting is not used.
     *
     * @param fallback what is used instead; empty if the setting then counts as not set
     */
    public void warnReplaced(String key, String fallback) {
        warnAbout(
                key,
                " must be %s, but is %s; %s"
                        .formatted(
                                parsed(key).expected(declaration(key), values.get(key)),
                                Problem.shown(values.get(key)),
                                fallback.isEmpty()
                                        ? "it is ignored"
                                        : fallback + " is used instead"));
    }
}
