package io.matriarch.engine.simulation;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.ActionPort;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The parts from which the simulated steps of a procedure are built. */
abstract class ModelSteps {
    /** Fails the running step. */
    static final class Failure extends RuntimeException {
        final boolean nothingCommitted;

        Failure(String reason, boolean nothingCommitted) {
            super(reason);
            this.nothingCommitted = nothingCommitted;
        }
    }

    final Node node;
    final Server server;
    final List<BooleanSupplier> parts = new ArrayList<>();
    private final ProcedureSimulation simulation;
    private final PostgresPort postgres;

    ModelSteps(ProcedureSimulation simulation, Node node, PostgresPort postgres) {
        this.simulation = simulation;
        this.node = node;
        this.server = node.server();
        this.postgres = postgres;
    }

    void becomePrimary() {
        if (server.isAlive() && !server.standbySignal()) {
            return;
        }
        register();
        if (server.standbySignal()) {
            startStandby();
        }
        then(
                () -> {
                    Settings.Synchronous mode = report().settings().synchronous();
                    server.commits()
                            .await(
                                    mode.strict()
                                            ? StandbyNames.nobody(
                                                    mode.mode() == Settings.SynchronousMode.QUORUM)
                                            : StandbyNames.OFF);
                });
        act(
                server.standbySignal()
                        ? new PostgresAction.Promote(server.timeline().number())
                        : new PostgresAction.StartPrimary(Duration.ofDays(1)));
    }

    void register() {
        parts.add(
                () -> {
                    if (!simulation.reachesDcs(node)) {
                        return false;
                    }
                    ClusterView view = view();
                    return view.otherPrimary(node.name()).isEmpty()
                            && simulation.dcs.prepareForPrimary(
                                    view, node.name(), server.systemId().orElseThrow());
                });
    }

    void awaitHaLoop() {
        parts.add(
                () -> {
                    node.control().orElseThrow().wake();
                    return simulation.reachesDcs(node)
                            && report().local()
                                    .filter(it -> it.systemId().equals(server.systemId()))
                                    .isPresent()
                            && report().view()
                                    .filter(it -> it.systemId().equals(view().systemId()))
                                    .isPresent();
                });
    }

    void startStandby() {
        if (!server.isAlive()) {
            act(new PostgresAction.StartStandby(Optional.empty(), Duration.ofDays(1), "procedure"));
        }
    }

    void stop() {
        act(new PostgresAction.Stop(StopMode.FAST, false, Optional.empty(), "procedure"));
    }

    /** The action queues behind one of the HA loop. */
    void act(PostgresAction action) {
        List<ActionResult> results = new ArrayList<>();
        parts.add(() -> report().action().isEmpty());
        then(
                () ->
                        postgres.start(
                                action,
                                new ActionPort.ActionListener() {
                                    @Override
                                    public void progress(ActionProgress progress) {}

                                    @Override
                                    public void finished(ActionResult result) {
                                        results.add(result);
                                    }
                                }));
        parts.add(() -> !results.isEmpty());
        then(() -> require(results.get(0).succeeded(), action.title() + " failed"));
    }

    ClusterView view() {
        require(simulation.reachesDcs(node), "no DCS");
        return simulation.dcs.read();
    }

    MemberReport report() {
        return node.control().orElseThrow().report();
    }

    void then(Runnable part) {
        parts.add(
                () -> {
                    part.run();
                    return true;
                });
    }

    static void require(boolean condition, String failure) {
        if (!condition) {
            throw new Failure(failure, false);
        }
    }
}
