package io.matriarch.engine.simulation;

import io.matriarch.engine.codec.UpgradeCodec;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.UpgradePlan;
import io.matriarch.engine.model.UpgradeState;
import io.matriarch.engine.model.UpgradeState.Phase;
import io.matriarch.engine.model.UpgradeStep;
import io.matriarch.engine.procedure.DaemonProcedure;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.upgrade.OrderPlanner;
import io.matriarch.engine.upgrade.UpgradeTask;
import io.matriarch.spi.Guard;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One major upgrade with faults, and then its finish or rollback, beside the real HA loop. */
final class UpgradeSimulation extends ProcedureSimulation {
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(3);
    private static final Pattern COMMAND =
            Pattern.compile("off, and run: matriarchctl upgrade (\\S+).* --skip (\\w+)");

    enum Outcome {
        UPGRADED,
        ROLLED_BACK,
        BLOCKED
    }

    final UpgradeLedger ledger;
    private final Map<String, ModelUpgrade.Disk> disks = new HashMap<>();

    UpgradeSimulation(long seed, DaemonProcedure procedure, int traceLines) {
        super(seed, procedure, traceLines, 100);
        ledger = new UpgradeLedger(this, !mode.isEmpty());
        ledger.newVersionRefusesLogins = random.chance(0.05);
        startMembers();
    }

    @Override
    boolean isHeld(String member) {
        return disk(member).isHeld();
    }

    @Override
    Map<String, Object> state(String member) {
        return UpgradeCodec.write(disk(member).state);
    }

    @Override
    List<BooleanSupplier> plan(Node node, PostgresPort postgres, Directive.Run step) {
        if (UpgradeStep.parse(step.step()) == UpgradeStep.START
                && !"128"
                        .equals(
                                node.control()
                                        .orElseThrow()
                                        .config()
                                        .postgresql()
                                        .parameters()
                                        .get("max_locks_per_transaction"))) {
            world.violated("U3", "PostgreSQL 19 starts with half the lock table");
        }
        return new ModelUpgrade(this, node, postgres).plan((UpgradeTask) step);
    }

    @Override
    boolean hangs(Directive.Run step) {
        return faults.toolHangs && UpgradeStep.parse(step.step()) == UpgradeStep.CONVERT;
    }

    @Override
    void rollBack() {
        command(OrderPlanner::rollback, List.of());
    }

    ModelUpgrade.Disk disk(String member) {
        return disks.computeIfAbsent(member, any -> new ModelUpgrade.Disk());
    }

    /**
     * As matriarchctl: plans, waits for the confirmation, and writes the order unless another has
     * come first.
     */
    void command(Function<OrderPlanner, OrderPlanner.Result> command, List<String> skipped) {
        Map<String, UpgradeState> states = new TreeMap<>();
        for (Node node : cluster.nodes()) {
            if (!skipped.contains(node.name())) {
                if (!node.isDaemonRunning()) {
                    return;
                }
                disk(node.name()).state.ifPresent(state -> states.put(node.name(), state));
            }
        }
        OrderPlanner planner = new OrderPlanner(dcs.read(), states, skipped, STALL_TIMEOUT);
        if (planner.unfinished().isEmpty()) {
            return;
        }
        OrderPlanner.Result result = command.apply(planner);
        Optional<Map<String, Object>> basis = stored().map(MaintenanceRun::data);
        if (result instanceof OrderPlanner.Accepted accepted) {
            world.after(
                    random.millis(0, 3_000),
                    () -> {
                        if (stored().map(MaintenanceRun::data).equals(basis)) {
                            if (accepted.notes().toString().contains("WILL BE LOST")) {
                                ledger.acceptLoss(
                                        accepted.order().rollback().orElseThrow().source());
                            }
                            write(accepted.order().begin());
                        }
                    });
        } else if (!skipped.isEmpty() && isBlocked()) {
            world.violated("U3", "the suggested command is refused: " + result);
        }
    }

