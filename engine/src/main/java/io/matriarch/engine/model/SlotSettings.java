package io.matriarch.engine.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the dynamic configuration says of replication slots.
 *
 * @param permanent slots that belong to no member, by name
 * @param ignored each describes slots that are left alone, by some of their attributes
 * @param maximumLag bytes of WAL that a slot may hold back before it is named; 0 = any number
 * @param problems one sentence for each entry that is left out or has a mistake
 */
public record SlotSettings(
        SortedMap<String, Permanent> permanent,
        List<Map<String, String>> ignored,
        long maximumLag,
        List<String> problems) {
    /** As much WAL as PostgreSQL keeps by itself, with its default max_wal_size. */
    private static final long USUAL_LAG = 1L << 30;

    private static final Pattern SIZE = Pattern.compile("([0-9]{1,15}) *(B|kB|MB|GB|TB)?");
    private static final List<String> UNITS = List.of("B", "kB", "MB", "GB", "TB");

    private static final Pattern TABLE_COPY = Pattern.compile("pg_\\d+_sync_\\d+(_\\d+)?");

    /** The section has had three names; the first that holds something counts. */
    private static final List<String> SECTIONS =
            List.of("permanent_replication_slots", "permanent_slots", "slots");

    /** What a logical slot decodes, and how. */
    public record Decoding(String database, String plugin) {}

    /**
     * @param decoding of a logical slot; empty = physical
     * @param clusterType {@code primary} or {@code standby}: the only kind of cluster that has it
     */
    public record Permanent(Optional<Decoding> decoding, Optional<String> clusterType) {
        /**
         * A logical slot cannot be had by a cluster that follows another one.
         *
         * @param standbyCluster whether it does
         */
        public boolean belongsTo(boolean standbyCluster) {
            return clusterType.filter(type -> type.equals("standby") != standbyCluster).isEmpty()
                    && !(standbyCluster && decoding.isPresent());
        }
    }

    public SlotSettings {
        permanent = Collections.unmodifiableSortedMap(new TreeMap<>(permanent));
        ignored = List.copyOf(ignored);
        problems = List.copyOf(problems);
    }

    /**
     * @param document the dynamic configuration
     */
    public static SlotSettings of(Map<String, Object> document) {
        TreeMap<String, Permanent> permanent = new TreeMap<>();
        List<Map<String, String>> ignored = ignored(document.get("ignore_slots"));
        List<String> problems = new ArrayList<>();
        for (String section : SECTIONS) {
            Object entries = document.get(section);
            if (entries instanceof Map<?, ?> slots && !slots.isEmpty()) {
                slots.forEach(
                        (key, value) -> {
                            String name = String.valueOf(key);
                            String path = section + "." + name;
                            Optional<String> problem = SlotEntries.problem(name, value, slots);
                            if (SlotEntries.isStrayAttribute(name, value)) {
                                problems.add(
                                        path
                                                + " is an attribute, not a slot, and is left out; indent it under the name of its slot");
                            } else if (problem.isPresent()) {
                                problems.add(
                                        (path + " " + problem.get())
                                                + "; this slot is neither created nor dropped until you correct the entry");
                                ignored.add(Map.of("name", name));
                            } else {
                                permanent.put(name, permanent(value));
                                problems.addAll(SlotEntries.warnings(path, value));
                            }
                        });
                break;
            }
            if (!EmptyValue.is(entries)) {
                problems.add(
                        section
                                + " must be a mapping of slot names, so it defines no slot; write each name as a key, without a dash");
            }
        }
        problems.addAll(SlotEntries.ignoreProblems(document.get("ignore_slots")));
        return new SlotSettings(
                permanent,
                ignored,
                maximumLag(document.get("maximum_lag_on_slot"), problems),
                problems);
    }

    private static long maximumLag(Object value, List<String> problems) {
        if (value == null) {
            return USUAL_LAG;
        }
        Matcher size = SIZE.matcher(value.toString());
        if (!size.matches()) {
            problems.add(
                    "maximum_lag_on_slot must be bytes or a size such as 10GB, but is "
                            + value
                            + "; 1GB is used instead");
            return USUAL_LAG;
        }
        int unit = size.group(2) == null ? 0 : UNITS.indexOf(size.group(2));
        long most = Long.MAX_VALUE >> 10 * unit;
        return Math.min(most, Long.parseLong(size.group(1))) << 10 * unit;
    }

    private static Permanent permanent(Object value) {
        if (!(value instanceof Map<?, ?> slot)) {
            return new Permanent(Optional.empty(), Optional.empty());
        }
        boolean logical = SlotEntries.decodes(slot) && !"physical".equals(slot.get("type"));
        return new Permanent(
                logical
                        ? Optional.of(
                                new Decoding(
                                        slot.get("database").toString(),
                                        slot.get("plugin").toString()))
                        : Optional.empty(),
                Optional.ofNullable(slot.get("cluster_type"))
                        .filter(type -> !EmptyValue.is(type))
                        .map(Object::toString));
    }

    private static List<Map<String, String>> ignored(Object value) {
        List<Map<String, String>> ignored = new ArrayList<>();
        if (value instanceof List<?> descriptions) {
            for (Object each : descriptions) {
                if (each instanceof Map<?, ?> description) {
                    Map<String, String> attributes = new TreeMap<>();
                    for (String name : SlotEntries.SELECTORS) {
                        if (SlotEntries.selects(name, description.get(name))) {
                            attributes.put(name, description.get(name).toString());
                        }
                    }
                    ignored.add(attributes);
                }
            }
        }
        return ignored;
    }

    /** Whether there is a permanent logical slot. */
    public boolean decodes() {
        return permanent.values().stream().anyMatch(slot -> slot.decoding().isPresent());
    }

    /** Whether a subscription uses the slot for the first copy of a table, and then drops it. */
    public static boolean isOfTableCopy(String name) {
        return TABLE_COPY.matcher(name).matches();
    }

    /**
     * Whether a logical slot of the primary survives like a permanent one, although no entry
     * describes it. That includes a slot whose entry has been changed.
     */
    public boolean isOfConsumer(String name, Decoding decoding) {
        return permanent.containsKey(name)
                ? !permanent.get(name).decoding().equals(Optional.of(decoding))
                : !isOfTableCopy(name) && !ignores(name, Optional.of(decoding));
    }

    /**
     * Whether a slot belongs to another program. An empty description fits every slot.
     *
     * @param decoding empty = the slot is physical
     */
    public boolean ignores(String name, Optional<Decoding> decoding) {
        Map<String, String> slot = new TreeMap<>();
        slot.put("name", name);
        slot.put("type", decoding.isPresent() ? "logical" : "physical");
        decoding.ifPresent(
                it -> {
                    slot.put("database", it.database());
                    slot.put("plugin", it.plugin());
                });
        return ignored.stream().anyMatch(each -> slot.entrySet().containsAll(each.entrySet()));
    }
}
