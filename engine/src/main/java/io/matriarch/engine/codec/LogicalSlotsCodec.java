package io.matriarch.engine.codec;

import io.matriarch.engine.model.LogicalSlots;
import io.matriarch.engine.model.SlotSettings.Decoding;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The field of {@code /status} with the leader's logical slots. Patroni ignores it. */
final class LogicalSlotsCodec {
    private static final String FIELD = "matriarch_logical_slots";

    private LogicalSlotsCodec() {}

    static void write(LogicalSlots slots, Map<String, Object> fields, Map<String, String> flat) {
        if (slots.equals(LogicalSlots.NONE)) {
            return;
        }
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("timeline", slots.timeline());
        values.put("required", List.copyOf(slots.required()));
        values.put("failover", List.copyOf(slots.failover()));
        values.put("lost", List.copyOf(slots.lost()));
        if (!slots.consumers().isEmpty()) {
            Map<String, Object> consumers = new LinkedHashMap<>();
            slots.consumers()
                    .forEach(
                            (name, it) -> consumers.put(name, List.of(it.database(), it.plugin())));
            values.put("consumers", consumers);
        }
        if (!slots.invalidated().isEmpty()) {
            values.put("invalidated", List.copyOf(slots.invalidated()));
        }
        fields.put(FIELD, values);
        flat.put(FIELD, Json.compact(values));
    }

    /** Kubernetes stores the field as JSON text. */
    static LogicalSlots read(Fields status) {
        Fields slots =
                status.object(FIELD)
                        .or(() -> status.text(FIELD).flatMap(Fields::parse))
                        .orElse(Fields.NONE);
        return new LogicalSlots(
                slots.integer("timeline"),
                names(slots, "required").orElse(Set.of()),
                names(slots, "failover").orElse(Set.of()),
                names(slots, "lost").orElse(Set.of()),
                consumers(slots.object("consumers").orElse(Fields.NONE)),
                names(slots, "invalidated").orElse(Set.of()));
    }

    /** Each value is a list of the database and the plugin. */
    private static Map<String, Decoding> consumers(Fields slots) {
        Map<String, Decoding> consumers = new LinkedHashMap<>();
        slots.values()
                .forEach(
                        (name, value) -> {
                            if (value instanceof List<?> pair
                                    && pair.size() == 2
                                    && pair.getFirst() instanceof String database
                                    && pair.getLast() instanceof String plugin) {
                                consumers.put(name, new Decoding(database, plugin));
                            }
                        });
        return consumers;
    }

    static Optional<Set<String>> names(Fields fields, String key) {
        return fields.values().get(key) instanceof List<?> items
                ? Optional.of(items.stream().map(String::valueOf).collect(Collectors.toSet()))
                : Optional.empty();
    }
}
