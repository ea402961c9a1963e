package io.matriarch.engine.config;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The DCS plug-ins that were found, as far as the configuration must know them.
 *
 * @param sections each word that selects a plug-in, sorted, with the keys that the plug-in declares
 * @param unusable why others cannot be used, by the name of their folder or jar, sorted. Which
 *     section selects them is not known: only a plug-in that can be loaded tells its name
 */
public record PlugIns(Map<String, Set<String>> sections, Map<String, String> unusable) {
    /** Nothing was looked for. */
    public static final PlugIns NONE = new PlugIns(Map.of(), Map.of());

    public PlugIns {
        sections = Collections.unmodifiableMap(new TreeMap<>(sections));
        unusable = Collections.unmodifiableMap(new TreeMap<>(unusable));
    }

    /** The words that select a plug-in, sorted. */
    public Set<String> names() {
        return sections.keySet();
    }
}
