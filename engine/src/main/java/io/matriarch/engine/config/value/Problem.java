package io.matriarch.engine.config.value;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * One thing that is wrong with a configuration. Its text has the shape that the peer's has: {@code
 * log.level loud didn't pass validation: ...}, with the place behind it.
 *
 * @param path of the setting, dotted
 * @param text what is wrong, the path included
 * @param place {@code file:line:column}, or a variable; empty if there is none
 */
public record Problem(Grade grade, String path, String text, String place) {
    /** How bad it is. */
    public enum Grade {
        ERROR,
        /** Nobody reads this key: an error only where that was asked for. */
        UNKNOWN,
        WARNING
    }

    /** A value that is not allowed. */
    public static Problem wrong(String path, String value, String why, String place) {
        return new Problem(Grade.ERROR, path, path + " " + value + " " + why, place);
    }

    /** A value as the peer prints it. */
    public static String shown(Object value) {
        if (value instanceof List<?> items) {
            return items.stream()
                    .map(item -> item instanceof String ? "'" + shown(item) + "'" : shown(item))
                    .collect(Collectors.joining(", ", "[", "]"));
        }
        // What stands in a mapping may be a secret.
        return value instanceof Map ? "{...}" : Secrets.masked(Words.text(value));
    }

    /** A warning that is not about a single setting. */
    public static Problem warning(String text) {
        return new Problem(Grade.WARNING, "", text, "");
    }

    public static Problem of(ConfigException refusal) {
        return new Problem(Grade.ERROR, refusal.path(), refusal.getMessage(), "");
    }

    public boolean isError() {
        return grade == Grade.ERROR;
    }

    /** Whether one of the others is about the same setting. */
    public boolean isAmong(List<Problem> others) {
        return !path.isEmpty() && others.stream().anyMatch(other -> other.path.equals(path));
    }

    @Override
    public String toString() {
        return place.isEmpty() ? text : text + " (" + place + ")";
    }
}
