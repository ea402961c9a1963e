package io.matriarch.engine.simulation;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SlotSettings.Decoding;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The database of the permanent logical slots, and their consumers. C3: no consumer skips a change
 * unless a daemon has reported that.
 */
final class PermanentSlots {
    static final String DATABASE = "shop";

    private final World world;
    private final Map<String, Lsn> consumed = new HashMap<>();

    /** The member that has created each slot again, if that member runs Patroni. */
    private final Map<String, String> recreatedByPatroni = new HashMap<>();

    /** The Patroni member that still has its own slot, after another member has created one. */
    private final Map<String, String> outdatedOnPatroni = new HashMap<>();

    private Consumer<Assumption> assumed = any -> {};
    private boolean renamed;
    private int count;
    private boolean otherPlugin;

    PermanentSlots(World world) {
        this.world = world;
    }

    void countAssumptionsIn(Verdicts verdicts) {
        assumed = verdicts::assumed;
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
    void resynchronize(String slot, Node primary) {
        consumed.remove(slot);
        String patroni = recreatedByPatroni.getOrDefault(slot, primary.name());
        if (!patroni.equals(primary.name())) {
            outdatedOnPatroni.put(slot, patroni);
        }
        recreatedByPatroni.compute(slot, (name, old) -> primary.isPeer() ? primary.name() : null);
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
        boolean skips = slot.position().after(consumed.getOrDefault(name, slot.position()));
        // Patroni does not publish that it has created a slot again, so the old one looks valid.
        boolean mayBeOldSlot =
                !recreatedByPatroni.getOrDefault(name, primary.name()).equals(primary.name());
        if (mayBeOldSlot) {
            recreatedByPatroni.remove(name);
        }
        mayBeOldSlot |= outdatedOnPatroni.remove(name, primary.name());
        if (skips && mayBeOldSlot) {
            assumed.accept(Assumption.PATRONI_MEMBER);
        } else if (skips) {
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
