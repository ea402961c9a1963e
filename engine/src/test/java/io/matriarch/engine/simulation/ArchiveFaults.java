package io.matriarch.engine.simulation;

import java.util.List;

/**
 * Chooses restore tests, the restarts after which a member could follow their timelines, and hangs.
 */
final class ArchiveFaults {
    private final Cluster cluster;
    private final FaultGenerator generator;
    private final RandomStream random;
    private final RandomStream hangs;

    ArchiveFaults(Cluster cluster, FaultGenerator generator, long seed) {
        this.cluster = cluster;
        this.generator = generator;
        this.random = new RandomStream(seed, "restore tests");
        this.hangs = new RandomStream(seed, "archive hangs");
    }

    void plan(long duration) {
        for (long i = random.between(1, 3); i > 0; i--) {
            generator.later(random.between(0, duration * 2 / 3), this::injectOne);
        }
        if (hangs.chance(0.5)) {
            generator.later(
                    hangs.between(0, duration * 2 / 3),
                    () -> generator.injectFor(hangs.between(10_000, 90_000), "hang-archive"));
        }
    }

    private void injectOne() {
        generator.inject("promote-restored-copy");
        generator.later(random.between(0, 30_000), this::powerOff);
    }

    private void powerOff() {
        long duration = random.between(1_000, 40_000);
        if (random.chance(0.5)) {
            generator.injectFor(duration, "power-off-all");
        } else {
            generator.injectFor(duration, "power-off", random.pick(List.copyOf(cluster.nodes())));
        }
    }
}