    Outcome run() {
        await(this::isHealthy, 300);
        world.runFor(Duration.ofSeconds(25));
        world.watch(ledger);
        cluster.fleet().afterSettling(ledger::collectAcknowledgements);
        String leader = cluster.servingPrimary().orElseThrow().name();
        Optional<String> spare =
                NAMES.stream()
                        .filter(name -> !name.equals(leader) && random.chance(0.6))
                        .findFirst();
        UpgradePlan plan =
                new UpgradePlan(
                        "id",
                        leader,
                        spare,
                        NAMES,
                        "/new",
                        cluster.store().systemId().orElseThrow(),
                        15,
                        19);
        write(
                new OrderPlanner(dcs.read(), Map.of(), List.of(), STALL_TIMEOUT)
                        .begin(plan)
                        .order()
                        .begin());
        if (!awaitEnd()) {
            return Outcome.BLOCKED;
        }
        if (!faults.hasLostNode()) {
            command(random.chance(0.5) ? OrderPlanner::finish : OrderPlanner::rollback, List.of());
            if (!awaitEnd()) {
                return Outcome.BLOCKED;
            }
        }
        if (!faults.hasLostNode() && !await(this::isHealthy, 300)) {
            world.violated("U3", "the cluster is not healthy: " + cluster.fleet().describe());
        }
        return cluster.store().systemId().equals(Optional.of(plan.oldSystemId()))
                ? Outcome.ROLLED_BACK
                : Outcome.UPGRADED;
    }

    /** U3: only a lost node, or a new version that does not serve, may need the operator. */
    private boolean awaitEnd() {
        BooleanSupplier ended =
                () -> faults.areOver() && stored().filter(MaintenanceRun::isRunByDaemons).isEmpty();
        world.runFor(Duration.ofSeconds(4));
        await(
                () ->
                        ended.getAsBoolean()
                                || faults.areOver() && faults.hasLostNode() && isBlocked(),
                1200);
        if (await(ended, 120)) {
            return true;
        }
        // A restarted daemon needs the whole timeout to report a stall again.
        if (!faults.areOverFor(STALL_TIMEOUT.plusSeconds(30)) && world.violation().isEmpty()) {
            return awaitEnd();
        }
        String hint = stored().map(MaintenanceRun::hint).orElse("");
        if (!isBlocked()
                || !hint.contains("matriarchctl")
                || !faults.hasLostNode() && !ledger.newVersionRefusesLogins) {
            world.violated("U3", "the run has not ended: " + cluster.fleet().describe());
        }
        Matcher named = COMMAND.matcher(hint);
        if (world.violation().isPresent()) {
            return false;
        }
        if (!named.find()) {
            return failOver(hint) && awaitEnd();
        }
        // Otherwise the hint still names a member that has just come back.
        if (hint.indexOf("--skip") == hint.lastIndexOf("--skip")) {
            command(
                    switch (named.group(1)) {
                        case "--finish" -> OrderPlanner::finish;
                        case "--rollback" -> OrderPlanner::rollback;
                        default -> planner -> planner.resume("/new");
                    },
                    List.of(named.group(2)));
        } else if (world.nanos() > Duration.ofHours(1).toNanos()) {
            world.violated("U3", "a daemon has exited");
        }
        return awaitEnd();
    }

    /**
     * U3: while a standby runs on the cluster's data, the hint must lead to a primary.
     *
     * @return false if there is no such standby, so that only a backup helps
     */
    private boolean failOver(String hint) {
        Optional<Node> candidate =
                cluster.nodes().stream()
                        .filter(node -> node.server().isUp() && node.server().standbySignal())
                        .filter(node -> node.server().systemId().equals(dcs.read().systemId()))
                        .max(Comparator.comparingLong(node -> node.server().received()));
        if (candidate.isEmpty()) {
            return false;
        }
        // A promotion can fail, which ends the request. The operator then repeats it.
        for (int attempt = 0; attempt < 3 && hint.contains("matriarchctl failover"); attempt++) {
            world.trace("operator", "manual failover to " + candidate.get().name());
            dcs.failover(
                    FailoverRequest.of(Optional.empty(), candidate.map(Node::name)), Guard.any());
            if (await(() -> cluster.servingPrimary().isPresent() || !faults.areOver(), 120)) {
                return world.violation().isEmpty();
            }
        }
        world.violated("U3", "the hint does not lead to a primary: " + hint);
        return false;
    }

    /** The spare is stopped until the upgrade is finished. */
    private boolean isHealthy() {
        ClusterView view = dcs.read();
        return cluster.servingPrimary().isPresent()
                && view.config().filter(it -> !it.containsKey("pause")).isPresent()
                && NAMES.stream()
                        .allMatch(
                                name ->
                                        disk(name).isHeld()
                                                ? disk(name)
                                                        .state
                                                        .filter(
                                                                state ->
                                                                        state.phase() == Phase.BUILT
                                                                                && stored().isPresent())
                                                        .isPresent()
                                                : view.isInService(name));
    }
}
