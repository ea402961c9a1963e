package io.matriarch.cli.generate;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** Finds valid YAML that loses a part of what was written. */
final class YamlMistakes {
    /**
     * A key that is in a mapping twice. YAML keeps only the second value.
     *
     * @param lost the paths that only the first value has, and the names that only it has, such as
     *     {@code members.name=node1}
     */
    record Duplicate(String path, int firstLine, int secondLine, List<String> lost) {}

    final List<Duplicate> duplicates = new ArrayList<>();

    /** The lines on which a secret without quotes is followed by a comment, by its path. */
    final Map<String, Integer> cutSecrets = new LinkedHashMap<>();

    private final int[] text;

    YamlMistakes(String text, Node root) {
        this.text = text.codePoints().toArray();
        visit("", root);
    }

    private void visit(String path, Node node) {
        if (node instanceof SequenceNode list) {
            list.getValue().forEach(item -> visit(path, item));
        }
        Map<String, NodeTuple> seen = new HashMap<>();
        for (NodeTuple entry : entries(node)) {
            String child = child(path, entry);
            NodeTuple first = seen.put(child, entry);
            if (first != null) {
                Set<String> kept = leaves(child, entry.getValueNode()).collect(Collectors.toSet());
                List<String> lost =
                        leaves(child, first.getValueNode())
                                .filter(it -> !kept.contains(it))
                                .toList();
                if (lost.stream().noneMatch(it -> it.contains(".name="))
                        && !items(entry.getValueNode()).containsAll(items(first.getValueNode()))) {
                    lost = List.of(child);
                }
                duplicates.add(new Duplicate(child, line(first), line(entry), lost));
            }
            if (SettingsFile.isSecret(child)
                    && entry.getValueNode() instanceof ScalarNode value
                    && value.isPlain()
                    && !value.getValue().isEmpty()
                    && commentFollows(value.getEndMark())) {
                cutSecrets.put(child, line(entry));
            }
            visit(child, entry.getValueNode());
        }
    }

    private boolean commentFollows(Mark end) {
        int at = end.getIndex();
        while (at < text.length && (text[at] == ' ' || text[at] == '\t')) {
            at++;
        }
        return at < text.length && text[at] == '#';
    }

    private static Stream<String> leaves(String path, Node node) {
        if (node instanceof ScalarNode value) {
            return Stream.of(path.endsWith(".name") ? path + "=" + value.getValue() : path);
        }
        return node instanceof SequenceNode list
                ? Stream.concat(
                        Stream.of(path),
                        list.getValue().stream().flatMap(item -> leaves(path, item)))
                : entries(node).stream()
                        .flatMap(entry -> leaves(child(path, entry), entry.getValueNode()));
    }

    /** The texts and keys in a list; none for another node. */
    private static List<String> items(Node node) {
        return node instanceof SequenceNode list
                ? list.getValue().stream()
                        .flatMap(
                                item ->
                                        item instanceof ScalarNode value
                                                ? Stream.of(value.getValue())
                                                : leaves("", item))
                        .toList()
                : List.of();
    }

    private static List<NodeTuple> entries(Node node) {
        return node instanceof MappingNode mapping
                ? mapping.getValue().stream()
                        .filter(entry -> entry.getKeyNode() instanceof ScalarNode)
                        .toList()
                : List.of();
    }

    private static String child(String path, NodeTuple entry) {
        return (path.isEmpty() ? "" : path + ".") + ((ScalarNode) entry.getKeyNode()).getValue();
    }

    private static int line(NodeTuple entry) {
        return entry.getKeyNode().getStartMark().getLine() + 1;
    }
}
