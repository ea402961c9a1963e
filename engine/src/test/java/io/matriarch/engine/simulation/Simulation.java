package io.matriarch.engine.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One run: a cluster starts, faults happen and end, and then the cluster must recover. */
final class Simulation {

    /** P2 and P4: copies, rewinds, and requests that wait for a candidate. */
    private static final Duration SETTLING = Duration.ofSeconds(120);

    private final ClusterSetup setup;

    /** Empty if a seed chooses the steps during the run. */
    private final Optional<List<Step>> steps;

    private final World world;

    private final Cluster cluster;
    private final Checks checks;
    private final Faults faults;
    private final ScenarioPlayer player;
    private final LivenessCheck liveness;
    private long leftForOperator;

    private Simulation(
            ClusterSetup setup,
            Optional<List<Step>> steps,
            int traceLines,
            Cluster.Wrapping wrapping) {
        this.setup = setup;
        this.steps = steps;
        this.world = new World(setup.noise(), traceLines);
        Timing timing = setup.config();
        this.cluster =
                new Cluster(
                        world, RealMember.FACTORY, wrapping, setup.writeRate(), setup.clockDrift());
        cluster.store().behaveLike(setup.dcs());
        this.checks = Checks.install(cluster);
        this.faults = new Faults(cluster, timing);
        BootstrapCheck bootstrap = new BootstrapCheck(cluster, timing);
        world.watch(bootstrap);
        this.player = new ScenarioPlayer(cluster, faults, bootstrap::faultInjected);
        cluster.fleet().permanentSlots().countAssumptionsIn(checks.verdicts());
        this.liveness = new LivenessCheck(cluster, checks.verdicts(), timing);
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
     * @param setBack see {@link World#setBack}
     */
    record Result(
            Scenario scenario,
            Optional<Violation> violation,
            List<String> trace,
            long events,
            long helplessOverlapNanos,
            long leftForOperator,
            BitSet rules,
            Verdicts verdicts,
            boolean setBack) {
        long seed() {
            return scenario.setup().noise();
        }

        /** The words that the line {@code ends-with} of a scenario can have for this run. */
        List<String> ending() {
            return Stream.of(
                            Stream.of(Scenario.SET_BACK).filter(any -> setBack),
                            verdicts.assumptions().keySet().stream().map(Enum::name),
                            verdicts.operatorCauses().stream().map(Enum::name))
                    .flatMap(words -> words)
                    .toList();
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
            liveness.losePrimary();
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
                checks.verdicts(),
                world.isSetBack());
    }

    /** If a violation cut the run short, the faults end a while after that violation. */
    private Scenario recorded() {
        List<Step> played = new ArrayList<>(player.played());
        if (!faults.haveEnded()) {
            long seconds = Duration.ofNanos(world.nanos()).toSeconds() + 30;
            played.add(Step.parse("at " + seconds + "s: " + FaultKinds.END));
        }
        return new Scenario(List.of(), setup, played);
    }

    private void recover() {
        if (world.violation().isPresent() || !liveness.checkAfterFaults()) {
            return;
        }
        settleDown();
        if (world.violation().isEmpty()) {
            Aftermath aftermath = new Aftermath(cluster, checks.verdicts());
            StandbyRemedies remedies = new StandbyRemedies(cluster);
            remedies.checkRepairs();
            aftermath.check();
            leftForOperator = aftermath.leftForOperator();
            remedies.runRemedies();
        }
    }

    /** A switchover may be under way, or a rewind; but not for long. */
    private void settleDown() {
        world.runFor(Duration.ofSeconds(60));
        Aftermath aftermath = new Aftermath(cluster, checks.verdicts());
        world.runUntil(aftermath::isSettled, SETTLING);
    }
}
