package io.matriarch.engine.simulation;

import java.util.List;

/** Adds changes of permanent slots, and stalled standbys, to the newer seeds. */
final class ReplicationSeeds {
    /** Earlier seeds keep their faults. */
    private static final long FIRST = 4_000_000;

    private static final List<String> STALLS =
            List.of("hang-wal-receiver", "raise-limits", "remove-wal", "forbid-rewind");

    private ReplicationSeeds() {}

    static void planFaults(long seed, FaultGenerator generator, long duration) {
        RandomStream random = new RandomStream(seed, "replication faults");
        if (seed >= FIRST && random.chance(0.4)) {
            generator.inject("add-logical-slot");
            generator.later(
                    random.between(0, duration),
                    () -> generator.injectBetween(5_000, 60_000, "rename-database"));
            String change = random.pick(List.of("change-slot-plugin", "add-logical-slot"));
            generator.later(random.between(0, duration), () -> generator.inject(change));
        }
        if (seed >= FIRST && random.chance(0.4)) {
            String stall = random.pick(STALLS);
            generator.later(
                    random.between(0, duration),
                    () -> generator.withStandby(node -> generator.inject(stall, node)));
        }
    }
}
