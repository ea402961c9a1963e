package io.matriarch.engine.simulation;

/** Lets hosts lack a locale in the newer seeds, which must prevent no failover. */
final class DefectSeeds {
    /** Earlier seeds keep their faults. */
    private static final long FIRST = 10_000_000;

    private DefectSeeds() {}

    static void planFaults(Cluster cluster, FaultGenerator generator, long seed, long duration) {
        RandomStream random = new RandomStream(seed, "host defects");
        for (Node node : cluster.nodes()) {
            if (seed >= FIRST && !node.isPeer() && random.chance(0.12)) {
                generator.later(
                        random.between(0, duration / 2),
                        () ->
                                generator.injectFor(
                                        random.between(10_000, 300_000), "lack-locale", node));
            }
        }
    }
}
