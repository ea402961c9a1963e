package io.matriarch.engine.simulation;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Injects faults at the points between the parts of the steps, and before the runners' DCS writes.
 */
final class ProcedureFaults {
    private enum Kind {
        KILL_DAEMON,
        FREEZE_DAEMON,
        LOSE_POWER,
        LOSE_NODE,
        CRASH_POSTGRES,
        PARTITION,
        CUT_OFF_MEMBERS,
        LOSE_DCS_RESPONSES,
        STOP_DCS,
        FAIL_STEP,
        RESUME,
        ROLL_BACK
    }

    final boolean toolHangs;
    private final ProcedureSimulation simulation;
    private final RandomStream random;
    private final Set<Long> due = new HashSet<>();
    private long points;
    private int active;
    private long lastEndedAt;
    private Optional<Node> lost = Optional.empty();

    /** Consecutive seeds have their first fault at consecutive points. */
    ProcedureFaults(ProcedureSimulation simulation, long seed, int pointsOfRun) {
        this.simulation = simulation;
        this.random = simulation.world.noise("operator", "faults");
        this.toolHangs = random.chance(0.03);
        long point = seed % pointsOfRun;
        do {
            due.add(point);
            point += random.between(1, 15);
        } while (random.chance(0.55));
    }

    boolean areOver() {
        return active == 0;
    }

    boolean areOverFor(Duration time) {
        return areOver() && simulation.world.nanos() - lastEndedAt >= time.toNanos();
    }

    boolean hasLostNode() {
        return lost.isPresent();
    }

    void reachPoint(Node actor) {
        if (due.contains(points++)) {
            inject(
                    random.pick(List.of(Kind.values())),
                    random.chance(0.6)
                            ? actor
                            : random.pick(List.copyOf(simulation.cluster.nodes())));
        }
    }

    private void inject(Kind kind, Node node) {
        Cluster cluster = simulation.cluster;
        simulation.world.trace(node.name(), "procedure fault " + kind);
        switch (kind) {
            case KILL_DAEMON -> during(node::killDaemon, node::startDaemon);
            case FREEZE_DAEMON -> during(node::freezeDaemon, node::thawDaemon);
            case LOSE_POWER, LOSE_NODE -> {
                if (kind == Kind.LOSE_NODE && lost.isEmpty()) {
                    lost = Optional.of(node);
                }
                during(
                        node::loseMachine,
                        () -> {
                            if (!lost.equals(Optional.of(node))) {
                                node.repairMachine();
                            }
                        });
            }
            case CRASH_POSTGRES -> node.server().crash();
            case PARTITION, CUT_OFF_MEMBERS -> {
                during(
                        () ->
                                cluster.nodes().stream()
                                        .filter(other -> other != node)
                                        .forEach(
                                                other ->
                                                        cluster.network()
                                                                .cutBoth(
                                                                        node.name(), other.name())),
                        cluster.network()::mendAll);
                if (kind == Kind.PARTITION) {
                    during(node.storeLink()::cutRequests, () -> reconnect(node));
                }
            }
            case LOSE_DCS_RESPONSES -> during(node.storeLink()::cutReplies, () -> reconnect(node));
            case STOP_DCS ->
                    during(
                            () -> cluster.store().set(StoreService.State.STOPPED),
                            () -> cluster.store().set(StoreService.State.HEALTHY));
            case FAIL_STEP -> simulation.ports.get(node.name()).cancel();
            case RESUME -> simulation.resume();
            case ROLL_BACK -> during(simulation::rollBack, () -> {});
        }
    }

    private static void reconnect(Node node) {
        node.storeLink().mend();
        node.storeReconnected();
    }

    private void during(Runnable begin, Runnable end) {
        active++;
        begin.run();
        simulation.world.after(
                random.millis(3_000, random.chance(0.5) ? 10_000 : 130_000),
                () -> {
                    active--;
                    lastEndedAt = simulation.world.nanos();
                    end.run();
                });
    }
}
