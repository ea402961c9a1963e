package io.matriarch.engine.simulation;

import java.util.List;
import java.util.Map;

/** Adds the crash handover to half of the newer seeds: the setting, a history, and crashes. */
final class CrashSeeds {
    /** Earlier seeds keep their faults. */
    private static final long FIRST = 100_000_000;

    private static final List<String> DURING_HANDOVER =
            List.of(
                    "kill-daemon",
                    "freeze-daemon",
                    "stop-daemon",
                    "power-off",
                    "isolate",
                    "cut-dcs-link",
                    "drop-dcs-replies",
                    "block-rest-api",
                    "fail-wal-transfer",
                    "fail-wal-scan",
                    "fail-pre-promote");

    private final Cluster cluster;
    private final FaultGenerator generator;
    private final RandomStream random;

    private CrashSeeds(Cluster cluster, FaultGenerator generator, long seed) {
        this.cluster = cluster;
        this.generator = generator;
        this.random = new RandomStream(seed, "crash faults");
    }

    private static boolean applies(long seed) {
        return seed >= FIRST && new RandomStream(seed, "crash handover").chance(0.5);
    }

    static Timing configure(long seed, Timing config) {
        return applies(seed) ? config.with(Map.of("crash_handover", true)) : config;
    }

    static void planFaults(Cluster cluster, FaultGenerator generator, long seed, long duration) {
        if (applies(seed)) {
            new CrashSeeds(cluster, generator, seed).plan(duration);
        }
    }

    private void plan(long duration) {
        generator.inject("write-history", random.pick(List.of(60, 200, 400, 1_500, 1_500, 2_500)));
        // Other faults often prevent a handover, so the first crash comes before most of them.
        generator.later(random.between(0, 15_000), this::crash);
        for (long i = random.between(1, 3); i > 0; i--) {
            generator.later(random.between(0, duration), this::crash);
        }
        if (random.chance(0.3)) {
            long lasts = random.between(3_000, 40_000);
            generator.later(
                    random.between(0, duration), () -> generator.injectFor(lasts, "stop-dcs"));
        }
        if (random.chance(0.15)) {
            long lasts = random.between(10_000, 60_000);
            generator.later(
                    random.between(0, duration),
                    () -> generator.injectFor(lasts, "run-crashing-query"));
        }
    }

    private void crash() {
        for (Node standby : generator.standbys()) {
            if (random.chance(0.3)) {
                generator.injectFor(random.between(3_000, 20_000), "stall-replication", standby);
            }
        }
        generator.later(random.between(0, 2_000), () -> generator.withPrimary(this::crash));
    }

    private void crash(Node primary) {
        generator.inject(random.chance(0.5) ? "crash-backend" : "crash-postgres", primary);
        for (long i = random.between(0, 3); i > 0; i--) {
            Node node = random.chance(0.4) ? primary : random.pick(List.copyOf(cluster.nodes()));
            String fault = random.pick(DURING_HANDOVER);
            long lasts = random.between(500, 40_000);
            generator.later(random.between(0, 900), () -> generator.injectFor(lasts, fault, node));
        }
    }
}
