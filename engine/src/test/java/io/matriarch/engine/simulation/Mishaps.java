package io.matriarch.engine.simulation;

import java.util.List;

/** Chooses ordinary faults that do harm because they come together. */
final class Mishaps {
    private final Cluster cluster;
    private final Faults faults;
    private final FaultGenerator generator;
    private final RandomStream random;

    Mishaps(Cluster cluster, Faults faults, FaultGenerator generator, RandomStream random) {
        this.cluster = cluster;
        this.faults = faults;
        this.generator = generator;
        this.random = random;
    }

    List<Runnable> all() {
        return List.of(
                () -> generator.withPrimary(this::resumeWhileIsolated),
                () -> generator.withPrimary(this::restartDaemonInPauseWithoutDcs),
                () -> generator.withStandby(this::deleteKeysAndLoseDisk),
                () -> generator.withStandby(this::failDuringSwitchover),
                () -> generator.withStandby(this::failAfterPause),
                () -> generator.withStandby(this::failTwiceWhileReplayIsPaused),
                this::corruptInitializeKey,
                this::stopPrimaryWhileAllLag);
    }

    /** The primary is isolated in maintenance mode, and does not see the end of that mode. */
    private void resumeWhileIsolated(Node primary) {
        long untilIsolated = random.between(3_000, 8_000);
        long untilResumed = 1_000L * faults.timing().ttl() + random.between(1_000, 11_000);
        long isolated = untilResumed + random.between(2_000, 30_000);
        generator.injectFor(untilIsolated + untilResumed, "pause");
        generator.later(untilIsolated, () -> generator.injectFor(isolated, "isolate", primary));
    }

    /** The new daemon cannot read from the DCS that the cluster is in maintenance mode. */
    private void restartDaemonInPauseWithoutDcs(Node primary) {
        long untilOutage = random.between(3_000, 8_000);
        long outage = random.between(20_000, 50_000);
        generator.injectFor(untilOutage + outage + random.between(3_000, 10_000), "pause");
        generator.later(
                untilOutage,
                () -> {
                    generator.injectFor(outage, "stop-dcs");
                    generator.injectBetween(500, 3_000, "kill-daemon", primary);
                });
    }

    /** A member without data returns after the DCS has lost the keys of the cluster. */
    private void deleteKeysAndLoseDisk(Node standby) {
        boolean healthy =
                cluster.servingPrimary().isPresent()
                        && cluster.store().state() == StoreService.State.HEALTHY
                        && cluster.nodes().stream()
                                .allMatch(n -> n.isDaemonRunning() && n.storeLink().isWhole());
        if (healthy) {
            long known = faults.untilKnownAgain().toMillis();
            generator.injectBetween(known, known + 8_000, "lose-disk", standby);
            generator.inject("delete-cluster-keys");
        }
    }

    /** Not if a member has foreign data: without the key, only an operator knows which is right. */
    private void corruptInitializeKey() {
        if (cluster.nodes().stream().noneMatch(cluster::isForeign)) {
            generator.inject("corrupt-initialize-key");
            if (random.chance(0.5)) {
                generator.powerOffPrimary();
            }
        }
    }

    private void lag(Node standby) {
        generator.injectBetween(40_000, 60_000, "lag-replication", standby);
    }

    private void stopPrimaryWhileAllLag() {
        generator.standbys().forEach(this::lag);
        generator.later(5_000, 9_000, () -> generator.withPrimary(this::stopDaemon));
    }

    private void stopDaemon(Node node) {
        generator.injectBetween(3_000, 20_000, "stop-daemon", node);
    }

    private void failDuringSwitchover(Node candidate) {
        lag(candidate);
        generator.later(
                5_000,
                9_000,
                () -> generator.withPrimary(old -> switchOverAndFail(old, candidate)));
    }

    private void switchOverAndFail(Node primary, Node candidate) {
        generator.inject("switchover", primary, candidate);
        generator.later(5, 2_500, () -> powerOff(primary));
    }

    private void powerOff(Node node) {
        generator.injectBetween(5_000, 60_000, "power-off", node);
    }

    /** A standby receives WAL from the next primary without replaying it; that one fails too. */
    private void failTwiceWhileReplayIsPaused(Node standby) {
        generator.injectBetween(60_000, 120_000, "pause-replay", standby);
        generator.later(1_000, 9_000, generator::powerOffPrimary);
        generator.later(40_000, 60_000, generator::powerOffPrimary);
    }

    /** The primary fails just after maintenance mode has ended, while a standby lags. */
    private void failAfterPause(Node standby) {
        long paused = random.between(5_000, 15_000);
        generator.injectFor(paused, "pause");
        lag(standby);
        generator.later(
                paused,
                () -> generator.withPrimary(old -> generator.later(0, 2_000, () -> powerOff(old))));
    }
}
