package io.matriarch.engine.config.dynamic;

import io.matriarch.engine.codec.InputLimits;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.model.OtherSite;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What is refused before it is written to the dynamic configuration, by whatever way it comes. What
 * stands there already never keeps an operator from changing the rest. Pure.
 */
public final class ConfigChange {
    /** As PostgreSQL reads its file: two names at most, with one dot between them. */
    private static final Pattern PARAMETER =
            Pattern.compile(
                    "[A-Za-z_\\x80-\\uffff][\\w$\\x80-\\uffff]*"
                            + "(\\.[A-Za-z_\\x80-\\uffff][\\w$\\x80-\\uffff]*)?");

    private ConfigChange() {}

    /** One sentence with the way out, if the change must not be made. */
    public static Optional<String> refusal(Map<String, Object> before, Map<String, Object> after) {
        List<String> known = unwritable(before);
        return StandbyCluster.problem(after)
                .filter(problem -> !StandbyCluster.problem(before).equals(Optional.of(problem)))
                .or(
                        () ->
                                unwritable(after).stream()
                                        .filter(name -> !known.contains(name))
                                        .findFirst()
                                        .map(ConfigChange::unwritable))
                .or(() -> masked(before, after))
                .or(() -> unstorable(after));
    }

    /** Whether the change makes a primary cluster a standby cluster. */
    public static boolean demotes(Map<String, Object> before, Map<String, Object> after) {
        return OtherSite.of(before).isEmpty() && OtherSite.of(after).isPresent();
    }

    private static Optional<String> masked(Map<String, Object> before, Map<String, Object> after) {
        List<String> stored = ConfigMask.hiddenPaths(before);
        return ConfigMask.hiddenPaths(after).stream()
                .filter(path -> !stored.contains(path))
                .findFirst()
                .map(
                        path ->
                                "%s: \"%s\" stands for a value that the REST API has not shown; read the configuration with the REST API's credentials, and repeat the change"
                                        .formatted(path, ConfigMask.HIDDEN));
    }

    /** Members could not read the document back, or JSON cannot represent one of its numbers. */
    private static Optional<String> unstorable(Map<String, Object> document) {
        try {
            InputLimits.checkStructure(document);
            InputLimits.checkSize(Json.compact(document).length());
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of("cannot store the dynamic configuration: " + e.getMessage());
        }
    }

    /** One sentence for each value that members do not take as written, or for the whole. */
    public static List<String> warnings(Map<String, Object> document) {
        DynamicCheck check = DynamicCheck.of(document);
        Stream<Problem> unknownKeys =
                check.problems().stream().filter(it -> !it.isError() && check.refusal().isEmpty());
        return Stream.concat(unknownKeys, check.logged().stream()).map(Problem::toString).toList();
    }

    /** A value for which members leave the whole document out, and go on with the last good one. */
    public static Optional<String> unusable(Map<String, Object> document) {
        return DynamicCheck.of(document).refusal().map(Problem::text);
    }

    /**
     * Whether PostgreSQL's file can hold a parameter of this name; with another it cannot start.
     */
    static boolean isWritable(String parameter) {
        return PARAMETER.matcher(parameter).matches();
    }

    public static String unwritable(String parameter) {
        return "postgresql.parameters: \""
                + parameter
                + "\" is not a valid parameter name and would prevent PostgreSQL from starting; correct the name";
    }

    /** Parameters of the document that no file can hold. */
    public static List<String> unwritable(Map<String, Object> document) {
        if (!(document.get("postgresql") instanceof Map<?, ?> section)) {
            return List.of();
        }
        TreeSet<String> names = new TreeSet<>();
        section.forEach(
                (key, values) -> {
                    if (String.valueOf(key).startsWith("parameters")
                            && values instanceof Map<?, ?> parameters) {
                        names.addAll(Json.keyed(parameters).keySet());
                    }
                });
        names.removeIf(ConfigChange::isWritable);
        return List.copyOf(names);
    }
}
