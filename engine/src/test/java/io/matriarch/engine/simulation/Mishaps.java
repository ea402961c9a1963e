package io.matriarch.engine.simulation;

import io.matriarch.spi.EntryKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Ordinary events that do harm because they come together. */
final class Mishaps {
    private final Cluster cluster;
    private final World world;
    private final Faults faults;

    Mishaps(Cluster cluster, Faults faults) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.faults = faults;
    }

    private void pause(boolean on) {
        faults.trace("operator: " + (on ? "pause" : "resume"));
        cluster.store().put(EntryKind.CONFIG, faults.timing().json(on));
    }

    private List<Node> standbys() {
        return cluster.nodes().stream()
                .filter(n -> n.server().phase() == Server.Phase.STANDBY)
                .toList();
    }

    /** Whoever leads is cut off in maintenance mode and never hears of its end. */
    void resumeWhileParted() {
        Optional<Node> primary = cluster.servingPrimary();
        if (primary.isEmpty()) {
            return;
        }
        Node cut = primary.get();
        pause(true);
        faults.lasting(
                3_000,
                8_000,
                () -> {
                    faults.cutOff(cut);
                    long expired = 1_000L * faults.timing().ttl() + 1_000;
                    faults.lasting(
                            expired,
                            expired + 10_000,
                            () -> {
                                pause(false);
                                faults.lasting(2_000, 30_000, () -> faults.join(cut));
                            });
                });
    }

    /** Its daemon is replaced in maintenance mode while there is nobody to ask about that mode. */
    void restartInPauseWithoutStore() {
        Optional<Node> primary = cluster.servingPrimary();
        if (primary.isEmpty()) {
            return;
        }
        Node node = primary.get();
        pause(true);
        faults.lasting(
                3_000,
                8_000,
                () -> {
                    faults.trace("the store is stopped");
                    cluster.store().set(StoreService.State.STOPPED);
                    node.killDaemon();
                    faults.lasting(500, 3_000, node::startDaemon);
                    faults.lasting(
                            20_000,
                            50_000,
                            () -> {
                                faults.trace("the store is well");
                                cluster.store().set(StoreService.State.HEALTHY);
                                faults.lasting(3_000, 10_000, () -> pause(false));
                            });
                });
    }

    /** A member that lost its disk comes back while the store has forgotten the cluster. */
    void wipeStoreBesideAnEmptyMember() {
        boolean calm =
                cluster.servingPrimary().isPresent()
                        && cluster.store().state() == StoreService.State.HEALTHY
                        && cluster.nodes().stream()
                                .allMatch(n -> n.isDaemonRunning() && n.storeLink().isWhole());
        List<Node> standbys = standbys();
        if (!calm || standbys.isEmpty()) {
            return;
        }
        Node node = world.pick(standbys);
        faults.trace("the store forgets everything, and " + node.name() + " loses its disk");
        node.loseDisk();
        cluster.store().wipe();
        long known = faults.untilKnownAgain().toMillis();
        faults.lasting(known, known + 8_000, node::startDaemon);
    }

    /**
     * Somebody wrote into the key by hand. Not beside a server of another cluster: with the key
     * gone nothing tells which of the two is the stranger, and an operator has to.
     */
    void spoilInitialize() {
        if (cluster.nodes().stream().anyMatch(cluster::isForeign)) {
            return;
        }
        faults.trace("operator writes initialize = oops");
        cluster.store().put(EntryKind.INITIALIZE, "oops");
        cluster.servingPrimary().filter(n -> world.chance(0.5)).ifPresent(faults::crashMachine);
    }

    /** Also back and forth, while the last change is still being carried out. */
    void changeSynchronousMode() {
        Map<String, Object> next = world.chance(0.2) ? Map.of() : world.pick(Timing.SYNCHRONOUS);
        faults.trace("operator: synchronous mode " + next);
        faults.configure(faults.timing().with(next));
    }

    /** The next promotion or planned stop does not come to an end. */
    void hang(Node node) {
        faults.trace("PostgreSQL of " + node.name() + " finishes nothing");
        node.server().tempo().stuck = true;
        node.server().tempo().stuckEarly = world.nanos() / 1_000_000 % 2 == 0;
        faults.lasting(60_000, 150_000, () -> Faults.heal(node.server().tempo()));
    }

    private void lag(List<Node> nodes) {
        nodes.forEach(n -> n.server().tempo().laggingReplication = true);
        faults.lasting(40_000, 60_000, () -> nodes.forEach(n -> Faults.heal(n.server().tempo())));
    }

    /** The leader's daemon is stopped while every standby is behind. */
    void endWhileNobodyHasAll() {
        lag(standbys());
        faults.lasting(
                5_000, 9_000, () -> cluster.servingPrimary().ifPresent(n -> faults.shutDown(n)));
    }

    /** The candidate is behind when the leader dies on the way to it. */
    void dieInASwitchover() {
        List<Node> standbys = standbys();
        if (standbys.isEmpty()) {
            return;
        }
        Node candidate = world.pick(standbys);
        lag(List.of(candidate));
        faults.lasting(
                5_000,
                9_000,
                () ->
                        cluster.servingPrimary()
                                .ifPresent(
                                        leader -> {
                                            faults.request(leader, candidate);
                                            faults.lasting(
                                                    5, 2_500, () -> faults.crashMachine(leader));
                                        }));
    }

    /**
     * A standby receives from the next leader, and does not replay it, while that one dies, too.
     */
    void holdReplay() {
        List<Node> standbys = standbys();
        if (standbys.isEmpty()) {
            return;
        }
        Node node = world.pick(standbys);
        faults.trace("a query holds up the replay of " + node.name());
        node.server().holdReplay();
        faults.lasting(60_000, 120_000, () -> node.server().resumeReplay());
        faults.lasting(
                1_000,
                9_000,
                () -> cluster.servingPrimary().ifPresent(n -> faults.crashMachine(n)));
        faults.lasting(
                40_000,
                60_000,
                () -> cluster.servingPrimary().ifPresent(n -> faults.crashMachine(n)));
    }

    /** The leader dies when maintenance mode has just ended, and somebody is behind. */
    void dieAfterAPause() {
        List<Node> standbys = standbys();
        if (standbys.isEmpty()) {
            return;
        }
        pause(true);
        lag(List.of(world.pick(standbys)));
        faults.lasting(
                5_000,
                15_000,
                () -> {
                    pause(false);
                    cluster.servingPrimary()
                            .ifPresent(
                                    leader ->
                                            faults.lasting(
                                                    0, 2_000, () -> faults.crashMachine(leader)));
                });
    }
}
