package io.matriarch.engine.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds mistakes in the entries of {@code slots} and {@code ignore_slots}. Wrong indentation is the
 * most common one, and it can create a slot that retains WAL forever.
 */
final class SlotEntries {
    /** The attributes by which an entry of {@code ignore_slots} selects slots. */
    static final List<String> SELECTORS = List.of("name", "type", "database", "plugin");

    private static final Pattern NAME = Pattern.compile("[a-z0-9_]{1,63}");
    private static final Set<String> ATTRIBUTES =
            Set.of("type", "database", "plugin", "cluster_type");

    /** The other sections of the dynamic configuration whose value is a mapping. */
    private static final Set<String> OTHER_SECTIONS = Set.of("postgresql", "standby_cluster");

    private SlotEntries() {}

    /** Whether an entry of {@code slots} is an attribute that lost its indentation. */
    static boolean isStrayAttribute(String name, Object value) {
        return ATTRIBUTES.contains(name) && !isEmpty(value) && !(value instanceof Map);
    }

    /**
     * Why an entry of {@code slots} cannot be used.
     *
     * @param slots the whole section
     */
    static Optional<String> problem(String name, Object value, Map<?, ?> slots) {
        if (!NAME.matcher(name).matches()) {
            return Optional.of(
                    "must have a name of lower-case letters, digits and"
                            + " underscores, at most 63 characters long");
        }
        if (isEmpty(value)) {
            return mayHaveLostAttributes(slots)
                    ? Optional.of("is empty, and its attributes may be wrongly indented")
                    : Optional.empty();
        }
        if (!(value instanceof Map<?, ?> slot)) {
            return Optional.of("must be empty or a mapping such as {type: physical}");
        }
        if (slot.keySet().stream().noneMatch(SlotEntries::isAttribute)
                && (OTHER_SECTIONS.contains(name)
                        || slot.values().stream().anyMatch(Map.class::isInstance))) {
            return Optional.of("looks like a wrongly indented section, not like a slot");
        }
        return attributeProblem(slot);
    }

    /** An empty entry is a physical slot, so a stray {@code type: physical} changes nothing. */
    private static boolean mayHaveLostAttributes(Map<?, ?> slots) {
        return ATTRIBUTES.stream()
                .anyMatch(
                        name ->
                                isStrayAttribute(name, slots.get(name))
                                        && !"physical".equals(slots.get(name)));
    }

    private static Optional<String> attributeProblem(Map<?, ?> slot) {
        Object type = slot.get("type");
        if (type != null && !type.equals("physical") && !type.equals("logical")) {
            return Optional.of("must have the type physical or logical, but has " + type);
        }
        if ("logical".equals(type) && !decodes(slot)) {
            return Optional.of("is logical and needs both a database and a plugin");
        }
        Object cluster = slot.get("cluster_type");
        return cluster == null || cluster.equals("primary") || cluster.equals("standby")
                ? Optional.empty()
                : Optional.of("must have the cluster_type primary or standby, but has " + cluster);
    }

    static boolean decodes(Map<?, ?> slot) {
        return slot.get("database") != null && slot.get("plugin") != null;
    }

    /** One warning for each key of a usable entry of {@code slots} that has no effect. */
    static List<String> unknownAttributes(String path, Object value) {
        if (!(value instanceof Map<?, ?> slot)) {
            return List.of();
        }
        return slot.keySet().stream()
                .filter(key -> !isAttribute(key))
                .map(key -> unknownAttribute(path, key))
                .toList();
    }

    /** One warning for each part of {@code ignore_slots} that does not select what it seems to. */
    static List<String> ignoreProblems(Object value) {
        if (isEmpty(value)) {
            return List.of();
        }
        if (!(value instanceof List<?> entries)) {
            return List.of(
                    "ignore_slots must be a list, so it protects no slot; begin each entry with a dash");
        }
        List<String> problems = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            String path = "ignore_slots[" + i + "]";
            if (!(entries.get(i) instanceof Map<?, ?> entry)) {
                problems.add(
                        path
                                + " must be a mapping such as {name: my_slot}, so it protects no slot");
                continue;
            }
            entry.keySet().stream()
                    .filter(key -> !SELECTORS.contains(String.valueOf(key)))
                    .forEach(key -> problems.add(unknownAttribute(path, key)));
            if (!entry.isEmpty() && SELECTORS.stream().allMatch(key -> entry.get(key) == null)) {
                problems.add(
                        path + " has no name, type, database or plugin, so it matches every slot");
            }
        }
        return problems;
    }

    private static String unknownAttribute(String path, Object key) {
        return path + "." + key + " is not an attribute of a slot; check its name and indentation";
    }

    private static boolean isAttribute(Object key) {
        return ATTRIBUTES.contains(String.valueOf(key));
    }

    static boolean isEmpty(Object value) {
        return value == null
                || value.equals("")
                || value.equals(Map.of())
                || value.equals(List.of());
    }
}
