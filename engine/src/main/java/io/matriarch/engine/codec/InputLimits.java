package io.matriarch.engine.codec;

import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Limits for each YAML or JSON document that an operator supplies: the configuration files, an
 * environment variable, the dynamic configuration, or the body of a REST API request. They are far
 * above the size of real documents, and low enough for the daemon's heap.
 */
public final class InputLimits {
    /** The size of the text. */
    public static final int MAX_BYTES = 1 << 20;

    /** How many mappings and lists may be nested. */
    public static final int MAX_DEPTH = 40;

    /** The number of scalars, lists and mappings. Keys do not count. */
    public static final int MAX_VALUES = 20_000;

    private InputLimits() {}

    /** A document exceeds a limit. The message is the reason, without the document's name. */
    public static final class Exceeded extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        private Exceeded(String reason) {
            super(reason);
        }
    }

    /**
     * @throws Exceeded if a text of this size is too large
     */
    public static void checkSize(long bytes) {
        if (bytes > MAX_BYTES) {
            throw new Exceeded("the size exceeds the limit of " + (MAX_BYTES >> 20) + " MB");
        }
    }

    /**
     * @throws Exceeded if the nesting or the number of values is over its limit
     */
    public static void checkStructure(int depth, long values) {
        checkStructure(depth, values, MAX_VALUES);
    }

    static void checkStructure(int depth, long values, int maxValues) {
        if (depth > MAX_DEPTH) {
            throw new Exceeded("the nesting exceeds the limit of " + MAX_DEPTH + " levels");
        }
        if (values > maxValues) {
            throw new Exceeded("the number of values exceeds the limit of " + maxValues);
        }
    }

    /**
     * Checks a document that was merged from several parts.
     *
     * @throws Exceeded if the nesting or the number of values is over its limit
     */
    public static void checkStructure(Map<String, Object> document) {
        count(document, 0, 0);
    }

    private static int count(Object value, int depth, int before) {
        Collection<?> items =
                value instanceof Map<?, ?> map
                        ? map.values()
                        : value instanceof Collection<?> list ? list : List.of();
        boolean nests = value instanceof Map || value instanceof Collection;
        int values = before + 1;
        checkStructure(nests ? depth + 1 : depth, values);
        for (Object item : items) {
            values = count(item, depth + 1, values);
        }
        return values;
    }
}
