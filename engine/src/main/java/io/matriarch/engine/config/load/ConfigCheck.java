package io.matriarch.engine.config.load;

import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.config.value.Places;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.config.value.Problem.Grade;
import io.matriarch.engine.config.value.Words;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of validating a configuration, for {@code --validate-config} and {@code apply}.
 *
 * @param document as it is merged from files and environment
 * @param places where its keys are written
 * @param problems invalid values, refusals and unknown keys
 * @param warnings about values that are not used as they are written, or are probably mistakes
 * @param config empty if a member could not start with it
 */
public record ConfigCheck(
        Map<String, Object> document,
        Places places,
        List<Problem> problems,
        List<Problem> warnings,
        Optional<LocalConfig> config) {
    public ConfigCheck {
        problems = List.copyOf(problems);
        warnings = List.copyOf(warnings);
    }

    /** For a file that could not be read or parsed. */
    public static ConfigCheck unreadable(ConfigException why) {
        return new ConfigCheck(
                Map.of(),
                Places.NONE,
                List.of(new Problem(Grade.ERROR, "", why.getMessage(), "")),
                List.of(),
                Optional.empty());
    }

    /** The warnings as sentences, except those for a setting that has a problem. */
    public List<String> remarks() {
        return remarks(problems);
    }

    /** The warnings as sentences, except those for a setting with one of these problems. */
    public List<String> remarks(List<Problem> reported) {
        return warnings.stream()
                .filter(it -> !it.isAmong(reported))
                .map(Problem::toString)
                .toList();
    }

    /** The value at a dotted path, if there is one. */
    public Optional<Object> value(String path) {
        Object value = document;
        for (String key : path.split("\\.")) {
            value = value instanceof Map<?, ?> map ? map.get(key) : null;
        }
        return Optional.ofNullable(value);
    }

    /** The value as text, if it is a scalar that is not empty. */
    public Optional<String> text(String path) {
        return value(path)
                .filter(Words::isScalar)
                .map(Object::toString)
                .filter(text -> !text.isEmpty());
    }

    /** The value as an address, if it is a valid one. */
    public Optional<HostPort> address(String path, int defaultPort) {
        try {
            return text(path).map(text -> HostPort.parseListen(text, defaultPort));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // it is among the problems
        }
    }

    /** A problem that a value has on the member's host. */
    public Problem problem(Grade grade, String path, String why) {
        String shown = value(path).map(Problem::shown).orElse("");
        return new Problem(grade, path, path + " " + shown + " " + why, places.nearest(path));
    }
}
