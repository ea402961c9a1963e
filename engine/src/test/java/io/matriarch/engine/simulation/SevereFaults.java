package io.matriarch.engine.simulation;

import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Faults that can lose commits or cause split-brain. Each run has one or two of them. */
final class SevereFaults {
    private final Cluster cluster;
    private final World world;
    private final Faults faults;

    SevereFaults(Cluster cluster, Faults faults) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.faults = faults;
    }

    /** Injects one random fault. */
    void strike() {
        switch (world.pick(16)) {
            case 0, 1 -> loseMember();
            case 2, 3 -> restartStandbyWithBacklog();
            case 4, 5 -> freezeMachine();
            case 6, 7 -> restoreDcs();
            case 8, 9 -> createTwinTimelines();
            case 10 -> deleteLeaderKey();
            case 11 -> emptyDcs();
            case 12, 13, 14 -> hangServer();
            default -> startEmptyMemberFirst();
        }
    }

    /** Ends what {@link Faults#end} does not know about. A lost member stays lost. */
    void end() {
        cluster.nodes().forEach(node -> node.server().resumeReplay());
        cluster.nodes().forEach(node -> node.server().endHang());
    }

    private Node anyMember() {
        return world.pick(List.copyOf(cluster.nodes()));
    }

    private Node likelyPrimary() {
        return cluster.servingPrimary().filter(n -> world.chance(0.8)).orElseGet(this::anyMember);
    }

    private List<Node> standbys() {
        return cluster.nodes().stream()
                .filter(node -> node.server().phase() == Server.Phase.STANDBY)
                .toList();
    }

    private void withPrimary(Consumer<Node> fault) {
        cluster.servingPrimary().ifPresent(fault);
    }

    private static void powerOff(Node node) {
        node.killDaemon();
        node.server().crash();
    }

    private void loseMember() {
        if (cluster.nodes().stream().noneMatch(Node::isLost)) {
            likelyPrimary().loseMachine();
        }
    }

    /** One standby has the latest commits but has not replayed them, and restarts in a failover. */
    private void restartStandbyWithBacklog() {
        List<Node> standbys = standbys();
        if (standbys.isEmpty()) {
            return;
        }
        Server delayed = world.pick(standbys).server();
        faults.trace(delayed.name() + " gets a replay backlog");
        delayed.delayReplay();
        faults.lasting(40_000, 90_000, delayed::resumeReplay);
        Server held = world.pick(standbys).server();
        faults.lasting(1_000, 5_000, () -> hold(held));
        faults.lasting(
                6_000,
                12_000,
                () -> {
                    withPrimary(faults::crashMachine);
                    faults.lasting(0, 20_000, delayed::crash);
                });
    }

    private void hold(Server standby) {
        faults.trace(standby.name() + " receives no more WAL");
        standby.tempo().mute = true;
        faults.lasting(10_000, 40_000, () -> standby.tempo().mute = false);
    }

    private void freezeMachine() {
        Node node = likelyPrimary();
        node.freezeMachine();
        faults.lasting(100, world.chance(0.3) ? 5_000 : 90_000, node::thawMachine);
    }

    /** The model of Patroni has no hung server. */
    private void hangServer() {
        Node node = likelyPrimary();
        if (!node.isPeer() && node.server().isUp()) {
            node.server().beginHang(world.chance(0.5) ? Hang.Kind.PROCESSES : Hang.Kind.DISK);
            faults.lasting(1_000, 150_000, node.server()::endHang);
        }
    }

    private void restoreDcs() {
        StoreService store = cluster.store();
        Snapshot backup = store.snapshot();
        faults.trace("the DCS is backed up");
        List<Node> standbys = standbys();
        if (!standbys.isEmpty() && world.chance(0.5)) {
            withPrimary(primary -> faults.request(primary, world.pick(standbys)));
        }
        faults.lasting(10_000, 20_000, () -> hold(anyMember().server()));
        Runnable restore =
                () -> {
                    faults.trace("the DCS is restored, and its versions go back");
                    store.set(StoreService.State.STOPPED);
                    store.restoreWithVersions(backup);
                    store.set(StoreService.State.HEALTHY);
                };
        faults.lasting(
                20_000,
                60_000,
                () -> {
                    faults.trace("the DCS is stopped");
                    store.set(StoreService.State.STOPPED);
                    if (world.chance(0.5)) {
                        withPrimary(faults::crashMachine);
                    }
                    faults.lasting(1_000, 40_000, restore);
                });
    }

    /** The primary fails. After the failover all others fail, and the old primary returns alone. */
    private void createTwinTimelines() {
        withPrimary(
                old -> {
                    faults.trace(old.name() + " loses power, and will return alone");
                    powerOff(old);
                    faults.lasting(35_000, 45_000, () -> returnAlone(old));
                });
    }

    private void returnAlone(Node old) {
        for (Node other : cluster.nodes()) {
            if (other != old) {
                powerOff(other);
                faults.lasting(45_000, 80_000, other::startDaemon);
            }
        }
        old.startDaemon();
    }

    private void deleteLeaderKey() {
        if (world.chance(0.5)) {
            Node node = likelyPrimary();
            node.freezeDaemon();
            faults.lasting(1_000, 45_000, node::thawDaemon);
        }
        faults.trace("operator deletes the leader key");
        cluster.store().deleteLeaderKey();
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
        if (world.chance(0.5)) {
            withPrimary(faults::crashMachine);
        }
        faults.trace("the DCS is replaced by an empty one");
        cluster.store().replaceWithEmpty();
    }

    private void startEmptyMemberFirst() {
        if (hasForeignData()) {
            return;
        }
        Node empty = anyMember();
        faults.trace("all members stop, the DCS is emptied, and " + empty.name() + " has no data");
        cluster.nodes().forEach(SevereFaults::powerOff);
        empty.loseDisk();
        cluster.store().replaceWithEmpty();
        world.after(Duration.ofSeconds(1), empty::startDaemon);
        cluster.nodes().forEach(node -> faults.lasting(1_000, 60_000, node::startDaemon));
    }
}
