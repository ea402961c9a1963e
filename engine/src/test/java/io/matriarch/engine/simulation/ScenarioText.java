package io.matriarch.engine.simulation;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Reads and writes the values in a scenario file. */
final class ScenarioText {
    private ScenarioText() {}

    /** The error for anything malformed. The parser adds the file and the line. */
    static IllegalArgumentException expected(String what, String found) {
        return new IllegalArgumentException("expected " + what + ", but found \"" + found + "\"");
    }

    static String oneOf(Collection<String> words) {
        return "one of " + String.join(", ", words);
    }

    static List<String> words(String text) {
        return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+"));
    }

    static Duration seconds(String word) {
        if (!word.matches("\\d{1,5}(\\.\\d{1,3})?s")) {
            throw expected("seconds, such as 30s or 1.25s", word);
        }
        return Duration.parse("PT" + word);
    }

    static long megabytes(String word) {
        if (!word.matches("\\d{1,6}")) {
            throw expected("megabytes, such as 1500", word);
        }
        return Long.parseLong(word);
    }

    static String seconds(Duration time) {
        return BigDecimal.valueOf(time.toMillis(), 3).stripTrailingZeros().toPlainString() + "s";
    }

    /** Reads words such as {@code ttl=30}. A value is a boolean, an integer or a string. */
    static Map<String, Object> settings(List<String> words) {
        Map<String, Object> settings = new LinkedHashMap<>();
        for (String word : words) {
            if (!word.matches("[a-z_]+=\\w+")) {
                throw expected("a setting, such as synchronous_mode=quorum", word);
            }
            String[] parts = word.split("=");
            settings.put(parts[0], value(parts[1]));
        }
        return settings;
    }

    static String settings(Map<String, Object> settings) {
        return settings.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue())
                .collect(Collectors.joining(" "));
    }

    private static Object value(String word) {
        if (word.equals("true") || word.equals("false")) {
            return Boolean.valueOf(word);
        }
        return word.matches("\\d{1,9}") ? Integer.valueOf(word) : word;
    }
}
