package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.engine.codec.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file with the values for which {@code cluster.yml} has {@code secret(NAME)}.
 *
 * @param values by their names
 */
public record Passwords(Map<String, String> values) {
    public static final String FILE = SecretFiles.PREFIX + "passwords.yml";
    static final Pattern REFERENCE = Pattern.compile("secret\\(([\\w.-]+)\\)");

    private static final String HEADER =
            "# The value of each secret(NAME) in cluster.yml. After an edit, run \"matriarchctl apply\".\n";

    /** None if the file does not exist. */
    static Passwords read(Path directory, Consumer<String> warnings) {
        Path file = directory.resolve(FILE);
        Map<String, String> values = new TreeMap<>();
        if (Files.exists(file)) {
            SettingsFile.read(file, warnings)
                    .values()
                    .forEach(
                            (name, value) -> {
                                if (!(value instanceof String text)) {
                                    throw new CtlError(
                                            "Could not read %s: \"%s\" must be text; put its value in quotes"
                                                    .formatted(file, name));
                                }
                                values.put(name, text);
                            });
        }
        return new Passwords(values);
    }

    /** The same text for the same values. */
    public String text() {
        return HEADER + YamlText.block(values);
    }

    /** The document of this file, with the values in place of the references. */
    Map<String, Object> resolve(Map<String, Object> document, Path file) {
        Map<String, Object> resolved = new LinkedHashMap<>();
        document.forEach((key, value) -> resolved.put(key, resolveValue(value, file)));
        return resolved;
    }

    private Object resolveValue(Object value, Path file) {
        return switch (value) {
            case Map<?, ?> map -> resolve(Json.keyed(map), file);
            case List<?> items -> items.stream().map(item -> resolveValue(item, file)).toList();
            case String text ->
                    REFERENCE
                            .matcher(text)
                            .replaceAll(it -> Matcher.quoteReplacement(value(it.group(1), file)));
            case null, default -> value;
        };
    }

    private String value(String name, Path file) {
        if (!values.containsKey(name)) {
            Path own = file.resolveSibling(FILE);
            throw new CtlError(
                    Files.exists(own)
                            ? "%s has secret(%s), but %s has no \"%2$s\"; add it, or get the newest copy of that directory"
                                    .formatted(file, name, own)
                            : "%s needs %s, which does not exist; git ignores that directory, so copy it here"
                                    .formatted(file, own));
        }
        return values.get(name);
    }

    /** Shows no value. */
    @Override
    public String toString() {
        return values.keySet().toString();
    }
}
