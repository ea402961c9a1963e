package io.matriarch.engine.config.value;

import java.util.HashMap;
import java.util.Map;

/**
 * Where each key was written.
 *
 * @param byPath dotted path to {@code file:line:column} or a variable
 * @param otherwise what to say for a key that has no place of its own
 */
public record Places(Map<String, String> byPath, String otherwise) {
    /** For a document that is not in a file. */
    public static final Places NONE = new Places(Map.of(), "");

    public Places {
        byPath = Map.copyOf(byPath);
    }

    /** Where the key at a dotted path stands. */
    public String of(String path) {
        return byPath.getOrDefault(path, otherwise);
    }

    /** Likewise; for a key that is not there the place of what it belongs to. */
    public String nearest(String path) {
        String known = path;
        while (!byPath.containsKey(known) && known.contains(".")) {
            known = known.substring(0, known.lastIndexOf('.'));
        }
        return of(known);
    }

    /** The other's places win. */
    public Places with(Map<String, String> later) {
        Map<String, String> both = new HashMap<>(byPath);
        both.putAll(later);
        return new Places(both, otherwise);
    }
}
