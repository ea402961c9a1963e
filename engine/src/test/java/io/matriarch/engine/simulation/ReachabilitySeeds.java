package io.matriarch.engine.simulation;

/** Lets the newer seeds choose synchronous standbys by whether their daemons respond. */
final class ReachabilitySeeds {
    /** Earlier seeds keep their faults. */
    private static final long FIRST = 10_000_000;

    private ReachabilitySeeds() {}

    static void planFaults(long seed, FaultGenerator generator, long duration) {
        RandomStream random = new RandomStream(seed, "unreachable daemons");
        if (seed < FIRST || !random.chance(0.5)) {
            return;
        }
        generator.later(0, () -> generator.inject("check-problems"));
        generator.later(
                random.between(0, duration / 2),
                () ->
                        generator.standbys().stream()
                                .filter(node -> random.chance(0.5))
                                .forEach(
                                        node ->
                                                generator.injectFor(
                                                        random.between(20_000, 200_000),
                                                        "block-rest-api",
                                                        node)));
    }
}
