package io.matriarch.engine.simulation;

import io.matriarch.engine.model.Tags;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** One run: a cluster comes up, things happen to it, everything is mended, and it must serve. */
final class Simulation {
    /** No fault before the first primary serves; it must within this time. */
    private static final Duration BIRTH = Duration.ofSeconds(90);

    /** How often commits wait for standbys; for tests. */
    private static final double SYNCHRONOUS =
            Double.parseDouble(System.getProperty("simulation.synchronous", "0.4"));

    /** P1, beyond ttl and loop_wait: a race, a promotion, and what was slow when faults ended. */
    private static final Duration RECOVERY = Duration.ofSeconds(40);

    /** The number of the rule. */
    private static final int FAILED_PROMOTION = 801;

    /** P2 and P4: copies, rewinds, and requests that wait for a candidate. */
    private static final Duration SETTLING = Duration.ofSeconds(120);

    private static final long BYTES_PER_SECOND = 40_000;

    /** Every run; else one in five. */
    private static final boolean FAILSAFE = Boolean.getBoolean("simulation.failsafe");

    /** More faults, of fewer kinds: what needs several at one time shows in fewer seeds. */
    private static final boolean CROWDED = Boolean.getBoolean("simulation.crowded");

    private final long seed;
    private final boolean failsafe;

    /** Some members are of the peer, whose model knows one site and asynchronous replication. */
    private final boolean mixed;

    private final World world;
    private final Timing timing;
    private final Cluster cluster;
    private final Checks checks;
    private final Faults faults;
    private final SevereFaults severeFaults;
    private final LostMemberCheck lostMembers;
    private long leftForOperator;

    Simulation(
            long seed, int traceLines, ManagedMember.Factory factory, Cluster.Wrapping wrapping) {
        this(seed, traceLines, factory, wrapping, FAILSAFE || seed % 5 == 3);
    }

    /**
     * @param failsafe writes may go on without the store
     */
    Simulation(
            long seed,
            int traceLines,
            ManagedMember.Factory factory,
            Cluster.Wrapping wrapping,
            boolean failsafe) {
        this.seed = seed;
        this.failsafe = failsafe;
        this.world = new World(seed, traceLines);
        StoreKind store = world.pick(List.of(StoreKind.values()));
        this.mixed = seed % 10 != 7 && seed % 10 != 9 && seed % 7 == 0;
        boolean mayBeShort = store.grantsShortLeases() && !mixed;
        Timing common =
                world.pick(
                        Timing.COMMON.stream()
                                .filter(t -> mayBeShort || !t.more().containsKey("short_ttl"))
                                .toList());
        Timing plain =
                !mixed && world.chance(SYNCHRONOUS)
                        ? common.with(world.pick(Timing.SYNCHRONOUS))
                        : common;
        this.timing = failsafe ? plain.with(Map.of("failsafe_mode", true)) : plain;
        boolean drifting = world.chance(0.5);
        this.cluster =
                new Cluster(
                        world,
                        factory,
                        wrapping,
                        world.chance(0.2) ? 0 : BYTES_PER_SECOND,
                        drifting);
        cluster.store().behaveLike(store);
        world.trace("##", "the store is like " + store + ", with " + timing.json(false));
        this.checks = Checks.install(cluster);
        this.faults = new Faults(cluster, timing);
        this.severeFaults = new SevereFaults(cluster, faults);
        this.lostMembers = new LostMemberCheck(cluster, checks.verdicts(), timing);
    }

    /** One run in ten has a second site, between which and this one the writes are moved. */
    private Optional<SecondSite> secondSite() {
        return seed % 10 == 7 ? Optional.of(new SecondSite(cluster, faults)) : Optional.empty();
    }

    /**
     * What came of it.
     *
     * @param violation the first
     * @param trace the last lines before it
     * @param helplessOverlapNanos see {@link Checks#helplessOverlapNanos}
     * @param leftForOperator members with a twin timeline or after a failed rewind
     * @param rules numbers of those that decided something
     * @param verdicts the assumptions that were used
     */
    record Result(
            long seed,
            Optional<Violation> violation,
            List<String> trace,
            long events,
            long helplessOverlapNanos,
            long leftForOperator,
            BitSet rules,
            Verdicts verdicts) {}

    static Result run(long seed, int traceLines) {
        return new Simulation(seed, traceLines, RealMember.FACTORY, Cluster.Wrapping.NONE).run();
    }

    Cluster cluster() {
        return cluster;
    }

