package io.matriarch.engine.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** One run: a cluster starts, faults happen and end, and then the cluster must recover. */
final class Simulation {
    /** P1, beyond ttl and loop_wait: a race, a promotion, and what was slow when faults ended. */
    private static final Duration RECOVERY = Duration.ofSeconds(40);

    /** The number of the rule. */
    private static final int FAILED_PROMOTION = 801;

    /** P2 and P4: copies, rewinds, and requests that wait for a candidate. */
    private static final Duration SETTLING = Duration.ofSeconds(120);

    private final ClusterSetup setup;

    /** Empty if a seed chooses the steps during the run. */
    private final Optional<List<Step>> steps;

    private final World world;
    private final Timing timing;
    private final Cluster cluster;
    private final Checks checks;
    private final Faults faults;
    private final ScenarioPlayer player;
    private final LostMemberCheck lostMembers;
    private long leftForOperator;

    private Simulation(
            ClusterSetup setup,
            Optional<List<Step>> steps,
            int traceLines,
            Cluster.Wrapping wrapping) {
        this.setup = setup;
        this.steps = steps;
        this.world = new World(setup.noise(), traceLines);
        this.timing = setup.config();
        this.cluster =
                new Cluster(
                        world, RealMember.FACTORY, wrapping, setup.writeRate(), setup.clockDrift());
        cluster.store().behaveLike(setup.dcs());
        this.checks = Checks.install(cluster);
        this.faults = new Faults(cluster, timing);
        BootstrapCheck bootstrap = new BootstrapCheck(cluster, timing);
        world.watch(bootstrap);
        this.player = new ScenarioPlayer(cluster, faults, bootstrap::faultInjected);
        this.lostMembers = new LostMemberCheck(cluster, checks.verdicts(), timing);
    }

    static Simulation of(Scenario scenario, int traceLines, Cluster.Wrapping wrapping) {
        return new Simulation(
                scenario.setup(), Optional.of(scenario.steps()), traceLines, wrapping);
    }

    static Simulation ofSeed(long seed, int traceLines, Cluster.Wrapping wrapping) {
        return ofSeed(seed, traceLines, wrapping, false);
    }

    /**
     * @param failsafe turns on failsafe mode, which otherwise only some seeds have
     */
    static Simulation ofSeed(
            long seed, int traceLines, Cluster.Wrapping wrapping, boolean failsafe) {
        return new Simulation(
                RandomSetup.of(seed, failsafe), Optional.empty(), traceLines, wrapping);
    }

    /**
     * What came of it.
     *
     * @param scenario the steps that were executed; it reproduces the run
     * @param violation the first
     * @param trace the last lines before it
     * @param helplessOverlapNanos see {@link Checks#helplessOverlapNanos}
     * @param leftForOperator members with a twin timeline or after a failed rewind
     * @param rules numbers of those that decided something
     * @param verdicts the assumptions that were used
     */
    record Result(
            Scenario scenario,
            Optional<Violation> violation,
            List<String> trace,
            long events,
            long helplessOverlapNanos,
            long leftForOperator,
            BitSet rules,
            Verdicts verdicts) {
        long seed() {
            return scenario.setup().noise();
        }
    }

    static Result run(long seed, int traceLines) {
        return ofSeed(seed, traceLines, Cluster.Wrapping.NONE).run();
    }

    Cluster cluster() {
        return cluster;
    }

    Result run() {
        setup.populate(cluster);
        steps.ifPresentOrElse(
                given -> given.forEach(player::play),
                () -> new RandomSchedule(setup, cluster, faults, player).play());
        recover();
        checks.finish();
        if (world.violation().isEmpty() && cluster.servingPrimary().isPresent()) {
            lostMembers.losePrimary();
            checks.finish();
        }
        return new Result(
                recorded(),
                world.violation(),
                world.traceLines(),
                world.events(),
                checks.helplessOverlapNanos(),
                leftForOperator,
                cluster.rules(),
                checks.verdicts());
    }

    /** If a violation cut the run short, the faults end a while after that violation. */
    private Scenario recorded() {
        List<Step> played = new ArrayList<>(player.played());
        if (!faults.haveEnded()) {
            long seconds = Duration.ofNanos(world.nanos()).toSeconds() + 30;
            played.add(Step.parse("at " + seconds + "s: " + FaultKinds.END));
        }
        return new Scenario(Optional.empty(), setup, played);
    }

    private void recover() {
        if (world.violation().isPresent()) {
            return;
        }
        boolean moved = faults.secondSite().isPresent();
        lostMembers.checkAfterFaults();
        cluster.nodes().stream().filter(Node::isLost).forEach(Node::repairMachine);
        Operator operator = new Operator(cluster, checks.verdicts(), lostMembers.survivors());
        if (operator.needsBackup()) {
            return;
        }
        Duration bound =
                RECOVERY.plusSeconds(timing.longestTtl(cluster))
                        .plusSeconds(timing.longestLoopWait(cluster));
        BooleanSupplier serves = () -> cluster.servingPrimary().isPresent();
        boolean served =
                world.runUntil(serves, bound)
                        || (operator.helpPatroni() || operator.failOverManually(moved))
                                && world.runUntil(serves, bound)
                        // A script may have refused the promotion that the operator asked for.
                        || cluster.rules().get(FAILED_PROMOTION)
                                && operator.helpPatroni()
                                && world.runUntil(serves, bound);
        if (!served) {
            world.violated(
                    "P1",
                    "no primary within "
                            + bound
                            + " of the end of all faults: "
                            + cluster.fleet().describe());
        }
        settleDown();
        if (world.violation().isEmpty()) {
            Aftermath aftermath = new Aftermath(cluster, checks.verdicts());
            aftermath.check();
            leftForOperator = aftermath.leftForOperator();
        }
    }

    /** A switchover may be under way, or a rewind; but not for long. */
    private void settleDown() {
        world.runFor(Duration.ofSeconds(60));
        Aftermath aftermath = new Aftermath(cluster, checks.verdicts());
        world.runUntil(aftermath::isSettled, SETTLING);
    }
}
