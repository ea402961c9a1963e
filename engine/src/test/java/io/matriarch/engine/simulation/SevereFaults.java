package io.matriarch.engine.simulation;

/** Chooses faults that can lose commits or cause split-brain. Each seed has one or two of them. */
final class SevereFaults {
    private final Cluster cluster;
    private final FaultGenerator generator;
    private final RandomStream random;

    SevereFaults(Cluster cluster, FaultGenerator generator, RandomStream random) {
        this.cluster = cluster;
        this.generator = generator;
        this.random = random;
    }

    void injectOne() {
        switch ((int) random.between(0, 15)) {
            case 0, 1 -> generator.lose(target());
            case 2, 3 -> generator.withStandby(this::restartStandbyWithBacklog);
            case 4, 5 -> freezeMachine();
            case 6, 7 -> restoreDcs();
            case 8, 9 -> generator.withPrimary(this::createTwinTimelines);
            case 10 -> deleteLeaderKey();
            case 11 -> emptyDcs();
            case 12, 13, 14 -> hangServer();
            default -> startEmptyMemberFirst();
        }
    }

    private Node target() {
        return generator.likelyPrimary(0.8);
    }

    /** One standby has the latest commits but has not replayed them, and restarts in a failover. */
    private void restartStandbyWithBacklog(Node delayed) {
        generator.injectBetween(40_000, 90_000, "delay-replay", delayed);
        generator.withStandby(stalled -> generator.later(1_000, 5_000, () -> stall(stalled)));
        generator.later(
                6_000,
                12_000,
                () -> {
                    generator.powerOffPrimary();
                    generator.later(0, 20_000, () -> generator.inject("crash-postgres", delayed));
                });
    }

    private void stall(Node standby) {
        generator.injectBetween(10_000, 40_000, "stall-replication", standby);
    }

    private void freezeMachine() {
        generator.injectBetween(
                100, random.chance(0.3) ? 5_000 : 90_000, "freeze-machine", target());
    }

    private void hangServer() {
        generator.injectBetween(
                1_000, 150_000, random.chance(0.5) ? "hang-postgres" : "hang-disk", target());
    }

    private void restoreDcs() {
        String backup = generator.backUpDcs();
        if (random.chance(0.5)) {
            generator.withPrimary(
                    old ->
                            generator.withStandby(
                                    next -> generator.inject("switchover", old, next)));
        }
        generator.later(10_000, 20_000, () -> stall(generator.anyMember()));
        generator.later(
                20_000,
                60_000,
                () -> {
                    generator.inject("stop-dcs");
                    if (random.chance(0.5)) {
                        generator.powerOffPrimary();
                    }
                    generator.later(1_000, 40_000, () -> generator.inject("restore-dcs", backup));
                });
    }

    /** The primary fails. After the failover all others fail, and the old primary returns alone. */
    private void createTwinTimelines(Node old) {
        long down = random.between(35_000, 45_000);
        generator.injectFor(down, "power-off", old);
        generator.later(down, () -> powerOffAllBut(old));
    }

    private void powerOffAllBut(Node survivor) {
        for (Node node : cluster.nodes()) {
            if (node != survivor) {
                generator.injectBetween(45_000, 80_000, "power-off", node);
            }
        }
    }

    private void deleteLeaderKey() {
        if (random.chance(0.5)) {
            generator.injectBetween(1_000, 45_000, "freeze-daemon", target());
        }
        generator.inject("delete-leader-key");
    }

    /**
     * With an empty DCS, nothing tells which of two clusters' data directories is the right one.
     */
    private boolean hasForeignData() {
        return cluster.nodes().stream()
                        .flatMap(node -> node.server().systemId().stream())
                        .distinct()
                        .count()
                > 1;
    }

    private void emptyDcs() {
        if (hasForeignData()) {
            return;
        }
        if (random.chance(0.5)) {
            generator.powerOffPrimary();
        }
        generator.inject("replace-dcs-with-empty");
    }

    private void startEmptyMemberFirst() {
        if (hasForeignData()) {
            return;
        }
        Node empty = generator.anyMember();
        for (Node node : cluster.nodes()) {
            generator.injectBetween(1_000, 60_000, "power-off", node);
        }
        generator.injectFor(1_000, "lose-disk", empty);
        generator.inject("replace-dcs-with-empty");
    }
}
