package io.matriarch.engine.config.value;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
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

    /** Something to know that keeps nothing from working. */
    public static Problem odd(String path, String text, String place) {
        return new Problem(Grade.WARNING, path, path + ": " + text, place);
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

    /** Whether a sentence is about the same setting. */
    public boolean isTopicOf(String remark) {
        // A short name is a word of its own in many a sentence; a sentence about it begins with it.
        String begin = path.contains(".") ? "(^| )" : "^";
        return !path.isEmpty()
                && Pattern.compile(begin + Pattern.quote(path) + "(?![\\w-]|\\.\\w)")
                        .matcher(remark)
                        .find();
    }

    /** The same for who writes the setting without this prefix. */
    public Problem without(String prefix) {
        return new Problem(
                grade, path.substring(prefix.length()), text.substring(prefix.length()), place);
    }

    @Override
    public String toString() {
        return place.isEmpty() ? text : text + " (" + place + ")";
    }
}
