package io.matriarch.cli.generate;

import io.matriarch.engine.codec.Json;
import java.util.List;
import java.util.Map;

/**
 * The section {@code ssh}: how {@code apply} logs in to the hosts.
 *
 * @param values by their names in ssh_config, such as {@code user}
 */
public record SshOptions(Map<String, Object> values) implements Section {
    static SshOptions read(SpecMapping file) {
        Map<String, Object> values = Json.keyed(file.required("ssh", Map.class));
        values.forEach(
                (name, value) -> {
                    if (!name.matches("[A-Za-z0-9]+")
                            || value == null
                            || value instanceof Map
                            || value instanceof List) {
                        throw file.error(
                                "ssh." + name,
                                "must be an option of ssh with one value, such as \"user: deploy\""
                                        + MisplacedKeys.hintFor(name)
                                                .map(hint -> "." + hint)
                                                .orElse(""));
                    }
                });
        return new SshOptions(values);
    }

    @Override
    public Map<String, Object> document() {
        return Map.of("ssh", values);
    }

    /** Each as ssh expects it after {@code -o}. */
    public List<String> arguments() {
        return values.entrySet().stream()
                .map(
                        it ->
                                it.getKey()
                                        + "="
                                        + (it.getValue() instanceof Boolean on
                                                ? on ? "yes" : "no"
                                                : it.getValue()))
                .toList();
    }
}