    Result run() {
        populate();
        for (Node node : cluster.nodes()) {
            // A server of another cluster must not be the one that names this one.
            boolean late = node.server().hasData();
            world.after(
                    late ? world.millis(15_000, 60_000) : world.millis(0, 2_000),
                    node::startDaemon);
        }
        boolean allNew = cluster.nodes().stream().noneMatch(node -> node.server().hasData());
        if (allNew && world.chance(0.15)) {
            killWhoeverBootstraps();
            awaitBirth("P5", BIRTH.plusSeconds(2L * (timing.ttl() + timing.loopWait())));
        } else {
            awaitBirth("P1", BIRTH);
        }
        world.runFor(Duration.ofSeconds(10));
        Optional<SecondSite> elsewhere = secondSite();
        elsewhere.ifPresent(this::moveWrites);
        trouble();
        elsewhere.ifPresent(SecondSite::end);
        recover(elsewhere.isPresent());
        checks.finish();
        if (world.violation().isEmpty() && cluster.servingPrimary().isPresent()) {
            lostMembers.losePrimary();
            checks.finish();
        }
        return new Result(
                seed,
                world.violation(),
                world.traceLines(),
                world.events(),
                checks.helplessOverlapNanos(),
                leftForOperator,
                cluster.rules(),
                checks.verdicts());
    }

    private void awaitBirth(String check, Duration patience) {
        if (!world.runUntil(() -> cluster.servingPrimary().isPresent(), patience)) {
            world.violated(check, "no primary within " + patience + " of the first start");
        }
    }

    /** P5: its claim to bootstrap outlives it. */
    private void killWhoeverBootstraps() {
        world.runUntil(this::isBootstrapping, BIRTH);
        world.runFor(Duration.ofNanos(world.millis(0, 4_000)));
        for (Node node : cluster.nodes()) {
            if (node.server().isBootstrapping() || !node.server().hasData() && world.chance(0.5)) {
                node.killDaemon();
                if (world.chance(0.5)) {
                    node.server().crash();
                }
                world.after(world.millis(0, 20_000), node::startDaemon);
            }
        }
    }

    private boolean isBootstrapping() {
        return cluster.store().text(EntryKind.INITIALIZE).filter(String::isEmpty).isPresent();
    }

    private void populate() {
        List<String> names = List.of("a", "b", "c", "d", "e", "f", "g");
        int members = world.chance(0.65) ? 3 : world.pick(List.of(2, 2, 2, 4, 4, 4, 5, 5, 6, 7));
        for (String name : names.subList(0, members)) {
            boolean excluded = name.equals("c") && world.chance(0.15);
            Tags tags = excluded ? new Tags(Map.of("nofailover", true)) : Tags.NONE;
            Node node = cluster.add(name, tags, timing.document(false));
            if (mixed && List.of("b", "d", "f").contains(name)) {
                node.runPeer();
            }
            if (seed % 10 == 9) {
                node.guardian().remove();
            }
            if (name.equals("c") && world.chance(0.04)) {
                node.server().adopt(cluster.fleet().newSystemId());
            }
        }
    }

    private void moveWrites(SecondSite site) {
        world.runFor(Duration.ofSeconds(10));
        for (int i = 0; i < 12; i++) {
            Runnable step =
                    world.chance(0.7)
                            ? site::move
                            : world.chance(0.5) ? site::changeMind : site::burn;
            world.after(world.millis(0, 200_000), step);
        }
    }

    private void trouble() {
        long lasts = world.millis(120_000, 200_000);
        int strikes = (CROWDED ? 10 : 2) + world.pick(18);
        if (CROWDED) {
            faults.crowd();
        }
        for (int i = 0; i < strikes; i++) {
            world.after(world.millis(0, lasts / 1_000_000), faults::strike);
        }
        for (int i = 1 + world.pick(2); i > 0; i--) {
            world.after(world.millis(0, lasts / 2_000_000), severeFaults::strike);
        }
        if (failsafe) {
            world.after(world.millis(0, lasts / 1_000_000), faults::loseStoreForMinutes);
        }
        world.runFor(Duration.ofNanos(lasts));
        if (failsafe) {
            world.runFor(Duration.ofNanos(world.millis(0, 200_000)));
        }
    }

    /**
     * @param moved writes were moved between two sites
     */
    private void recover(boolean moved) {
        if (world.violation().isPresent()) {
            return;
        }
        faults.end();
        severeFaults.end();
        lostMembers.checkAfterFaults();
        cluster.nodes().stream().filter(Node::isLost).forEach(Node::repairMachine);
        Operator operator = new Operator(cluster, checks.verdicts());
        if (operator.needsBackup()) {
            return;
        }
        Duration bound = RECOVERY.plusSeconds(timing.ttl()).plusSeconds(timing.loopWait());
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
