package io.matriarch.engine.model;

import io.matriarch.engine.model.SlotSettings.Decoding;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a running server shows about logical replication.
 *
 * @param usable the logical slots from which a consumer could continue if this server led
 * @param failover those of them that have the {@code failover} option
 * @param awaited the physical slots in {@code synchronized_standby_slots}
 * @param definitions of the persistent logical slots, also of those that are invalidated
 * @param synchronizes {@code sync_replication_slots} is on
 */
public record SlotStatus(
        Set<String> usable,
        Set<String> failover,
        List<String> awaited,
        Map<String, Decoding> definitions,
        boolean synchronizes) {
    public static final SlotStatus NONE =
            new SlotStatus(Set.of(), Set.of(), List.of(), Map.of(), false);

    public SlotStatus {
        usable = Set.copyOf(usable);
        failover = Set.copyOf(failover);
        awaited = List.copyOf(awaited);
        definitions = Map.copyOf(definitions);
    }
}
