package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.engine.config.dynamic.ConfigText;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * A generated YAML file. Its first line has a checksum, which tells a manual edit from a change of
 * {@code cluster.yml}.
 *
 * @param settings by their dotted paths; empty if the text is not a YAML mapping
 * @param masked the same without secrets
 */
public record ConfigFile(String text, Map<String, Object> settings, Map<String, Object> masked) {
    private static final String HEADER =
            "# Generated from cluster.yml; make changes there. Checksum: ";
    private static final Pattern SECRET_PATH = Pattern.compile("(?i).*(password|secret|token|key)");

    /** In a pg_hba rule or a command, such as {@code ldapbindpasswd=}. */
    private static final Pattern SECRET_OPTION =
            Pattern.compile("(?i)((?:pass|secret|token|key)\\w{0,20}=)(\"[^\"]*\"|'[^']*'|\\S+)");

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
            return new ConfigFile(
                    text, ConfigText.flat(document), ConfigText.flat(ConfigText.shown(document)));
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
                .map(
                        path ->
                                "%s: %s -> %s"
                                        .formatted(path, show(path, next), next.show(path, this)))
                .toList();
    }

    /** One line for each setting, without secrets. */
    public String listing() {
        ConfigFile empty = new ConfigFile("", Map.of(), Map.of());
        return changesTo(empty).stream()
                .map(path -> path + ": " + show(path, empty) + "\n")
                .collect(Collectors.joining());
    }

    /** Of a list, only the items that the other file lacks, unless just their order differs. */
    private String show(String path, ConfigFile other) {
        if (!settings.containsKey(path)) {
            return "(not set)";
        }
        Object value = masked.get(path);
        if (value instanceof List<?> items
                && other.masked.get(path) instanceof List<?> others
                && !new HashSet<>(items).equals(new HashSet<>(others))) {
            value =
                    items.stream()
                            .map(item -> others.contains(item) ? "..." : item)
                            .distinct()
                            .toList();
        }
        return SECRET_PATH.matcher(path).matches() || value == null
                ? "******"
                : SECRET_OPTION.matcher(value.toString()).replaceAll("$1******");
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
