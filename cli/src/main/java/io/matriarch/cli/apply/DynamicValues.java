package io.matriarch.cli.apply;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.config.value.Words;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A dynamic configuration, and its values by their paths. A list is one value. Immutable. */
final class DynamicValues {
    private final Map<String, Object> document;
    private final TreeMap<SettingPath, Object> values = new TreeMap<>();

    DynamicValues(Map<String, Object> document) {
        this.document = document;
        add(new SettingPath(List.of()), document);
    }

    private void add(SettingPath path, Object value) {
        if (path.isSlot()) {
            values.put(path, value == null ? Map.of() : value);
        } else if (value instanceof Map<?, ?> map) {
            Json.keyed(map).forEach((key, inner) -> add(path.child(key), inner));
        } else if (value != null) {
            values.put(path, value);
        }
    }

    /** The paths that have a value in any of these. */
    static Set<SettingPath> paths(List<DynamicValues> all) {
        Set<SettingPath> paths = new TreeSet<>();
        all.forEach(it -> paths.addAll(it.values.keySet()));
        return paths;
    }

    Map<String, Object> document() {
        return document;
    }

    Optional<Object> get(SettingPath path) {
        return Optional.ofNullable(values.get(path));
    }

    boolean agrees(DynamicValues other, SettingPath path) {
        return plain(values.get(path)).equals(plain(other.values.get(path)));
    }

    /** Without differences in spelling, such as {@code true} and {@code 'on'}. */
    private static Optional<Object> plain(Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<String, Object> plain = new HashMap<>(Json.keyed(map));
            plain.replaceAll((key, inner) -> plain(inner));
            return Optional.of(plain);
        }
        if (value instanceof List<?> items) {
            return Optional.of(items.stream().map(DynamicValues::plain).toList());
        }
        return Optional.ofNullable(value)
                .map(it -> Words.guc(Words.flag(it).map(Object.class::cast).orElse(it)));
    }

    /** This configuration, with what the source has or lacks at these paths. */
    DynamicValues with(DynamicValues source, List<SettingPath> paths) {
        Map<String, Object> result = document;
        for (SettingPath path : paths) {
            if (values.containsKey(path)) {
                // With the spelling that this document has.
                result = DynamicConfig.patch(result, values.ceilingKey(path).patch(null));
            }
        }
        for (SettingPath path : paths) {
            if (source.values.containsKey(path)) {
                result = DynamicConfig.patch(result, path.patch(source.values.get(path)));
            }
        }
        return new DynamicValues(result);
    }
}
