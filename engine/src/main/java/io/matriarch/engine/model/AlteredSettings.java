package io.matriarch.engine.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The parameters that {@code ALTER SYSTEM} has set on one member. They are not replicated.
 *
 * @param values by name; a text, which can contain a secret, is replaced by a short checksum
 */
public record AlteredSettings(Map<String, String> values) {

    /** Names the parameters that differ between two members, if both have reported theirs. */
    public static Optional<String> difference(
            Map<String, AlteredSettings> members, String leader, String successor) {
        if (!members.containsKey(leader) || !members.containsKey(successor)) {
            return Optional.empty();
        }
        AlteredSettings before = members.get(leader);
        AlteredSettings after = members.get(successor);
        List<String> changes =
                Stream.concat(before.values.keySet().stream(), after.values.keySet().stream())
                        .distinct()
                        .sorted()
                        .filter(name -> !before.value(name).equals(after.value(name)))
                        .map(
                                name ->
                                        "%s (%s -> %s)"
                                                .formatted(
                                                        name,
                                                        before.value(name),
                                                        after.value(name)))
                        .toList();
        return changes.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "values from ALTER SYSTEM change from %s to %s: %s"
                                .formatted(leader, successor, String.join(", ", changes)));
    }

    private String value(String name) {
        return values.getOrDefault(name, "not set");
    }
}
