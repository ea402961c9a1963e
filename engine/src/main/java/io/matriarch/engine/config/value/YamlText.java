package io.matriarch.engine.config.value;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * YAML 1.1 as the peer's parser reads it: booleans by word, octal and base 60 numbers, floats only
 * with a dot, dates as text, the last of two equal keys.
 *
 * @param value what the text holds; null for an empty text
 * @param places dotted path of each key to {@code file:line:column}
 * @param warnings keys that are there twice
 */
public record YamlText(Object value, Map<String, String> places, List<String> warnings) {
    /**
     * @param source what messages call the text: a file, or a variable
     * @throws ConfigException if the text is not YAML, or exceeds a limit of {@link YamlLimits}
     */
    public static YamlText parse(String source, String text) {
        try {
            YamlLimits.check(text);
            Map<String, String> places = new HashMap<>();
            List<String> warnings = new ArrayList<>();
            Node root = yaml().compose(new StringReader(text));
            if (root != null) {
                new Walk(source, places, warnings).visit("", root);
            }
            return new YamlText(yaml().load(text), places, warnings);
        } catch (MarkedYAMLException e) {
            throw new ConfigException(sentence(source, e), e);
        } catch (YAMLException e) {
            throw new ConfigException(source + ": not valid YAML: " + firstLine(e.getMessage()), e);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(source + ": " + e.getMessage(), e);
        }
    }

    private static String sentence(String source, MarkedYAMLException e) {
        String place =
                e.getProblemMark() == null
                        ? source
                        : source
                                + ", line "
                                + (e.getProblemMark().getLine() + 1)
                                + ", column "
                                + (e.getProblemMark().getColumn() + 1);
        return place + ": not valid YAML: " + firstLine(e.getProblem()) + "; correct the file";
    }

    private static String firstLine(String text) {
        return text == null ? "unreadable" : text.lines().findFirst().orElse("unreadable");
    }

    private static Yaml yaml() {
        LoaderOptions options = YamlLimits.options();
        options.setAllowDuplicateKeys(true);
        options.setWarnOnDuplicateKeys(false);
        return YamlLimits.loader(options);
    }

    /** Finds the place of each key, and keys that are there twice. */
    private record Walk(String source, Map<String, String> places, List<String> warnings) {
        void visit(String path, Node node) {
            if (node instanceof MappingNode mapping) {
                mapping(path, mapping);
            } else if (node instanceof SequenceNode sequence) {
                sequence.getValue().forEach(item -> visit(path, item));
            }
        }

        private void mapping(String path, MappingNode mapping) {
            Set<String> seen = new HashSet<>();
            for (NodeTuple tuple : mapping.getValue()) {
                if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
                    continue;
                }
                boolean merge = key.getTag().equals(Tag.MERGE);
                String name =
                        merge || path.isEmpty() ? key.getValue() : path + "." + key.getValue();
                if (merge) {
                    visit(path, tuple.getValueNode());
                    continue;
                }
                if (!seen.add(key.getValue())) {
                    warnings.add(
                            name
                                    + " is set more than once; the last value is used ("
                                    + place(key)
                                    + ")");
                }
                places.put(name, place(key));
                visit(name, tuple.getValueNode());
            }
        }

        private String place(Node node) {
            Mark start = node.getStartMark();
            return source + ":" + (start.getLine() + 1) + ":" + (start.getColumn() + 1);
        }
    }

    /** SnakeYAML's scalars, less its dates and its floats without a dot. */
    static final class PeerResolver extends Resolver {
        private static final Pattern PEER_FLOAT =
                Pattern.compile(
                        "[-+]?[0-9][0-9_]*\\.[0-9_]*(?:[eE][-+][0-9]+)?"
                                + "|\\.[0-9][0-9_]*(?:[eE][-+][0-9]+)?"
                                + "|[-+]?[0-9][0-9_]*(?::[0-5]?[0-9])+\\.[0-9_]*"
                                + "|[-+]?\\.(?:inf|Inf|INF)"
                                + "|\\.(?:nan|NaN|NAN)");

        @Override
        protected void addImplicitResolvers() {
            addImplicitResolver(Tag.BOOL, BOOL, "yYnNtTfFoO", 10);
            addImplicitResolver(Tag.INT, INT, "-+0123456789");
            addImplicitResolver(Tag.FLOAT, PEER_FLOAT, "-+0123456789.");
            addImplicitResolver(Tag.MERGE, MERGE, "<", 10);
            addImplicitResolver(Tag.NULL, NULL, "~nN\0", 10);
            addImplicitResolver(Tag.NULL, EMPTY, null, 10);
        }
    }
}
