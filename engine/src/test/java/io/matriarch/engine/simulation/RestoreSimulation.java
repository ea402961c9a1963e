package io.matriarch.engine.simulation;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.procedure.DaemonProcedure;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.restore.DataSet;
import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.engine.restore.RestorePlanner;
import io.matriarch.engine.restore.RestoreState;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.engine.restore.RestoreTask;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A restore, its promotion, perhaps a rollback, and its end, with faults. The operator follows the
 * run's hints.
 */
final class RestoreSimulation extends ProcedureSimulation {
    private static final RestoreTarget TARGET = RestoreTarget.of(RestoreTarget.Kind.NAME, "before");
    private static final Pattern COMMAND =
            Pattern.compile("off, and run: matriarchctl restore (\\S+) --skip (\\w+)$");

    enum Outcome {
        PROMOTED,
        ROLLED_BACK,
        NODE_LOST
    }

    DataImage atTarget;

    /** The data that the last cutover has started. */
    DataSet serving = DataSet.PREVIOUS;

    /** The plan has warned that the previous data may be incomplete. */
    boolean rollbackMayLose;

    /** The operator has named a target, or has accepted the loss of commits. */
    boolean promotionMayLose;

    /** In a restore to the end, the archive has stopped at {@link #atTarget}. */
    private final RestoreTarget target;

    private final Map<String, ModelRestore.Disk> disks = new HashMap<>();
    private final RestoreLedger ledger = new RestoreLedger(this);
    private String refusal = "";

    RestoreSimulation(long seed, DaemonProcedure procedure, int traceLines) {
        super(seed, procedure, traceLines, 150);
        boolean toEnd = world.noise("operator", "target").chance(0.3);
        target = toEnd ? RestoreTarget.of(RestoreTarget.Kind.END, "") : TARGET;
        promotionMayLose = !toEnd;
        startMembers();
    }

    ModelRestore.Disk disk(String member) {
        return disks.computeIfAbsent(member, any -> new ModelRestore.Disk());
    }

    @Override
    boolean isHeld(String member) {
        return disk(member).state.filter(RestoreState::held).isPresent();
    }

    @Override
    Map<String, Object> state(String member) {
        return disk(member).state.map(RestoreState::toJson).orElse(Map.of());
    }

    @Override
    List<BooleanSupplier> plan(Node node, PostgresPort postgres, Directive.Run step) {
        return new ModelRestore(this, node, postgres).plan((RestoreTask) step);
    }

    @Override
    boolean hangs(Directive.Run step) {
        return faults.toolHangs && step.step().equals("stop 1");
    }

    @Override
    void rollBack() {
        command(RestorePlanner::rollback, List.of());
    }

    /**
     * As matriarchctl: plans, waits for the confirmation, and writes the order unless another has
     * come first.
     */
    private boolean command(Function<RestorePlanner, RestoreOrder> command, List<String> skipped) {
        ClusterView view = dcs.read();
        Map<String, Optional<RestoreState>> states = new TreeMap<>();
        cluster.nodes().stream()
                .filter(node -> node.isDaemonRunning() && view.members().containsKey(node.name()))
                .forEach(node -> states.put(node.name(), disk(node.name()).state));
        Optional<Map<String, Object>> basis = stored().map(MaintenanceRun::data);
        try {
            RestoreOrder order = command.apply(new RestorePlanner(view, states, skipped));
            world.after(
                    random.millis(0, 3_000),
                    () -> {
                        if (stored().map(MaintenanceRun::data).equals(basis)) {
                            ledger.hostGivenUp |=
                                    order.goal() == RestoreOrder.Goal.CANCEL
                                            && skipped.contains(order.host());
                            rollbackMayLose |=
                                    order.goal() == RestoreOrder.Goal.PROMOTE
                                            && !order.cutover().hadPrimary();
                            promotionMayLose |= order.acceptsDataLoss();
                            write(order.begin());
                        }
                    });
            return true;
        } catch (RestorePlanner.Refusal e) {
            refusal = e.getMessage();
            world.trace("operator", "procedure refused: " + refusal);
            return false;
        }
    }

