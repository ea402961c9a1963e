package io.matriarch.engine.simulation;

/** Chooses sequences of faults that test one rule of the election, and are rare by chance. */
final class ElectionFaults {
    private final Cluster cluster;
    private final FaultGenerator generator;
    private final RandomStream random;

    ElectionFaults(Cluster cluster, FaultGenerator generator, long seed) {
        this.cluster = cluster;
        this.generator = generator;
        this.random = new RandomStream(seed, "election");
    }

    /**
     * Plans one sequence in one seed of six. It begins early, because it takes up to two minutes.
     *
     * @return whether this seed has one
     */
    boolean plan() {
        boolean chosen = random.chance(1 / 6.0) && cluster.nodes().stream().noneMatch(Node::isPeer);
        if (chosen) {
            generator.later(random.between(0, 30_000), () -> generator.withPrimary(this::inject));
        }
        return chosen;
    }

    private void inject(Node primary) {
        switch ((int) random.between(0, 3)) {
            case 0 -> restartStandbyBesideUnfencedPrimary(primary);
            case 1 -> restoreDcsBesideUnfencedPrimary(primary);
            case 2 -> loseLeaderWhileAStandbyLags();
            default -> pauseAfterLossOfLeader();
        }
    }

    /** Returns the time until maintenance mode ends. The primary's daemon is down by then. */
    private long leaveUnfenced(Node primary) {
        long paused = random.between(8_000, 25_000);
        generator.injectFor(paused, "pause");
        generator.later(
                0, paused, () -> generator.injectBetween(90_000, 150_000, "kill-daemon", primary));
        return paused;
    }

    private void restartStandbyBesideUnfencedPrimary(Node primary) {
        long resumed = leaveUnfenced(primary);
        generator.later(
                resumed,
                resumed + 40_000,
                () -> generator.withStandby(it -> generator.injectFor(2_000, "kill-daemon", it)));
    }

    private void restoreDcsBesideUnfencedPrimary(Node primary) {
        generator.inject("edit-config", "synchronous_mode=true");
        String backup = generator.backUpDcs();
        generator.later(
                5_000,
                () -> {
                    long takenOver = leaveUnfenced(primary) + 35_000;
                    generator.later(
                            takenOver,
                            takenOver + 20_000,
                            () -> generator.inject("restore-dcs", backup));
                });
    }

    private void loseLeaderWhileAStandbyLags() {
        generator.inject("edit-config", "synchronous_mode=quorum");
        generator.later(5_000, 15_000, () -> generator.withStandby(this::stallAndThrottle));
    }

    private void stallAndThrottle(Node standby) {
        long stalled = random.between(15_000, 40_000);
        generator.injectFor(stalled + 60_000, "throttle-replication", standby);
        generator.injectFor(stalled, "stall-replication", standby);
        generator.later(stalled, stalled + 20_000, () -> generator.withPrimary(generator::lose));
    }

    private void pauseAfterLossOfLeader() {
        generator.withPrimary(generator::lose);
        generator.later(0, 15_000, () -> generator.injectBetween(5_000, 60_000, "pause"));
    }
}
