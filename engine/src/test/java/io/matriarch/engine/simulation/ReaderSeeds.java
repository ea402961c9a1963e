package io.matriarch.engine.simulation;

/** Adds readers that block replay to the newer seeds, mostly followed by a change of the leader. */
final class ReaderSeeds {
    /** Earlier seeds keep their faults. */
    private static final long FIRST = 10_000_000;

    private ReaderSeeds() {}

    static void planFaults(long seed, FaultGenerator generator, long duration) {
        RandomStream random = new RandomStream(seed, "reader faults");
        if (seed < FIRST || !random.chance(0.5)) {
            return;
        }
        long blockedAt = random.between(0, duration / 2);
        generator.later(
                blockedAt,
                () -> generator.standbys().forEach(node -> generator.inject("block-replay", node)));
        long changeAt = blockedAt + random.between(0, duration / 4);
        if (random.chance(0.4)) {
            generator.later(changeAt, generator::powerOffPrimary);
        } else if (random.chance(0.7)) {
            generator.later(
                    changeAt,
                    () -> generator.withPrimary(node -> generator.inject("switchover-from", node)));
        }
    }
}
