package io.matriarch.cli.generate;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.dynamic.ConfigText;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Replaces the secrets in the text of a {@code cluster.yml} with references. The comments stay.
 * Pure.
 */
final class SecretExtraction {
    /** In an access rule, a connection string or a command. A shell variable is no secret. */
    private static final Pattern OPTION =
            Pattern.compile(
                    "(?i)(\\w*(?:passwd|password|secrets?|token|access_key))=(?![\"']?\\$|secret\\()(\"[^\"]*\"|'[^']*'|[^\\s&\"']+)");

    private final String original;
    private final Map<String, String> passwords;

    /** By their positions. An alias is the node of its anchor. */
    private final TreeMap<Integer, Replacement> replacements = new TreeMap<>();

    private record Replacement(ScalarNode node, String path, String value) {}

    /**
     * @param known the values that have a name already
     */
    SecretExtraction(String text, Passwords known) {
        this.original = text;
        this.passwords = new TreeMap<>(known.values());
        visit("", SettingsFile.literalLoader().compose(new StringReader(text)));
    }

    /** The paths of the values that have a secret. */
    List<String> paths() {
        return replacements.values().stream().map(Replacement::path).distinct().toList();
    }

    Passwords passwords() {
        return new Passwords(passwords);
    }

    String text() {
        StringBuilder text = new StringBuilder(original);
        for (Replacement it : replacements.descendingMap().values()) {
            int start = original.offsetByCodePoints(0, it.node().getStartMark().getIndex());
            int end = original.offsetByCodePoints(0, it.node().getEndMark().getIndex());
            String anchor = it.node().getAnchor() == null ? "" : "&" + it.node().getAnchor() + " ";
            // A block scalar ends after its last line break.
            int length = original.substring(start, end).stripTrailing().length();
            text.replace(
                    start,
                    start + length,
                    anchor
                            + (Passwords.REFERENCE.matcher(it.value()).matches()
                                    ? it.value()
                                    : Json.compact(it.value())));
        }
        return text.toString();
    }

    private void visit(String path, Node node) {
        switch (node) {
            case MappingNode mapping -> {
                for (NodeTuple entry : mapping.getValue()) {
                    if (entry.getKeyNode() instanceof ScalarNode key) {
                        visit(
                                (path.isEmpty() ? "" : path + ".") + key.getValue(),
                                entry.getValueNode());
                    }
                }
            }
            case SequenceNode list -> list.getValue().forEach(item -> visit(path, item));
            case ScalarNode scalar -> {
                String value = withReferences(path, scalar);
                if (!value.equals(scalar.getValue())) {
                    replacements.put(
                            scalar.getStartMark().getIndex(), new Replacement(scalar, path, value));
                }
            }
            case null, default -> {}
        }
    }

    private String withReferences(String path, ScalarNode scalar) {
        String value = scalar.getValue();
        if (value.isEmpty()
                || scalar.isPlain() && value.matches("~|null|Null|NULL")
                || Passwords.REFERENCE.matcher(value).find()) {
            return value;
        }
        if (!SettingsFile.isSecret(path) && OPTION.matcher(value).find()) {
            return OPTION.matcher(value)
                    .replaceAll(
                            it ->
                                    Matcher.quoteReplacement(
                                            it.group(1)
                                                    + "="
                                                    + reference(it.group(1), it.group(2))));
        }
        return SettingsFile.isSecret(path) || isMasked(path, scalar)
                ? reference(nameOf(path), value)
                : value;
    }

    /** Whether the daemon hides this text, or a part of it, when it prints its configuration. */
    private static boolean isMasked(String path, ScalarNode scalar) {
        String setting = path.replaceFirst("^(members\\.)?settings\\.", "");
        Object shown =
                ConfigText.flat(
                                ConfigText.shown(
                                        NewClusterSettings.nested(setting, scalar.getValue())))
                        .get(setting);
        return !scalar.getValue().equals(shown)
                && (!scalar.isPlain()
                        || new Resolver()
                                .resolve(NodeId.scalar, scalar.getValue(), true)
                                .equals(Tag.STR));
    }

    /** Such as {@code superuser_password}. */
    private static String nameOf(String path) {
        List<String> keys = List.of(path.replace(".authentication.", ".").split("\\.")).reversed();
        return keys.size() > 1 && keys.getFirst().equals("password")
                ? keys.get(1) + "_password"
                : keys.getFirst();
    }

    private String reference(String wanted, String value) {
        String base = wanted.replaceAll("[^\\w-]", "_");
        String name = base;
        for (int number = 2; !passwords.getOrDefault(name, value).equals(value); number++) {
            name = base + "_" + number;
        }
        passwords.put(name, value);
        return "secret(" + name + ")";
    }
}
