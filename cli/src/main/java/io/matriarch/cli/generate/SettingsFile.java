package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.Places;
import io.matriarch.engine.config.value.YamlLimits;
import io.matriarch.engine.config.value.YamlText;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * {@code cluster.yml}, or a file for {@code --settings} or {@code --dcs}. It is read like a
 * member's file, with two exceptions: a name or a password is always text, and a key without a
 * value is ignored. Only an explicit {@code null} removes a default.
 */
public record SettingsFile(Map<String, Object> values, Places places) {
    private static final Pattern SECRET_KEY =
            Pattern.compile(
                    ".*password|token|(secret|access|encryption)_key|repo\\d+-.*-(pass|key|key-secret|token)");
    private static final Set<String> NAME_KEYS =
            Set.of("username", "name", "cluster", "site", "owner", Takeover.KEY);

    /** The parser's message for a password that begins with a special character quotes it. */
    private static final String QUOTED_VALUE =
            "(?s)(?<=not valid YAML: ).*(undefined alias|[ (]tag).*";

    public static SettingsFile read(Path file, Consumer<String> warnings) {
        return read(file, warnings, path -> false);
    }

    /**
     * @param essential whether it is an error if a duplicate key loses this path
     */
    static SettingsFile read(Path file, Consumer<String> warnings, Predicate<String> essential) {
        if (Files.notExists(file)) {
            throw new CtlError("Could not read \"%s\": it does not exist".formatted(file));
        }
        String text = ConfigLoader.text(file);
        YamlText yaml;
        try {
            yaml = ConfigLoader.parse(file, text);
        } catch (ConfigException e) {
            throw new CtlError(
                    e.getMessage()
                            .replaceFirst(
                                    QUOTED_VALUE, "put a value that begins with * or ! in quotes"));
        }
        if (!(yaml.value() instanceof Map<?, ?> map)) {
            throw new CtlError(file + " must be a YAML mapping");
        }
        YamlMistakes mistakes =
                new YamlMistakes(text, literalLoader().compose(new StringReader(text)));
        mistakes.duplicates.forEach(duplicate -> refuseLoss(file, duplicate, essential));
        yaml.warnings().forEach(warnings);
        mistakes.cutSecrets.forEach(
                (path, line) ->
                        warnings.accept(
                                "%s ends before the \"#\", which begins a comment (%s:%d); put the value in quotes"
                                        .formatted(path, file, line)));
        Places places = new Places(yaml.places(), file.toString());
        return new SettingsFile(
                new Reading(places, warnings).mapping("", map, literalLoader().load(text)), places);
    }

    static boolean isSecret(String path) {
        return SECRET_KEY.matcher(path.substring(path.lastIndexOf('.') + 1)).matches();
    }

    private static void refuseLoss(
            Path file, YamlMistakes.Duplicate duplicate, Predicate<String> essential) {
        String lost =
                duplicate.lost().stream()
                        .filter(essential)
                        .map(path -> path.replace("members.name=", "the member "))
                        .distinct()
                        .collect(Collectors.joining(", "));
        if (!lost.isEmpty()) {
            throw new CtlError(
                    "Could not read %s: %s is set in line %d and again in line %d, which would drop %s; %s"
                            .formatted(
                                    file,
                                    duplicate.path(),
                                    duplicate.firstLine(),
                                    duplicate.secondLine(),
                                    lost,
                                    duplicate.path().endsWith(".name")
                                            ? "begin each entry of the list with a dash"
                                            : "merge the two"));
        }
    }

    /** Loads each scalar as the text that was written. */
    static Yaml literalLoader() {
        Resolver onlyMerges =
                new Resolver() {
                    @Override
                    protected void addImplicitResolvers() {
                        addImplicitResolver(Tag.MERGE, MERGE, "<");
                    }
                };
        LoaderOptions options = YamlLimits.options();
        options.setWarnOnDuplicateKeys(false);
        return YamlLimits.loader(options, onlyMerges);
    }

    /** Walks the parsed document and the literal one together. */
    private record Reading(Places places, Consumer<String> warnings) {
        Map<String, Object> mapping(String prefix, Map<?, ?> parsed, Object literal) {
            Map<String, Object> result = new LinkedHashMap<>();
            for (Map.Entry<?, ?> entry : parsed.entrySet()) {
                String key = String.valueOf(entry.getKey());
                String path = prefix + key;
                Object written = literal instanceof Map<?, ?> map ? map.get(key) : null;
                boolean secret = isSecret(key);
                if (entry.getValue() == null && "".equals(written)) {
                    String message = "%s has no value (%s)".formatted(path, places.of(path));
                    if (secret) {
                        throw new CtlError(
                                message + "; put a password that begins with # or & in quotes");
                    }
                    warnings.accept(message + ", and is ignored");
                } else if (entry.getValue() != null
                        && written instanceof String
                        && (secret || NAME_KEYS.contains(key))) {
                    result.put(key, written);
                } else {
                    result.put(key, value(path, entry.getValue(), written));
                }
            }
            return result;
        }

        private Object value(String path, Object parsed, Object literal) {
            if (parsed instanceof List<?> items && literal instanceof List<?> written) {
                return IntStream.range(0, items.size())
                        .mapToObj(i -> value(path, items.get(i), written.get(i)))
                        .toList();
            }
            return parsed instanceof Map<?, ?> map ? mapping(path + ".", map, literal) : parsed;
        }
    }
}
