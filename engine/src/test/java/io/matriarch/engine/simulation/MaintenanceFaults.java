package io.matriarch.engine.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Chooses what everyday operation brings: restores, planned stops, changes of settings. */
final class MaintenanceFaults {
    private final Cluster cluster;
    private final FaultGenerator generator;
    private final RandomStream random;
    private boolean cascades;

    MaintenanceFaults(Cluster cluster, FaultGenerator generator, RandomStream random) {
        this.cluster = cluster;
        this.generator = generator;
        this.random = random;
    }

    void injectOne() {
        switch ((int) random.between(0, 14)) {
            case 0, 1 -> generator.withPrimary(this::restoreBaseBackup);
            case 2, 3, 4 -> restoreSnapshot(generator.likelyPrimary(0.3));
            case 5 -> generator.injectBetween(1_000, 60_000, "power-off-all");
            case 6, 7 -> stopDaemons();
            case 8, 9 -> editConfig();
            case 10 -> generator.withStandby(this::stallCheckpointer);
            case 11 -> generator.withStandby(this::cascade);
            case 12 -> changeAddresses();
            case 13 -> generator.withStandby(this::startSnapshotElsewhere);
            default -> generator.withPrimary(this::killDaemonAfterResume);
        }
    }

    private void maybePowerOffPrimary(long mostMillis) {
        if (random.chance(0.6)) {
            generator.later(0, mostMillis, generator::powerOffPrimary);
        }
    }

    private void restoreBaseBackup(Node primary) {
        generator.inject("take-base-backup", primary);
        generator.later(
                5_000,
                60_000,
                () -> {
                    maybePowerOffPrimary(15_000);
                    generator.withStandby(this::replaceData);
                });
    }

    private void replaceData(Node standby) {
        if (random.chance(0.6)) {
            generator.inject("reinit-from-backup", standby);
        } else {
            generator.injectBetween(1_000, 40_000, "lose-disk", standby);
        }
    }

    private void restoreSnapshot(Node node) {
        // Patroni publishes no floor, so a mixed cluster promises nothing here.
        if (!node.server().hasData() || hasPatroni()) {
            return;
        }
        generator.inject("take-snapshot", node);
        generator.later(
                1_000,
                random.chance(0.3) ? 10_000 : 90_000,
                () -> {
                    maybePowerOffPrimary(10_000);
                    generator.injectBetween(500, 45_000, "restore-snapshot", node);
                });
    }

    private void startSnapshotElsewhere(Node standby) {
        if (!standby.isPeer()) {
            generator.inject("take-snapshot", standby);
            generator.later(
                    1_000,
                    20_000,
                    () -> generator.injectFor(40_000, "start-snapshot-elsewhere", standby));
        }
    }

    private void stopDaemons() {
        if (random.chance(0.2)) {
            generator.injectBetween(3_000, 60_000, "stop-all-daemons");
            return;
        }
        long spread = random.pick(List.of(0L, 500L, 5_000L));
        for (Node node : cluster.nodes()) {
            if (random.chance(0.8)) {
                generator.later(
                        0,
                        spread,
                        () -> generator.injectBetween(3_000, 60_000, "stop-daemon", node));
            }
        }
    }

    private void editConfig() {
        if (hasPatroni()) {
            return; // Its model reads the settings only when it starts.
        }
        List<String> changes =
                new ArrayList<>(
                        List.of(
                                "ttl=20 loop_wait=2 retry_timeout=5",
                                "ttl=30 loop_wait=10 retry_timeout=10",
                                "ttl=45",
                                "synchronous_node_count=" + random.between(1, 3)));
        if (cluster.store().kind().grantsShortLeases()) {
            Stream.of("3", "5", "10", "off").forEach(value -> changes.add("short_ttl=" + value));
        }
        generator.inject("edit-config", random.pick(changes));
        if (random.chance(0.3)) {
            generator.later(0, 20_000, () -> generator.inject("delete-leader-key"));
        } else {
            maybePowerOffPrimary(20_000);
        }
    }

    private void stallCheckpointer(Node standby) {
        generator.injectBetween(10_000, 120_000, "stall-checkpointer", standby);
        generator.withPrimary(primary -> generator.inject("switchover", primary, standby));
        maybePowerOffPrimary(40_000);
    }

    /** At most one in a seed, because two could form a cycle. */
    private void cascade(Node standby) {
        Node upstream = generator.anyMember();
        if (cascades || upstream == standby || standby.isPeer()) {
            return;
        }
        cascades = true;
        generator.inject("replicate-from", standby, upstream);
        if (random.chance(0.5)) {
            generator.later(
                    5_000,
                    30_000,
                    () -> {
                        generator.injectBetween(20_000, 90_000, "fail-start", upstream);
                        generator.inject("crash-postgres", upstream);
                    });
        }
    }

    private void changeAddresses() {
        List<Node> moved =
                random.chance(0.3)
                        ? List.copyOf(cluster.nodes())
                        : List.of(generator.likelyPrimary(0.5));
        moved.forEach(node -> generator.injectBetween(500, 45_000, "change-address", node));
    }

    private void killDaemonAfterResume(Node primary) {
        long paused = random.between(12_000, 25_000);
        generator.injectFor(paused, "pause");
        generator.later(
                paused,
                paused + 2_000,
                () -> generator.injectBetween(30_000, 60_000, "kill-daemon", primary));
    }

    private boolean hasPatroni() {
        return cluster.nodes().stream().anyMatch(Node::isPeer);
    }
}
