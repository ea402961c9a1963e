package io.matriarch.engine.simulation;

import java.util.ArrayList;
import java.util.List;

/** Adds faults around a changing ttl, and slow DCS commits, to the newer seeds. */
final class LeaseSeeds {
    /** Earlier seeds keep their faults. */
    private static final long FIRST = 5_000_000;

    private final Cluster cluster;
    private final FaultGenerator generator;
    private final RandomStream random;

    private LeaseSeeds(Cluster cluster, FaultGenerator generator, long seed) {
        this.cluster = cluster;
        this.generator = generator;
        this.random = new RandomStream(seed, "lease faults");
    }

    static void planFaults(Cluster cluster, FaultGenerator generator, long seed, long duration) {
        if (seed >= FIRST) {
            new LeaseSeeds(cluster, generator, seed).plan(duration);
        }
    }

    private void plan(long duration) {
        if (random.chance(0.25)) {
            generator.later(
                    random.between(0, duration),
                    () -> generator.injectFor(random.between(30_000, 150_000), "slow-dcs-commits"));
        }
        // The model of Patroni reads the settings only when it starts.
        if (random.chance(0.3) && cluster.nodes().stream().noneMatch(Node::isPeer)) {
            generator.later(random.between(0, duration), () -> generator.withPrimary(this::change));
        }
    }

    private void change(Node primary) {
        String delay = FaultGenerator.seconds(random.between(500, 20_000));
        String late = random.pick(List.of("apply-ttl-late", "report-ttl-late"));
        generator.injectFor(60_000, late, primary, delay);
        if (random.chance(0.4)) {
            generator.injectFor(random.between(500, 5_000), "kill-daemon", primary);
            if (random.chance(0.3)) {
                generator.inject("lose-saved-config", primary);
            }
        }
        List<String> changes =
                new ArrayList<>(List.of("ttl=60", "ttl=20 loop_wait=2 retry_timeout=5"));
        if (cluster.store().kind().grantsShortLeases()) {
            changes.addAll(List.of("short_ttl=5", "short_ttl=10", "short_ttl=off"));
        }
        generator.inject("edit-config", random.pick(changes));
        String next = random.pick(List.of("drop-dcs-replies", "cut-dcs-link", "freeze-daemon"));
        generator.later(
                random.between(0, random.chance(0.5) ? 100 : 8_000),
                () -> generator.injectFor(random.between(500, 40_000), next, primary));
    }
}
