package io.matriarch.engine.simulation;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SlotSettings.Decoding;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The database of the permanent logical slots, and their consumers. C3: no consumer skips a change
 * unless a daemon has reported that.
 */
final class PermanentSlots {
    static final String DATABASE = "shop";

    private final World world;
    private final Map<String, Lsn> consumed = new HashMap<>();
    private boolean renamed;
    private int count;
    private boolean otherPlugin;

    PermanentSlots(World world) {
        this.world = world;
    }

    /** Returns the change of the dynamic configuration. */
    Map<String, Object> add() {
        count++;
        return settings();
    }

    Map<String, Object> changePlugin() {
        otherPlugin = !otherPlugin;
        return settings();
    }

    private Map<String, Object> settings() {
        Map<String, Object> slots = new TreeMap<>();
        for (int i = 1; i <= count; i++) {
            slots.put(
                    "slot" + i,
                    new TreeMap<>(
                            Map.of(
                                    "database",
                                    DATABASE,
                                    "plugin",
                                    otherPlugin ? "wal2json" : "pgoutput")));
        }
        return Map.of("slots", slots);
    }

    void renameDatabase(boolean on) {
        renamed = on;
    }

    /** As {@code pg_replication_slots} shows it now. */
    Decoding decoding(String plugin) {
        return new Decoding(renamed ? "renamed" : DATABASE, plugin);
    }

    boolean canCreate() {
        return !renamed;
    }

    /** The operator has read a warning, and resynchronizes the consumer. */
    void resynchronize(String slot) {
        consumed.remove(slot);
    }

    /** Each consumer reads from the position of its slot to the end of the WAL. */
    void consume(Server primary) {
        if (!renamed) {
            primary.slotFiles()
                    .replaceAll(
                            (name, slot) ->
                                    slot.plugin().isPresent()
                                            ? consume(primary, name, slot)
                                            : slot);
        }
    }

    private ModelSlotMaintenance.SlotFile consume(
            Server primary, String name, ModelSlotMaintenance.SlotFile slot) {
        if (slot.position().after(consumed.getOrDefault(name, slot.position()))) {
            world.violated(
                    "C3",
                    "the consumer of %s skips from %s to %s on %s without a warning"
                            .formatted(name, consumed.get(name), slot.position(), primary.name()));
        }
        Lsn end = new Lsn(primary.position()).max(slot.position());
        consumed.merge(name, end, Lsn::max);
        return slot.at(end);
    }
}
