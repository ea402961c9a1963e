package io.matriarch.engine.simulation;

import java.util.List;

/** Adds elections to the newest seeds in which only a former leader has the last commits. */
final class FormerLeaderSeeds {
    /** Earlier seeds keep their faults. */
    private static final long FIRST = 200_000_000;

    private final FaultGenerator generator;
    private final RandomStream random;

    private FormerLeaderSeeds(FaultGenerator generator, long seed) {
        this.generator = generator;
        this.random = new RandomStream(seed, "former leader faults");
    }

    static void planFaults(FaultGenerator generator, long seed, long duration) {
        if (seed >= FIRST) {
            FormerLeaderSeeds seeds = new FormerLeaderSeeds(generator, seed);
            // Other faults often prevent a handover, so the first one comes before most of them.
            generator.later(0, () -> generator.withPrimary(seeds::begin));
            generator.later(
                    seeds.random.between(0, duration), () -> generator.withPrimary(seeds::begin));
        }
    }

    private void begin(Node primary) {
        if (random.chance(0.3)) {
            crashInMaintenanceMode(primary);
        } else if (!generator.standbys().isEmpty()) {
            loseSuccessor(primary, random.pick(generator.standbys()));
        }
    }

    private void crashInMaintenanceMode(Node primary) {
        generator.injectFor(random.between(5_000, 60_000), "pause");
        generator.standbys().forEach(this::stall);
        generator.later(
                random.between(0, 15_000), () -> generator.inject("crash-postgres", primary));
    }

    private void loseSuccessor(Node primary, Node successor) {
        generator.standbys().stream().filter(it -> it != successor).forEach(this::stall);
        String delay = random.pick(List.of("slow-start", "fail-start"));
        generator.injectFor(random.between(10_000, 70_000), delay, primary);
        long handover = random.between(500, 3_000);
        generator.later(handover, () -> handOver(primary, successor));
        long lasts = random.between(20_000, 90_000);
        generator.later(
                handover + random.between(100, 15_000),
                () -> generator.injectFor(lasts, "power-off", successor));
    }

    private void handOver(Node primary, Node successor) {
        switch ((int) random.between(0, 2)) {
            case 0 -> generator.inject("switchover", primary, successor);
            case 1 -> generator.injectFor(random.between(1_000, 15_000), "stop-daemon", primary);
            default -> generator.inject("crash-postgres", primary);
        }
    }

    private void stall(Node standby) {
        generator.injectFor(random.between(10_000, 30_000), "stall-replication", standby);
    }
}
