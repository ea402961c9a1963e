package io.matriarch.engine.simulation;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.procedure.DaemonProcedure;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.procedure.MemberProgress;
import io.matriarch.engine.procedure.ProcedurePort;
import io.matriarch.engine.procedure.ProcedureRunner;
import io.matriarch.engine.procedure.StepResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The real runner of one daemon, on the simulated network and DCS. */
final class ModelProcedurePort implements ProcedurePort {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration PART_LIMIT = Duration.ofMinutes(1);

    final ProcedureRunner runner;
    private final ProcedureSimulation simulation;
    private final Node node;
    private final Scheduler lane;
    private final PostgresPort postgres;
    private boolean cancelled;

    ModelProcedurePort(
            ProcedureSimulation simulation,
            Node node,
            Scheduler lane,
            PostgresPort postgres,
            DaemonProcedure procedure) {
        this.simulation = simulation;
        this.node = node;
        this.lane = lane;
        this.postgres = postgres;
        this.runner = new ProcedureRunner(node.name(), lane, procedure, this);
        lane.execute(this::observe);
    }

    private void observe() {
        node.control().flatMap(control -> control.report().view()).ifPresent(runner::observe);
        lane.after(Duration.ofMillis(500), this::observe);
    }

    private Duration latency() {
        return Duration.ofNanos(node.noise("procedure").millis(1, 150));
    }

    @Override
    public void read(Consumer<Optional<ClusterView>> to) {
        Optional<ClusterView> view =
                simulation.reachesDcs(node) ? Optional.of(simulation.dcs.read()) : Optional.empty();
        lane.after(view.isPresent() ? latency() : TIMEOUT, () -> to.accept(view));
    }

    /** A write whose response is lost takes effect, sometimes long after its timeout. */
    @Override
    public void write(ClusterView basis, Map<String, Object> config, Consumer<Boolean> applied) {
        simulation.faults.reachPoint(node);
        BooleanSupplier write = () -> simulation.write(node.name(), basis, config);
        if (simulation.reachesDcs(node)) {
            boolean result = write.getAsBoolean();
            lane.after(latency(), () -> applied.accept(result));
            return;
        }
        if (node.storeLink().requestsPass()) {
            simulation.world.after(latency().multipliedBy(100), write::getAsBoolean);
        }
        lane.after(TIMEOUT, () -> applied.accept(false));
    }

    @Override
    public void ask(Member member, boolean wake, Consumer<Optional<MemberProgress>> to) {
        Optional<ModelProcedurePort> other =
                Optional.of(simulation.ports.get(member.name()))
                        .filter(any -> simulation.reaches(node, member.name()));
        other.filter(any -> wake).ifPresent(it -> it.lane.execute(it.runner::wake));
        Optional<MemberProgress> progress = other.map(it -> it.runner.progress());
        lane.after(progress.isPresent() ? latency() : TIMEOUT, () -> to.accept(progress));
    }

    @Override
    public void run(Directive.Run run, Consumer<StepResult> to) {

        simulation.world.trace(node.name(), "procedure step " + run.step());
        cancelled = false;
        List<BooleanSupplier> parts = simulation.plan(node, postgres, run);
        proceed(
                run,
                parts,
                lane.nanos(),
                result -> {
                    result.failure()
                            .ifPresent(
                                    reason ->
                                            simulation.world.trace(
                                                    node.name(),
                                                    "procedure step failed: " + reason));
                    node.control().orElseThrow().wake();
                    to.accept(result);
                });
    }

    private void proceed(
            Directive.Run step, List<BooleanSupplier> parts, long since, Consumer<StepResult> to) {
        lane.after(
                latency(),
                () -> {
                    try {
                        boolean hangs = simulation.hangs(step);
                        ModelSteps.require(!cancelled, "cancelled");
                        if (hangs || !parts.get(0).getAsBoolean()) {
                            ModelSteps.require(
                                    hangs || lane.nanos() - since < PART_LIMIT.toNanos(),
                                    "gave up waiting");
                            proceed(step, parts, since, to);
                        } else if (parts.size() == 1) {
                            to.accept(StepResult.DONE);
                        } else {
                            simulation.faults.reachPoint(node);
                            proceed(step, parts.subList(1, parts.size()), lane.nanos(), to);
                        }
                    } catch (ModelSteps.Failure e) {
                        to.accept(StepResult.failed(e.getMessage(), e.nothingCommitted));
                    }
                });
    }

    @Override
    public void cancel() {
        cancelled = true;
    }

    @Override
    public Map<String, Object> state() {
        return simulation.state(node.name());
    }

    @Override
    public long activity() {
        return 0;
    }

    @Override
    public boolean serverRuns() {
        return node.server().isAlive();
    }

    @Override
    public Lsn position() {
        return node.control().map(control -> control.report().position()).orElse(Lsn.ZERO);
    }
}
