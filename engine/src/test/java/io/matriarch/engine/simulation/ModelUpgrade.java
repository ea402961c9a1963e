package io.matriarch.engine.simulation;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.UpgradePlan;
import io.matriarch.engine.model.UpgradeState;
import io.matriarch.engine.model.UpgradeState.Phase;
import io.matriarch.engine.model.UpgradeStep;
import io.matriarch.engine.upgrade.UpgradeTask;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The steps of a major upgrade on one simulated member. A fault can strike between any two parts of
 * a step.
 */
final class ModelUpgrade extends ModelSteps {
    /** What survives the daemon. */
    static final class Disk {
        Optional<UpgradeState> state = Optional.empty();
        Optional<DataImage> oldData = Optional.empty();
        Optional<DataImage> newData = Optional.empty();

        boolean isHeld() {
            return state.filter(it -> it.phase() != Phase.RELEASED).isPresent();
        }
    }

    private final UpgradeSimulation simulation;
    private final Disk disk;

    ModelUpgrade(UpgradeSimulation simulation, Node node, PostgresPort postgres) {
        super(simulation, node, postgres);
        this.simulation = simulation;
        this.disk = simulation.disk(node.name());
    }

    List<BooleanSupplier> plan(UpgradeTask task) {
        UpgradeStep step = task.kind();
        switch (step) {
            case PREPARE -> prepare(task.plan().orElseThrow());
            case STOP_LEADER -> {
                stop();
                then(
                        () -> {
                            require(server.control().equals("shut down"), "no clean shutdown");
                            save(state().stoppedAt(new Lsn(server.checkpoint())));
                        });
            }
            case STOP_STANDBY -> {
                Lsn checkpoint = task.checkpoint().orElseThrow();
                stop();
                then(
                        () ->
                                save(
                                        server.position() == checkpoint.bytes()
                                                ? state().stoppedAt(checkpoint)
                                                : state().in(Phase.STOPPED)
                                                        .needingClone("it is behind")));
            }
            case CONVERT -> {
                then(this::moveOldAside);
                then(
                        () ->
                                disk.newData =
                                        Optional.of(
                                                simulation.ledger.convert(
                                                        disk.oldData.orElseThrow())));
                enter(Phase.BUILT);
            }
            case START -> start();
            case LINK -> link(task.leaderIsGone());
            case RELEASE -> release();
            case TRY_OLD_VERSION -> {
                if (disk.oldData.isEmpty()) {
                    startStandby();
                    stop();
                }
            }
            case REVERT -> revert(task.discardWrites());
            case RESTORE -> {
                enter(Phase.RESTORING);
                becomePrimary();
            }
            case REJOIN -> {
                if (state().phase() == Phase.ABANDONED) {
                    stop();
                    deleteData(true);
                }
                awaitHaLoop();
                then(() -> disk.state = Optional.empty());
            }
            case GIVE_UP_ROLLBACK -> giveUp();
            case FINISH -> then(() -> disk.state = Optional.empty());
            case PAUSE_POOLERS, VERIFY, ANALYZE, RESUME_POOLERS ->
                    then(() -> require(server.isUp(), "PostgreSQL is down"));
        }
        then(() -> disk.state = disk.state.map(it -> it.after(step)));
        return parts;
    }

    private void prepare(UpgradePlan plan) {
        boolean leads = plan.leader().equals(node.name());
        then(
                () -> {
                    require(
                            server.hasData() && leads != server.standbySignal(),
                            "the leader has changed");
                    disk.oldData = Optional.empty();
                    save(UpgradeState.first(plan, ""));
                });
        if (!leads) {
            startStandby();
        }
        then(() -> require(server.isUp(), "PostgreSQL is down"));
    }

    private void start() {
        if (state().phase() == Phase.BUILT) {
            then(this::activateNew);
            register();
            enter(Phase.STARTED);
        }
        becomePrimary();
        if (simulation.ledger.newVersionRefusesLogins) {
            stop();
            then(
                    () -> {
                        throw new Failure("no login", true);
                    });
        }
    }

    private void link(boolean leaderIsGone) {
        String leader = state().plan().leader();
        then(
                () -> {
                    if (leaderIsGone || state().checkpoint().isEmpty()) {
                        save(state().needingClone("it has missed a part"));
                    } else {
                        require(simulation.reaches(node, leader), "no package");
                        disk.newData = simulation.disk(leader).newData;
                    }
                });
        enter(Phase.BUILT);
    }

    private void release() {
        if (state().phase() == Phase.BUILT) {
            then(() -> require(!isOld(view()), "the leader has not started the new version"));
            stop();
            if (state().cloneReason().isEmpty()) {
                then(this::moveOldAside);
                then(this::activateNew);
            }
            enter(Phase.STARTED);
        }
        if (state().cloneReason().isPresent()) {
            deleteData(false);
        }
        awaitHaLoop();
        enter(Phase.RELEASED);
    }

    private void revert(boolean discards) {
        if (!state().phase().hasOldData()) {
            then(
                    () ->
                            require(
                                    discards || state().phase() == Phase.ABANDONED,
                                    "it may have accepted writes"));
            enter(Phase.ABANDONED);
            stop();
            return;
        }
        enter(Phase.REVERTED);
        parts.add(() -> server.isUp() || !server.isAlive());
        then(
                () -> {
                    disk.oldData.ifPresent(server::replaceData);
                    disk.oldData = Optional.empty();
                });
    }

    private void giveUp() {
        then(() -> require(!isOld(view()), "the cluster has returned to the old version"));
        awaitHaLoop();
        then(
                () ->
                        save(
                                state().phase() == Phase.ABANDONED
                                                && server.systemId().equals(view().systemId())
                                        ? state().in(Phase.RELEASED)
                                        : state().needingClone("a rollback was given up")
                                                .in(Phase.STARTED)));
    }

    private void moveOldAside() {
        require(!server.isAlive(), "PostgreSQL is running");
        if (disk.oldData.isEmpty()) {
            disk.oldData = Optional.of(server.image());
            server.wipe();
        }
    }

    private void activateNew() {
        DataImage built = disk.newData.orElseThrow();
        DataImage own = disk.oldData.orElseThrow();
        server.replaceData(
                new DataImage(
                        built.systemId(),
                        built.wal(),
                        1,
                        built.control(),
                        built.checkpoint(),
                        false,
                        own.configuration(),
                        own.daemonFiles()));
    }

    private void deleteData(boolean forOldVersion) {
        then(
                () -> {
                    ClusterView view = view();
                    require(
                            isOld(view) == forOldVersion
                                    && view.leader()
                                            .filter(
                                                    name ->
                                                            !name.equals(node.name())
                                                                    && view.isInService(name))
                                            .isPresent(),
                            "no primary to clone");
                    server.wipe();
                });
    }

    private boolean isOld(ClusterView view) {
        return view.systemId().equals(Optional.of(state().plan().oldSystemId()));
    }

    private UpgradeState state() {
        return disk.state.orElseThrow();
    }

    private void save(UpgradeState state) {
        disk.state = Optional.of(state);
    }

    private void enter(Phase phase) {
        then(() -> save(state().in(phase)));
    }
}
