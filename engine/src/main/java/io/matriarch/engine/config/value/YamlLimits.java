package io.matriarch.engine.config.value;

import io.matriarch.engine.codec.InputLimits;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.MappingStartEvent;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;
import org.yaml.snakeyaml.scanner.ScannerImpl;

/**
 * Checks a YAML text against {@link InputLimits} before it is loaded. An alias counts as a copy of
 * the value that it refers to, because the configuration is later merged, printed and stored
 * without aliases. Nothing is copied here, so the check takes linear time.
 */
public final class YamlLimits {
    /** The size of a value after all aliases in it are expanded. */
    private static final class Size {
        private long characters;
        private long values;
        private int depth;

        /** For a mapping or list that is being read. */
        private boolean open;

        private boolean mapping;
        private int children;
    }

    static {
        // JSON and Patroni's parser allow "\/". SnakeYAML has no option for it, only this table.
        // Every text is checked here before it is loaded.
        ScannerImpl.ESCAPE_REPLACEMENTS.put('/', "/");
    }

    private final Map<String, Size> anchors = new HashMap<>();
    private final Deque<Size> parents = new ArrayDeque<>();
    private long characters;
    private long values;

    private YamlLimits() {}

    /**
     * @throws IllegalArgumentException if a limit is exceeded, or an alias is recursive
     * @throws org.yaml.snakeyaml.error.YAMLException if the text is not YAML
     */
    public static void check(String text) {
        InputLimits.checkSize(text.length());
        YamlLimits limits = new YamlLimits();
        Parser parser = new ParserImpl(new StreamReader(text), options());
        while (!parser.checkEvent(Event.ID.StreamEnd)) {
            Event event = parser.getEvent();
            try {
                limits.count(event);
            } catch (IllegalArgumentException e) {
                String cause = event instanceof AliasEvent ? "at the alias in line " : "at line ";
                throw new IllegalArgumentException(
                        e.getMessage() + " " + cause + (event.getStartMark().getLine() + 1), e);
            }
        }
    }

    /** Options for loading a text that has passed the check. */
    public static LoaderOptions options() {
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(InputLimits.MAX_VALUES);
        return options;
    }

    /** A loader that gives an unquoted scalar the same type as Patroni's parser does. */
    public static Yaml loader(LoaderOptions options) {
        return loader(options, new YamlText.PeerResolver());
    }

    /** A loader whose resolver chooses the type of an unquoted scalar. */
    public static Yaml loader(LoaderOptions options, Resolver resolver) {
        DumperOptions unused = new DumperOptions();
        return new Yaml(
                new SafeConstructor(options), new Representer(unused), unused, options, resolver);
    }

    private void count(Event event) {
        if (event instanceof AliasEvent alias) {
            // The loader reports an undefined alias.
            Size target = anchors.getOrDefault(alias.getAnchor(), new Size());
            if (target.open) {
                throw new IllegalArgumentException("a value contains itself");
            }
            addToTotal(target);
            addToParent(target);
        } else if (event instanceof ScalarEvent scalar) {
            Size size = start(scalar);
            size.characters = scalar.getValue().length();
            size.values = isKey() ? 0 : 1;
            addToTotal(size);
            addToParent(size);
        } else if (event instanceof CollectionStartEvent collection) {
            Size size = start(collection);
            size.values = 1;
            size.depth = 1;
            size.open = true;
            size.mapping = event instanceof MappingStartEvent;
            addToTotal(size);
            parents.push(size);
        } else if (event instanceof CollectionEndEvent) {
            Size size = parents.pop();
            size.open = false;
            addToParent(size);
        }
    }

    private Size start(NodeEvent node) {
        Size size = new Size();
        if (node.getAnchor() != null) {
            anchors.put(node.getAnchor(), size);
        }
        return size;
    }

    private boolean isKey() {
        return !parents.isEmpty() && parents.peek().mapping && parents.peek().children % 2 == 0;
    }

    private void addToTotal(Size size) {
        characters += size.characters;
        values += size.values;
        InputLimits.checkSize(characters);
        InputLimits.checkStructure(parents.size() + size.depth, values);
    }

    private void addToParent(Size size) {
        Size parent = parents.peek();
        if (parent != null) {
            parent.children++;
            parent.characters += size.characters;
            parent.values += size.values;
            parent.depth = Math.max(parent.depth, size.depth + 1);
        }
    }
}
