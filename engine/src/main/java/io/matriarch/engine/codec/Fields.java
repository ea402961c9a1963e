package io.matriarch.engine.codec;

import io.matriarch.engine.model.Lsn;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Lenient access to what others wrote: a field of the wrong type reads as absent. */
public record Fields(Map<String, Object> values) {
    static final Fields NONE = new Fields(Map.of());

    /** The object that the text holds; empty if it holds none. */
    static Optional<Fields> parse(String text) {
        return parseValue(text).filter(Map.class::isInstance).map(Fields::parsed);
    }

    /** The parser has made this map for nobody else, with texts as keys. */
    @SuppressWarnings("unchecked")
    private static Fields parsed(Object map) {
        return new Fields((Map<String, Object>) map);
    }

    /** Whatever JSON the text holds; empty for null and for what is no JSON. */
    static Optional<Object> parseValue(String text) {
        try {
            return Optional.ofNullable(Json.value(text));
        } catch (IllegalArgumentException e) {
            // Malformed values of others read as absent (rule R5).
            return Optional.empty();
        }
    }

    boolean has(String key) {
        return values.get(key) != null;
    }

    /** A scalar as text; absent if empty. */
    public Optional<String> text(String key) {
        Object value = values.get(key);
        return value == null || value instanceof Map || value instanceof List
                ? Optional.empty()
                : Optional.of(value.toString()).filter(text -> !text.isEmpty());
    }

    Optional<Fields> object(String key) {
        return values.get(key) instanceof Map<?, ?> map
                ? Optional.of(new Fields(Json.keyed(map)))
                : Optional.empty();
    }

    /** A number, or text that is one. */
    public Optional<Long> number(String key) {
        return number(values.get(key));
    }

    public static Optional<Long> number(Object value) {
        if (value instanceof Integer || value instanceof Long) {
            return Optional.of(((Number) value).longValue());
        }
        if (value instanceof Double real) {
            return Optional.of(real.longValue());
        }
        if (value instanceof String text && text.trim().matches("-?[0-9]{1,18}")) {
            return Optional.of(Long.parseLong(text.trim()));
        }
        return Optional.empty();
    }

    /** A position that is known: absent if zero or negative. */
    Optional<Lsn> position(String key) {
        return number(key).filter(bytes -> bytes > 0).map(Lsn::new);
    }

    public int integer(String key) {
        return number(key).filter(n -> n >= 0 && n <= Integer.MAX_VALUE).orElse(0L).intValue();
    }

    /** Present and neither false, zero nor empty. */
    public boolean truthy(String key) {
        return isTruthy(values.get(key));
    }

    public static boolean isTruthy(Object value) {
        if (value instanceof Number number) {
            return number.doubleValue() != 0;
        }
        return value != null
                && !Boolean.FALSE.equals(value)
                && !"".equals(value)
                && !List.of().equals(value)
                && !Map.of().equals(value);
    }

    /**
     * @throws IllegalArgumentException if the text is absent
     */
    public String required(String key) {
        return text(key)
                .orElseThrow(
                        () -> new IllegalArgumentException("field \"" + key + "\" is missing"));
    }

    /** An object, which has no fields if it is absent. */
    public Fields child(String key) {
        return object(key).orElse(NONE);
    }

    /** The objects in a list. */
    public List<Fields> children(String key) {
        return items(key)
                .filter(Map.class::isInstance)
                .map(item -> new Fields(Json.keyed((Map<?, ?>) item)))
                .toList();
    }

    public List<String> texts(String key) {
        return items(key).map(String::valueOf).toList();
    }

    private Stream<?> items(String key) {
        return values.get(key) instanceof List<?> list ? list.stream() : Stream.empty();
    }
}