    Outcome run() {
        await(this::isHealthy, 300);
        atTarget = cluster.servingPrimary().orElseThrow().server().image();
        world.runFor(Duration.ofSeconds(25));
        world.watch(ledger);
        cluster.fleet().afterSettling(ledger::collectAcknowledgements);
        String host = random.pick(NAMES);
        if (random.chance(0.3) && !yieldTest()) {
            return Outcome.NODE_LOST;
        }
        boolean ended =
                repeat(planner -> promote(planner, host), () -> serves(DataSet.RESTORED))
                        && (random.chance(0.4)
                                || repeat(RestorePlanner::rollback, () -> serves(DataSet.PREVIOUS)))
                        && repeat(planner -> planner.remove(true), () -> stored().isEmpty());
        if (!ended) {
            return Outcome.NODE_LOST;
        }
        if (!await(this::isHealthy, 300)) {
            world.violated("B3", "the cluster is not healthy: " + cluster.fleet().describe());
        }
        return serving == DataSet.RESTORED ? Outcome.PROMOTED : Outcome.ROLLED_BACK;
    }

    /** The operator accepts the loss of commits only after a cutover has stopped for them. */
    private RestoreOrder promote(RestorePlanner planner, String host) {
        if (planner.current().isEmpty()) {
            return planner.recover("id", host, target, true);
        }
        boolean accepts =
                target.kind() == RestoreTarget.Kind.END
                        && (promotionMayLose
                                || stored().flatMap(MaintenanceRun::error)
                                        .filter(text -> text.contains("later commits"))
                                        .isPresent());
        return accepts ? planner.promote().acceptingDataLoss() : planner.promote();
    }

    /** A restore test is cancelled at any point, and must leave nothing that blocks the restore. */
    private boolean yieldTest() {
        command(
                planner ->
                        planner.test(
                                "test",
                                random.pick(NAMES),
                                RestoreTarget.of(RestoreTarget.Kind.END, "")),
                List.of());
        world.runFor(Duration.ofSeconds(4 + random.pick(List.of(0, 1, 2, 4, 8))));
        return stored().isEmpty() || repeat(RestorePlanner::endTest, () -> stored().isEmpty());
    }

    private boolean serves(DataSet data) {
        return stored().filter(run -> RestoreOrder.in(run.data()).cutover().serves(data))
                        .isPresent()
                && serving == data;
    }

    /** B3: without a lost node, repeating the command reaches its goal. */
    private boolean repeat(
            Function<RestorePlanner, RestoreOrder> command, BooleanSupplier reached) {
        for (int attempt = 0; attempt < 12; attempt++) {
            world.runFor(Duration.ofSeconds(command(command, List.of()) ? 4 : 30));
            await(() -> hasEnded() || faults.hasLostNode(), 1200);
            if (faults.hasLostNode()) {
                followHints();
                return false;
            }
            if (!hasEnded() || world.violation().isPresent()) {
                break;
            }
            if (reached.getAsBoolean()) {
                return true;
            }
        }
        world.violated(
                "B3",
                "the run has not reached its goal ("
                        + refusal
                        + "): "
                        + cluster.fleet().describe());
        return false;
    }

    private boolean hasEnded() {
        return faults.areOver() && stored().filter(MaintenanceRun::isRunByDaemons).isEmpty();
    }

    /**
     * B3: with a lost node, the commands that the run names end it, and release all other members.
     */
    private void followHints() {
        for (int attempt = 0; attempt < 8 && !await(this::hasEnded, 150); attempt++) {
            Matcher named = COMMAND.matcher(stored().map(MaintenanceRun::hint).orElse(""));
            if (faults.areOverFor(Duration.ofSeconds(90)) && named.find()) {
                command(
                        switch (named.group(1)) {
                            case "--promote" -> RestorePlanner::promote;
                            case "--rollback" -> RestorePlanner::rollback;
                            default -> planner -> planner.remove(named.group(1).equals("--finish"));
                        },
                        List.of(named.group(2)));
            }
        }
        boolean failed = stored().flatMap(MaintenanceRun::error).isPresent();
        if (!hasEnded()
                || !failed
                        && cluster.nodes().stream()
                                .anyMatch(node -> node.isDaemonRunning() && isHeld(node.name()))) {
            world.violated(
                    "B3",
                    "the hints do not end the run ("
                            + refusal
                            + "): "
                            + cluster.fleet().describe());
        }
        world.runFor(Duration.ofSeconds(90));
    }

    private boolean isHealthy() {
        ClusterView view = dcs.read();
        return cluster.servingPrimary().isPresent()
                && view.config().filter(it -> !it.containsKey("pause")).isPresent()
                && NAMES.stream().allMatch(name -> !isHeld(name) && view.isInService(name));
    }
}
