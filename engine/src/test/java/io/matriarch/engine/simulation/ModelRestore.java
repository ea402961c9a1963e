package io.matriarch.engine.simulation;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.Upstream;
import io.matriarch.engine.restore.DataSet;
import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.engine.restore.RestoreState;
import io.matriarch.engine.restore.RestoreStep;
import io.matriarch.engine.restore.RestoreTask;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * The steps of a restore on one simulated member. A fault can strike between any two parts of a
 * step.
 */
final class ModelRestore extends ModelSteps {
    /** What survives the daemon. */
    static final class Disk {
        Optional<RestoreState> state = Optional.empty();
        Optional<DataSet> active = Optional.of(DataSet.PREVIOUS);
        final Map<DataSet, DataImage> aside = new EnumMap<>(DataSet.class);
        DataImage.DaemonFiles files;

        /** A cutover has started the server, and has not released it. */
        boolean isStarted;
    }

    private final RestoreSimulation simulation;
    private final Disk disk;

    ModelRestore(RestoreSimulation simulation, Node node, PostgresPort postgres) {
        super(simulation, node, postgres);
        this.simulation = simulation;
        this.disk = simulation.disk(node.name());
    }

    List<BooleanSupplier> plan(RestoreTask task) {
        RestoreStep step = task.kind();
        RestoreOrder order = task.order();
        then(() -> disk.state = Optional.of(RestoreState.following(disk.state, order)));
        switch (step) {
            case FETCH -> then(() -> disk.aside.remove(DataSet.RESTORED));
            case REPLAY -> then(() -> disk.aside.put(DataSet.RESTORED, simulation.atTarget));
            case PREPARE ->
                    then(
                            () ->
                                    require(
                                            disk.aside.containsKey(order.incoming())
                                                    || disk.active.equals(
                                                            Optional.of(order.incoming())),
                                            "no data"));
            case HOLD -> {
                update(state -> state.holding(false));
                parts.add(() -> report().action().isEmpty());
                update(
                        state ->
                                state.holding(server.isAlive() && !server.standbySignal())
                                        .withTimeline(
                                                Math.max(
                                                        state.timeline(), server.newestHistory())));
            }
            case STOP -> stop(order, task.checkpoint());
            case COMPARE -> order.members().forEach(name -> then(() -> compareWith(name)));
            case SWITCH -> switchTo(order.incoming(), task.highestTimeline());
            case START -> {
                disk.isStarted = true;
                becomePrimary();
            }
            case RESUME_POOLERS -> {}
            case VERIFY -> then(() -> require(node.noise("archive").chance(0.8), "not archived"));
            case REJOIN -> rejoin(task.leader().orElseThrow());
            case RELEASE -> {
                disk.isStarted = false;
                awaitHaLoop();
            }
            case REMOVE -> {
                then(disk.aside::clear);
                then(() -> disk.state = Optional.empty());
            }
        }
        update(state -> state.after(step));
        return parts;
    }

    private void stop(RestoreOrder order, Optional<Lsn> checkpoint) {
        if (checkpoint.isPresent()) {
            startStandby();
            parts.add(() -> server.position() >= checkpoint.get().bytes());
        }
        stop();
        if (order.needsAllCommits() && disk.state.orElseThrow().primary()) {
            then(() -> require(server.control().equals("shut down"), "no clean shutdown"));
            update(state -> state.stoppedAt(new Lsn(server.checkpoint())));
        }
    }

    /** The model has no earlier check, as if each member had got its commits just now. */
    private void compareWith(String name) {
        require(name.equals(node.name()) || simulation.reaches(node, name), "no response");
        WalEnd wal = WalEnd.of(simulation.cluster.find(name).orElseThrow().server());
        require(simulation.atTarget.wal().contains(wal), name + " has later commits");
    }

    private void switchTo(DataSet incoming, int highest) {
        stop();
        then(
                () ->
                        disk.active.ifPresent(
                                outgoing -> {
                                    disk.aside.put(outgoing, server.image());
                                    disk.files = server.image().daemonFiles();
                                    disk.active = Optional.empty();
                                    server.wipe();
                                }));
        then(() -> disk.aside.put(incoming, promoted(disk.aside.get(incoming), highest)));
        then(
                () -> {
                    server.replaceData(disk.aside.remove(incoming));
                    disk.active = Optional.of(incoming);
                });
        update(state -> state.withTimeline(server.timeline().number()));
    }

    private DataImage promoted(DataImage data, int highest) {
        Timeline next = data.wal().timeline().next(data.wal().position(), highest);
        long end = data.wal().position() + 200;
        return new DataImage(
                data.systemId(),
                new WalEnd(next, end),
                next.number(),
                "shut down",
                end,
                false,
                new DataImage.Configuration(false, true, Optional.empty(), StandbyNames.OFF),
                disk.files);
    }

    private void rejoin(String name) {
        Member leader = simulation.dcs.read().members().get(name);
        then(() -> require(leader != null && view().isLeader(name), "the leader has changed"));
        if (leader != null) {
            stop();
            Upstream upstream = new Upstream(name, leader.connUrl().orElseThrow());
            boolean rewinds = server.hasData() && node.noise("rejoin").chance(0.6);
            if (rewinds) {
                act(new PostgresAction.Rewind(leader));
                act(
                        new PostgresAction.StartStandby(
                                Optional.of(upstream), Duration.ofMinutes(1), "restore"));
            }
            // A rewound standby can find that the WAL since the fork has expired.
            if (!rewinds || node.noise("expired WAL").chance(0.3)) {
                act(new PostgresAction.Reinitialize(leader, true, upstream, "restore"));
            }
            awaitHaLoop();
        }
    }

    private void update(UnaryOperator<RestoreState> change) {
        then(() -> disk.state = disk.state.map(change));
    }
}
