package io.matriarch.engine.config.load;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.schema.ConfigSection;
import io.matriarch.engine.config.schema.ConfigValidator;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.NearMiss;
import io.matriarch.spi.Section;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds the one section of the document that names the store. */
final class DcsSection {
    private final ConfigSection top;
    private final PlugIns plugIns;
    private final Set<String> names;

    DcsSection(ConfigSection top, PlugIns plugIns) {
        this.top = top;
        this.plugIns = plugIns;
        this.names = names(plugIns);
    }

    /**
     * The words that a store's section may have, sorted: the well-known ones, those of plug-ins,
     * and the folders of plug-ins that cannot be used, so that asking for one tells why.
     */
    static Set<String> names(PlugIns plugIns) {
        Set<String> names = new TreeSet<>(Declarations.stores());
        names.addAll(plugIns.names());
        // A folder may have any name, and must not make a section of something else a store's.
        Set<String> folders = new TreeSet<>(plugIns.unusable().keySet());
        folders.removeAll(ConfigValidator.keysExceptStores());
        names.addAll(folders);
        return names;
    }

    /** For each possible section, the keys that its plug-in declares. */
    Map<String, Set<String>> keys() {
        return names.stream()
                .collect(
                        Collectors.toMap(
                                name -> name,
                                name -> plugIns.sections().getOrDefault(name, Set.of())));
    }

    Section only() {
        List<String> present = names.stream().filter(top.values()::containsKey).toList();
        if (present.isEmpty()) {
            throw none();
        }
        if (present.size() > 1) {
            throw new ConfigException(
                    "more than one DCS section ("
                            + String.join(", ", present)
                            + "); keep the one that the whole cluster uses ("
                            + top.place(present.get(1))
                            + ")");
        }
        String name = present.get(0);
        return new Section(name, withoutNulls(top.section(name).values()));
    }

    private ConfigException none() {
        Set<String> available =
                plugIns.names().isEmpty() ? new TreeSet<>(Declarations.stores()) : plugIns.names();
        String meant = misspelt(available).or(this::unknown).orElse("; add a section for your DCS");
        // Which of them was meant, if any, cannot be told: it has no name but its folder's.
        String unusable =
                plugIns.unusable().isEmpty()
                        ? ""
                        : "; these plug-ins cannot be used: "
                                + String.join(", ", plugIns.unusable().values());
        return new ConfigException(
                "Can not find suitable configuration of distributed configuration store. Available"
                        + " implementations: "
                        + String.join(", ", available)
                        + meant
                        + unusable);
    }

    private Optional<String> misspelt(Set<String> available) {
        return top.values().keySet().stream()
                .flatMap(
                        key ->
                                NearMiss.nearest(key, available).stream()
                                        .map(
                                                name ->
                                                        "; "
                                                                + top.message(
                                                                        key,
                                                                        ": did you mean "
                                                                                + name
                                                                                + "?")))
                .findFirst();
    }

    /** The section of a plug-in that is not there: one that nobody else would read either. */
    private Optional<String> unknown() {
        return top.values().entrySet().stream()
                .filter(each -> each.getValue() == null || each.getValue() instanceof Map)
                .map(Map.Entry::getKey)
                .filter(key -> NearMiss.nearest(key, ConfigValidator.keysExceptStores()).isEmpty())
                .map(key -> "; no DCS plug-in named '" + key + "' (" + top.place(key) + ")")
                .reduce(String::concat);
    }

    private static Map<String, Object> withoutNulls(Map<String, Object> values) {
        Map<String, Object> kept = new LinkedHashMap<>();
        values.forEach(
                (key, value) -> {
                    if (value instanceof Map<?, ?> map) {
                        kept.put(key, withoutNulls(Json.keyed(map)));
                    } else if (value != null) {
                        kept.put(key, value);
                    }
                });
        return kept;
    }
}
