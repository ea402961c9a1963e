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
 * What was found in a configuration that was read to be checked.
 *
 * @param document as it is merged from files and environment
 * @param places where its keys stand
 * @param problems all that is wrong
 * @param remarks one sentence each on what is allowed and perhaps not meant
 * @param config empty if a member could not start with it
 */
public record ConfigCheck(
        Map<String, Object> document,
        Places places,
        List<Problem> problems,
        List<String> remarks,
        Optional<LocalConfig> config) {
    public ConfigCheck {
        problems = List.copyOf(problems);
        remarks = List.copyOf(remarks);
    }

    /** Of a file that could not be read as one. */
    public static ConfigCheck unreadable(ConfigException why) {
        return new ConfigCheck(
                Map.of(),
                new Places(Map.of(), ""),
                List.of(new Problem(Grade.ERROR, "", why.getMessage(), "")),
                List.of(),
                Optional.empty());
    }

    /** The value at a dotted path, if there is one. */
    public Optional<Object> value(String path) {
        Object value = document;
        for (String key : path.split("\\.")) {
            value = value instanceof Map<?, ?> map ? map.get(key) : null;
        }
        return Optional.ofNullable(value);
    }

    /** Likewise, if it is a text that is not empty. */
    public Optional<String> text(String path) {
        return value(path)
                .filter(Words::isScalar)
                .map(Object::toString)
                .filter(text -> !text.isEmpty());
    }

    /** Likewise, as an address. */
    public Optional<HostPort> address(String path, int defaultPort) {
        try {
            return text(path).map(text -> HostPort.parseListen(text, defaultPort));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // it is among the problems
        }
    }

    /** What speaks against a value, on the machine that the member is to run on. */
    public Problem problem(Grade grade, String path, String why) {
        String shown = value(path).map(Problem::shown).orElse("");
        return new Problem(grade, path, path + " " + shown + " " + why, places.nearest(path));
    }
}
