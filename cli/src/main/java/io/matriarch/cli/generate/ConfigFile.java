package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.engine.config.dynamic.ConfigText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * A generated YAML file. Its first line has a checksum, which tells a manual edit from a change of
 * {@code cluster.yml}.
 *
 * @param document empty if the text is not a YAML mapping
 * @param settings the same by their dotted paths
 */
public record ConfigFile(String text, Map<String, Object> document, Map<String, Object> settings) {
    private static final String HEADER =
            "# Generated from cluster.yml; make changes there. Checksum: ";

    static String generate(Map<String, Object> document) {
        return withHeader(ClusterConfigs.text(document));
    }

    private static String withHeader(String body) {
        CRC32 checksum = new CRC32();
        checksum.update(body.getBytes(StandardCharsets.UTF_8));
        return HEADER + Long.toHexString(checksum.getValue()) + "\n" + body;
    }

    static String body(String text) {
        return text.startsWith(HEADER) ? text.substring(text.indexOf('\n') + 1) : text;
    }

    public static ConfigFile of(String text) {
        try {
            Map<String, Object> document = YamlText.parseMapping(text, "the file");
            return new ConfigFile(text, document, ConfigText.flat(document));
        } catch (CtlError e) {
            // Callers report a file without settings. The parser's message can quote a password.
            return new ConfigFile(text, Map.of(), Map.of());
        }
    }

    public boolean hasChecksum() {
        return text.contains(HEADER);
    }

    /** The value as text; empty text if it is not set. */
    public String get(String path) {
        return settings.getOrDefault(path, "").toString();
    }

    public List<String> list(String path) {
        return settings.get(path) instanceof List<?> items
                ? items.stream().map(String::valueOf).toList()
                : List.of();
    }

    /** The paths of the settings that differ. */
    public List<String> changesTo(ConfigFile next) {
        return Stream.concat(settings.keySet().stream(), next.settings.keySet().stream())
                .distinct()
                .filter(path -> !Objects.equals(settings.get(path), next.settings.get(path)))
                .sorted()
                .toList();
    }

    /** One line for each setting that differs, without secrets. */
    public List<String> differenceTo(ConfigFile next) {
        return changesTo(next).stream()
                .map(path -> SettingText.change(path, value(path), next.value(path)))
                .toList();
    }

    /** One line for each setting, without secrets. */
    public String listing() {
        return settings.keySet().stream()
                .sorted()
                .map(
                        path ->
                                path
                                        + ": "
                                        + SettingText.of(path, value(path), Optional.empty())
                                        + "\n")
                .collect(Collectors.joining());
    }

    private Optional<Object> value(String path) {
        return Optional.ofNullable(settings.get(path));
    }

    /**
     * Whether replacing this file could undo a manual edit. A file of an earlier release has no
     * checksum, so it counts as edited if it would lose a setting.
     */
    public boolean isEdited(ConfigFile next) {
        return hasChecksum()
                ? !text.strip().equals(withHeader(body(text).strip() + "\n").strip())
                : !next.settings.keySet().containsAll(settings.keySet());
    }

    /** Tells the operator what {@code --overwrite} would do to this edited file. */
    public String editTo(ConfigFile next, String name) {
        return differenceTo(next).stream()
                .collect(
                        Collectors.joining(
                                "\n      ",
                                name
                                        + " was edited; copy the edit into cluster.yml, or use --overwrite to make these changes:\n      ",
                                ""));
    }
}
