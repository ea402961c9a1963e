package io.matriarch.engine.config.schema;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.config.value.Places;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.model.EmptyValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Typed access to one mapping of the configuration. What holds without a value, and which words are
 * allowed, is declared in {@link Declarations}. A value of the wrong type is a {@link
 * ConfigException} that names its place; values themselves are not shown, they may be secrets.
 */
public final class YamlSection {
    private final String path;
    private final Map<String, Object> values;
    private final Places places;

    public YamlSection(String path, Map<String, Object> values, Places places) {
        this.path = path;
        this.values = values;
        this.places = places;
    }

    public Map<String, Object> values() {
        return values;
    }

    public boolean has(String key) {
        return values.get(key) != null;
    }

    public Optional<Object> value(String key) {
        return Optional.ofNullable(values.get(key));
    }

    /** A scalar; absent if empty. */
    public Optional<String> text(String key) {
        Object value = values.get(key);
        if (value == null || isEmptyCollection(value)) {
            return Optional.empty();
        }
        if (!Words.isScalar(value)) {
            throw wrong(key, "a string");
        }
        return Optional.of(value.toString()).filter(text -> !text.isEmpty());
    }

    /** A command or a file name. Unlike in {@link #text}, false and 0 mean that there is none. */
    public Optional<String> textUnlessOff(String key) {
        return EmptyValue.is(values.get(key)) ? Optional.empty() : text(key);
    }

    private static boolean isEmptyCollection(Object value) {
        return !Words.isScalar(value) && EmptyValue.is(value);
    }

    /** Likewise, or what holds without it. */
    public String usually(String key) {
        return text(key).orElseGet(() -> usual(key));
    }

    /** What holds without a value. */
    public String usual(String key) {
        return declared(pathOf(key)).usual();
    }

    /** A value that its declaration allows; what it does not is told by {@link ConfigSchema}. */
    public Optional<Object> allowed(String key) {
        return value(key)
                .filter(
                        value ->
                                ValueCheck.objection(declared(pathOf(key)).type(), value)
                                        .isEmpty());
    }

    public boolean flag(String key) {
        Object value = given(key);
        return !EmptyValue.is(value)
                && Words.flag(value).orElseThrow(() -> wrong(key, "a boolean"));
    }

    public long integer(String key) {
        return Words.rounded(given(key)).orElseThrow(() -> wrong(key, "a whole number"));
    }

    private Object given(String key) {
        return value(key).orElseGet(() -> usual(key));
    }

    private static Setting declared(String path) {
        return Declarations.at(path)
                .orElseThrow(() -> new IllegalArgumentException(path + " is not declared"));
    }

    /** A YAML list of scalars. */
    public List<String> lines(String key) {
        Object value = values.get(key);
        if (EmptyValue.is(value)) {
            return List.of();
        }
        if (!(value instanceof List<?> items) || !items.stream().allMatch(Words::isScalar)) {
            throw wrong(key, "a list of strings");
        }
        return items.stream().filter(item -> item != null).map(String::valueOf).toList();
    }

    /** A YAML list, or comma-separated text. */
    public List<String> list(String key) {
        Object value = values.get(key);
        return value instanceof List || EmptyValue.is(value)
                ? lines(key)
                : Words.split(text(key).orElse(""));
    }

    /** A mapping; an absent one, or one without a value, is empty. */
    public YamlSection section(String key) {
        Object value = values.get(key);
        if (EmptyValue.is(value)) {
            return new YamlSection(pathOf(key), Map.of(), places);
        }
        if (!(value instanceof Map<?, ?> map)) {
            throw wrong(key, "a mapping of keys");
        }
        return new YamlSection(pathOf(key), Json.keyed(map), places);
    }

    /** A mapping of scalars as text, in file order, without those that have no value. */
    public Map<String, String> texts(String key) {
        YamlSection section = section(key);
        Map<String, String> texts = new LinkedHashMap<>();
        section.values.forEach(
                (name, value) -> {
                    if (value != null && !Words.isScalar(value)) {
                        throw section.wrong(name, "a string");
                    }
                    if (value != null) {
                        texts.put(name, value.toString());
                    }
                });
        return texts;
    }

    public Optional<HostPort> hostPort(String key, int defaultPort) {
        return text(key)
                .map(
                        text -> {
                            try {
                                return HostPort.parse(text, defaultPort);
                            } catch (IllegalArgumentException e) {
                                throw refused(
                                        key,
                                        " must be host:port, but is \"" + text + "\"; correct it");
                            }
                        });
    }

    /** One of several words, in lower case. */
    public String word(String key) {
        return wordOf(pathOf(key), key);
    }

    /** One of the words that are declared at another path. */
    public String wordOf(String path, String key) {
        Setting declared = declared(path);
        String word = textUnlessOff(key).orElse(declared.usual());
        if (declared.type().words().stream().noneMatch(word::equalsIgnoreCase)) {
            throw wrong(key, "one of " + String.join(", ", declared.type().words()));
        }
        return word.toLowerCase(Locale.ROOT);
    }

    public String pathOf(String key) {
        return path.isEmpty() ? key : path + "." + key;
    }

    public String place(String key) {
        return places.of(pathOf(key));
    }

    public ConfigException missing(String key, String what) {
        List<String> variable = new ArrayList<>(List.of("PATRONI"));
        variable.addAll(List.of(pathOf(key).toUpperCase(Locale.ROOT).split("\\.")));
        return refused(
                key,
                " is missing; set it to "
                        + what
                        + ", in the file or as "
                        + String.join("_", variable));
    }

    public ConfigException wrong(String key, String wanted) {
        return refused(
                key, " must be " + wanted + ", but is " + kind(values.get(key)) + "; correct it");
    }

    public ConfigException refused(String key, String why) {
        return new ConfigException(pathOf(key), told(key, why));
    }

    /** Something about a setting, with its place. */
    public String told(String key, String what) {
        return pathOf(key) + what + " (" + place(key) + ")";
    }

    private static String kind(Object value) {
        if (value instanceof Map) {
            return "a mapping";
        }
        if (value instanceof List) {
            return "a list";
        }
        if (value instanceof Boolean) {
            return "a boolean";
        }
        return value instanceof Number ? "an invalid number" : "an invalid string";
    }
}
