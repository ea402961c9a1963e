package io.matriarch.engine.config.value;

import io.matriarch.engine.codec.Json;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Scalars as people write them: words for booleans, numbers in text, near misses. */
public final class Words {
    private Words() {}

    /** Whether a flag is on: a word that is neither yes nor no was written to turn it on. */
    public static boolean on(Object value) {
        return value != null && flag(value).orElse(!value.toString().isBlank());
    }

    /** on/true/yes/1 or off/false/no/0 in any case. */
    public static Optional<Boolean> flag(Object value) {
        switch (String.valueOf(value).trim().toLowerCase(Locale.ROOT)) {
            case "on":
            case "true":
            case "yes":
            case "1":
                return Optional.of(true);
            case "off":
            case "false":
            case "no":
            case "0":
                return Optional.of(false);
            default:
                return Optional.empty();
        }
    }

    /** A whole number, or text that is one. */
    public static Optional<Long> integer(Object value) {
        if (value instanceof Integer || value instanceof Long) {
            return Optional.of(((Number) value).longValue());
        }
        if (value instanceof Double real && real == Math.rint(real) && Math.abs(real) < 1e15) {
            return Optional.of(real.longValue());
        }
        if (value instanceof String text && text.trim().matches("[-+]?[0-9]{1,18}")) {
            return Optional.of(Long.parseLong(text.trim()));
        }
        return Optional.empty();
    }

    /**
     * Like {@link #integer}, but also hexadecimal, or with a fraction or an exponent. The number is
     * rounded half to even, as in PostgreSQL and Patroni.
     */
    public static Optional<Long> rounded(Object value) {
        return integer(value).or(() -> GucNumber.integer(String.valueOf(value), ""));
    }

    /**
     * Whole seconds for the timing of the lease. Patroni members must arrive at the same number:
     * they cut off a fraction, and accept only digits and underscores in a string.
     */
    public static Optional<Long> truncated(Object value) {
        if (value instanceof Double real) {
            return integer(real - real % 1);
        }
        return integer(
                value instanceof String text ? text.replaceAll("(?<=\\d)_(?=\\d)", "") : value);
    }

    public static boolean isScalar(Object value) {
        return !(value instanceof Map) && !(value instanceof Collection);
    }

    /** A scalar as the peer's text form, in which changes are judged. */
    public static String text(Object value) {
        if (value == null) {
            return "None";
        }
        if (value instanceof Boolean flag) {
            return flag ? "True" : "False";
        }
        return value instanceof Double ? Json.compact(value) : value.toString();
    }

    /** A scalar as PostgreSQL reads it. */
    public static String guc(Object value) {
        if (value instanceof Boolean flag) {
            return flag ? "on" : "off";
        }
        if (value instanceof Collection<?> items) {
            return String.join(", ", items.stream().map(Words::guc).toList());
        }
        return value instanceof Double ? Json.compact(value) : String.valueOf(value);
    }

    /** Comma-separated text as its items. */
    public static List<String> split(String text) {
        return Arrays.stream(text.split(","))
                .map(String::trim)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
