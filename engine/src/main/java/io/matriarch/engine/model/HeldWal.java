package io.matriarch.engine.model;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * WAL that slots keep on a server's disk for whoever is behind or away: nobody else would notice
 * before the disk is full.
 *
 * @param slots those that hold back more than {@code maximum_lag_on_slot}, with the bytes
 */
public record HeldWal(SortedMap<String, Long> slots) {
    private static final double MEGABYTE = 1 << 20;
    private static final double GIGABYTE = 1 << 30;

    public HeldWal {
        slots = Collections.unmodifiableSortedMap(new TreeMap<>(slots));
    }

    /**
     * @param end of the server's WAL
     * @param positions of its slots; zero = it holds back nothing
     */
    public static HeldWal of(Lsn end, Map<String, Lsn> positions, Settings settings) {
        long limit = SlotSettings.of(settings.document()).maximumLag();
        TreeMap<String, Long> slots = new TreeMap<>();
        positions.forEach(
                (name, position) -> {
                    if (limit > 0 && !position.isZero() && end.minus(position) > limit) {
                        slots.put(name, end.minus(position));
                    }
                });
        return new HeldWal(slots);
    }

    /** For people, one a slot. */
    public List<String> sentences() {
        return slots.entrySet().stream()
                .map(slot -> sentence(slot.getKey(), slot.getValue()))
                .toList();
    }

    public static String sentence(String slot, long bytes) {
        return String.format(
                Locale.ROOT,
                bytes < GIGABYTE
                        ? "Replication slot %s retains %.0f MB of WAL"
                        : "Replication slot %s retains %.1f GB of WAL",
                slot,
                bytes / (bytes < GIGABYTE ? MEGABYTE : GIGABYTE));
    }
}
