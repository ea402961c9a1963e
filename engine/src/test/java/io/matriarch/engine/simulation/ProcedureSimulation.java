package io.matriarch.engine.simulation;

import io.matriarch.engine.codec.ClusterStore;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.Tags;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.StorePort;
import io.matriarch.engine.procedure.DaemonProcedure;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.procedure.RunFacts;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Guard;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** Three members with the real HA loop and the real runner of a procedure. */
abstract class ProcedureSimulation {
    static final List<String> NAMES = List.of("a", "b", "c");

    final World world;
    final Cluster cluster;
    final ClusterStore dcs;
    final ProcedureFaults faults;
    final RandomStream random;
    final Map<String, ModelProcedurePort> ports = new HashMap<>();

    /** The settings for synchronous mode; none in asynchronous mode. */
    final Map<String, Object> mode;

    private final DaemonProcedure procedure;

    /**
     * @param points about how many points for a fault a run passes
     */
    ProcedureSimulation(long seed, DaemonProcedure procedure, int traceLines, int points) {
        this.procedure = procedure;
        world = new World(seed, traceLines);
        random = world.noise("operator", "choices");
        cluster = new Cluster(world, this::member, Cluster.Wrapping.NONE, 20_000, true);
        StoreService store = cluster.store();
        dcs =
                new ClusterStore(
                        store.provider()
                                .open(
                                        store.config(
                                                Optional.empty(), DcsSettings.defaults(), world),
                                        hint -> {}),
                        store.scope(),
                        world,
                        () -> Duration.ofSeconds(1));
        faults = new ProcedureFaults(this, seed, points);
        mode = random.chance(0.25) ? Map.of() : random.pick(Timing.SYNCHRONOUS);
    }

    abstract boolean isHeld(String member);

    abstract Map<String, Object> state(String member);

    /** The parts of the step. Each is called until it returns true. */
    abstract List<BooleanSupplier> plan(Node node, PostgresPort postgres, Directive.Run step);

    /** Whether the step ends only when it is cancelled. */
    abstract boolean hangs(Directive.Run step);

    /** The operator asks for a rollback at any moment. */
    abstract void rollBack();

    void startMembers() {
        NAMES.forEach(
                name ->
                        cluster.add(
                                        name,
                                        Tags.NONE,
                                        Timing.COMMON.get(0).with(mode).document(false))
                                .startDaemon());
        world.trace("operator", "procedure with " + mode);
    }

    private ManagedMember member(
            EffectiveConfig config,
            Scheduler lane,
            StorePort store,
            PostgresPort postgres,
            PeerPort peers) {
        Node node = cluster.find(config.local().name()).orElseThrow();
        ports.put(node.name(), new ModelProcedurePort(this, node, lane, postgres, procedure));
        return RealMember.pausedWhile(() -> isHeld(node.name()))
                .create(config, lane, store, postgres, peers);
    }

    boolean reaches(Node from, String member) {
        return cluster.find(member).orElseThrow().isDaemonRunning()
                && cluster.network().talks(from.name(), member);
    }

    boolean reachesDcs(Node node) {
        return cluster.store().serves() && node.storeLink().isWhole();
    }

    boolean write(String writer, ClusterView basis, Map<String, Object> config) {
        boolean applied =
                dcs.config(config, Guard.version(basis.configVersion().orElseThrow())).isApplied();
        if (applied) {
            world.trace(
                    writer,
                    "procedure run: "
                            + stored().map(
                                            run ->
                                                    run.summary()
                                                            + " "
                                                            + run.error().orElse("")
                                                            + " "
                                                            + run.data())
                                    .orElse("removed")
                            + ", pause "
                            + config.get("pause"));
        }
        return applied;
    }

    void write(Directive.Write write) {
        ClusterView view = dcs.read();
        write("operator", view, write.applyTo(view.config().orElseThrow()));
    }

    void resume() {
        write(new Directive.Write(stored(), Optional.of(false)));
    }

    Optional<MaintenanceRun> stored() {
        return MaintenanceRunCodec.read(dcs.read());
    }

    boolean isBlocked() {
        return stored().filter(run -> run.isRunByDaemons() && run.error().isPresent()).isPresent();
    }

    boolean await(BooleanSupplier condition, int seconds) {
        for (int i = 0;
                i < seconds && world.violation().isEmpty() && !condition.getAsBoolean();
                i++) {
            world.runFor(Duration.ofSeconds(1));
        }
        return condition.getAsBoolean();
    }

    /** A procedure with a planted bug. */
    static DaemonProcedure altered(DaemonProcedure real, UnaryOperator<Directive> bug) {
        return new DaemonProcedure() {
            @Override
            public String name() {
                return real.name();
            }

            @Override
            public List<String> members(MaintenanceRun run) {
                return real.members(run);
            }

            @Override
            public Directive next(RunFacts facts) {
                return bug.apply(real.next(facts));
            }
        };
    }
}
