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

    /**
     * The settings, common parameters and slot options for which 0, false or true is a normal
     * value.
     */
    private static final Set<String> SCALAR_SETTINGS =
            Set.of(
                    """
                    ttl short_ttl loop_wait retry_timeout maximum_lag_on_failover
                    maximum_lag_on_syncnode maximum_silence_on_syncnode maximum_lag_on_slot
                    check_timeline primary_start_timeout master_start_timeout primary_stop_timeout
                    master_stop_timeout primary_race_backoff synchronous_mode synchronous_mode_strict
                    synchronous_node_count failsafe_mode pause max_timelines_history member_slots_ttl
                    restore_test_max_age archive_stall_timeout crash_handover
                    pg_ctl_timeout use_slots use_pg_rewind remove_data_directory_on_rewind_failure
                    remove_data_directory_on_diverged_timelines use_unix_socket use_unix_socket_repl
                    hot_standby wal_log_hints track_commit_timestamp archive_mode failover two_phase
                    manage_synchronized_standby_slots auto_tune
                    """
                            .split("\\s+"));

    private SlotEntries() {}

    /** Whether an entry of {@code slots} is an attribute that lost its indentation. */
    static boolean isStrayAttribute(String name, Object value) {
        return ATTRIBUTES.contains(name) && !EmptyValue.is(value) && !(value instanceof Map);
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
        if (SCALAR_SETTINGS.contains(name)
                && (value instanceof Boolean || value instanceof Number)) {
            return Optional.of(
                    "must be empty or a mapping, and looks like a wrongly indented setting");
        }
        if (EmptyValue.is(value) || isShorthand(value)) {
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
        return EmptyValue.is(cluster) || cluster.equals("primary") || cluster.equals("standby")
                ? Optional.empty()
                : Optional.of("must have the cluster_type primary or standby, but has " + cluster);
    }

    static boolean decodes(Map<?, ?> slot) {
        return !EmptyValue.is(slot.get("database")) && !EmptyValue.is(slot.get("plugin"));
    }

    /** Whether an attribute of an entry of {@code ignore_slots} narrows the selection. */
    static boolean selects(String attribute, Object value) {
        // In Patroni, an empty name selects no slot, but other empty attributes select all.
        return attribute.equals("name") ? value != null : !EmptyValue.is(value);
    }

    /** The warnings about a usable entry of {@code slots}. */
    static List<String> warnings(String path, Object value) {
        if (isShorthand(value)) {
            return List.of(
                    path
                            + " is a physical slot, but Patroni members reject this value; write {type: physical}");
        }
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
        if (EmptyValue.is(value)) {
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
            if (!entry.isEmpty()
                    && SELECTORS.stream().noneMatch(key -> selects(key, entry.get(key)))) {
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

    /** Whether the value asks for a physical slot in a form that Patroni rejects. */
    private static boolean isShorthand(Object value) {
        return Boolean.TRUE.equals(value) || "physical".equals(value);
    }
}
