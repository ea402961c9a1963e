package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Suggestion;
import io.matriarch.engine.config.value.Places;
import io.matriarch.engine.config.value.Problem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reads the keys of one mapping in {@code cluster.yml}.
 *
 * @param problems collects the unknown keys of the whole file
 * @param prefix the mapping's path with a final dot, or empty text for the top level
 * @param owner what a message calls the mapping, such as {@code member node1}
 */
record SpecMapping(
        Places places,
        List<Problem> problems,
        String prefix,
        String owner,
        Map<String, Object> values) {
    private static final Map<Class<?>, String> TYPES =
            Map.of(
                    String.class,
                    "text",
                    Integer.class,
                    "a number",
                    Boolean.class,
                    "true or false",
                    List.class,
                    "a list",
                    Map.class,
                    "a mapping");

    /** A mapping that is the value of this key, or an item of its list. */
    SpecMapping nested(String key, String name, Map<String, Object> mapping) {
        return new SpecMapping(places, problems, prefix + key + ".", name, mapping);
    }

    /**
     * Reports each other key as unknown.
     *
     * @param keys separated by spaces
     */
    SpecMapping allowing(String keys) {
        List<String> known = List.of(keys.split(" "));
        for (String key : values.keySet()) {
            if (!known.contains(key)) {
                String hint =
                        MisplacedKeys.hintFor(key)
                                .or(() -> Suggestion.of(key, known))
                                .orElse(
                                        known.contains("settings")
                                                ? " A member's configuration belongs under \"settings\"."
                                                : "");
                problems.add(
                        new Problem(
                                Problem.Grade.UNKNOWN,
                                key,
                                prefix + key + ": unknown key." + hint,
                                places.of(prefix + key)));
            }
        }
        return this;
    }

    <T> Optional<T> optional(String key, Class<T> type) {
        if (values.get(key) != null && !type.isInstance(values.get(key))) {
            throw error(key, "must be " + TYPES.get(type));
        }
        return Optional.ofNullable(type.cast(values.get(key)));
    }

    <T> T required(String key, Class<T> type) {
        String hint = prefix.isEmpty() ? MisplacedKeys.hintForMissing(key, places) : "";
        return optional(key, type).orElseThrow(() -> error(key, "is missing" + hint));
    }

    /** Also lists the unknown keys, because one of them can be this key with a typo. */
    CtlError error(String key, String reason) {
        return new CtlError(
                "Could not read %s: \"%s\"%s %s"
                                .formatted(
                                        places.otherwise(),
                                        key,
                                        owner.isEmpty() ? "" : " of " + owner,
                                        reason)
                        + problems.stream().map(it -> "\n  " + it).collect(Collectors.joining()));
    }
}
