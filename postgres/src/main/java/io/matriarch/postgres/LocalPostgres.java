package io.matriarch.postgres;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.HealthProbe;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.Agreement;
import io.matriarch.engine.port.FormerMembers;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.PostgresPort;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.archive.ArchiveMonitor;
import io.matriarch.postgres.bootstrap.OutsideServer;
import io.matriarch.postgres.conf.AwaitedStandbys;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.Reloader;
import io.matriarch.postgres.diagnostics.Diagnostics;
import io.matriarch.postgres.lifecycle.Deadman;
import io.matriarch.postgres.lifecycle.Fencing;
import io.matriarch.postgres.lifecycle.Guardian;
import io.matriarch.postgres.lifecycle.Killer;
import io.matriarch.postgres.lifecycle.Launcher;
import io.matriarch.postgres.lifecycle.Starter;
import io.matriarch.postgres.lifecycle.Stopper;
import io.matriarch.postgres.monitor.CommitWaitMonitor;
import io.matriarch.postgres.monitor.HealthProbes;
import io.matriarch.postgres.monitor.Heartbeat;
import io.matriarch.postgres.monitor.Observations;
import io.matriarch.postgres.monitor.Observer;
import io.matriarch.postgres.monitor.ServerProbe;
import io.matriarch.postgres.monitor.WalTracker;
import io.matriarch.postgres.monitor.Watcher;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.Exits;
import io.matriarch.postgres.os.Lanes;
import io.matriarch.postgres.procedure.HeldServer;
import io.matriarch.postgres.procedure.ProcedureCluster;
import io.matriarch.postgres.replication.ConfirmedWalCheck;
import io.matriarch.postgres.rewind.DiscardedWal;
import io.matriarch.postgres.server.Callbacks;
import io.matriarch.postgres.server.DynamicCache;
import io.matriarch.postgres.server.FailsafeNotes;
import io.matriarch.postgres.server.FormerMembersFile;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.server.LeaseNote;
import io.matriarch.postgres.server.LocalPostgresSetup;
import io.matriarch.postgres.server.OwnDatabase;
import io.matriarch.postgres.slots.SlotCopies;
import io.matriarch.postgres.slots.SlotExecutor;
import io.matriarch.postgres.slots.SlotFetcher;
import io.matriarch.postgres.slots.SlotMaintenance;
import io.matriarch.postgres.slots.SlotTroubles;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local PostgreSQL instance of one member.
 *
 * <p>Calls return at once. The work is done by daemon threads of this class: one that observes, one
 * for actions, one that applies settings, one that fences, one that watches the postmaster. Answers
 * and events arrive through {@link Scheduler#execute}. The server itself is started in a session of
 * its own and outlives the daemon.
 *
 * <p>From the moment when a lease runs out to the end of the server nothing waits for a disk, a
 * pipe or another process than the server, nor for a lock whose holder does; what is to be said
 * about it is said afterwards.
 *
 * <p>A promotion is not bounded in time: it ends when the server is open for writes, when the
 * server ends, or when it is cancelled.
 */
public final class LocalPostgres implements PostgresPort {
    private static final Logger log = LoggerFactory.getLogger(LocalPostgres.class);

    private final Instance instance;
    private final Scheduler scheduler;
    private final Lanes lanes;
    private final ConfigFiles files;
    private final Guardian guardian;
    private final Exits exits;
    private final Actions actions;
    private final Observations observations;
    private final Heartbeat heartbeat;
    private final HealthProbes probes;
    private final Diagnostics diagnostics;
    private final Applier applier;
    private final ArchiveMonitor archive;
    private final ConfirmedWalCheck confirmedWal;
    private final SlotCopies slotCopies;
    private final SlotExecutor slots;
    private final Callbacks callbacks;
    private final LeaseNote note;
    private final FailsafeNotes failsafe;
    private final FormerMembersFile formerMembers;
    private final AwaitedStandbys awaited;
    private final EventListener events;
    private final Map<String, Object> remembered;

    /** The rest of a start, and the first question to the store. */
    private static final Duration FIRST_ANSWER = Duration.ofSeconds(3);

    private static final Duration GENTLE_STOP = Duration.ofSeconds(2);

    private static final Duration STATUS_LIMIT = Duration.ofSeconds(4);

    private final Fencing fencing;
    private final Deadman deadman;
    private final LocalProcedures procedures;
    private final Set<Cancellation> running = ConcurrentHashMap.newKeySet();

    /**
     * Looks for a data directory and a running server, and starts to watch.
     *
     * @param scheduler the decision lane
     * @param events hears on the decision lane that the postmaster has ended or the server opened
     */
    public LocalPostgres(LocalPostgresSetup setup, Scheduler scheduler, EventListener events) {
        this.scheduler = scheduler;
        this.lanes = new Lanes();
        PostgresConfig first = setup.effective().apply(Map.of());
        this.remembered = DynamicCache.read(Path.of(first.dataDir()));
        Commands commands = new Commands(setup.commandPrefix(), lanes.readers());
        this.instance =
                new Instance(
                        setup, commands, setup.effective().apply(remembered), scheduler::nanos);
        this.procedures = new LocalProcedures(instance, this::heldServer, lanes.readers());
        this.note = new LeaseNote(instance, lanes.notes());
        this.failsafe = new FailsafeNotes(instance, lanes.notes());
        this.formerMembers = new FormerMembersFile(instance);
        this.files = new ConfigFiles(instance);
        Launcher launcher = new Launcher(instance);
        this.guardian = new Guardian(instance, lanes.guardian());
        commands.signalBy(guardian::signal);
        this.exits = new Exits(setup.guardian().map(Path::getParent));
        SlotTroubles slotTroubles = new SlotTroubles();
        this.slots = new SlotExecutor(instance, lanes.readers(), slotTroubles);
        this.slotCopies = new SlotCopies(instance, slotTroubles);
        Starter starter = new Starter(instance, files, launcher, guardian, slotCopies);
        Stopper stopper = new Stopper(instance, new Killer(instance), guardian);
        inheritStandbys();
        Reloader reloader = new Reloader(instance, files);
        this.awaited = new AwaitedStandbys(instance, reloader);
        this.events = events;
        this.callbacks = new Callbacks(instance, lanes.callbacks());
        OutsideServer outside = new OutsideServer(instance, files);
        DiscardedWal discarded = new DiscardedWal(instance);
        this.confirmedWal =
                new ConfirmedWalCheck(
                        instance, lanes.readers(), () -> tell("the member has a new ID"));
        this.actions =
                new Actions(
                        instance,
                        files,
                        callbacks,
                        starter,
                        stopper,
                        guardian,
                        reloader,
                        outside,
                        discarded,
                        this::statusForAction,
                        lanes.readers());
        this.heartbeat = heartbeat();
        this.observations = observations(outside);
        this.probes = new HealthProbes(instance, observations::answeredQueries);
        this.diagnostics =
                new Diagnostics(
                        instance,
                        observations,
                        heartbeat,
                        stopper,
                        guardian,
                        files,
                        discarded,
                        lanes);
        this.applier =
                new Applier(
                        instance,
                        exits,
                        lanes.applying(),
                        reloader,
                        callbacks,
                        new SlotMaintenance(
                                instance,
                                slots,
                                new SlotFetcher(
                                        instance,
                                        lanes.readers(),
                                        slotCopies,
                                        slotTroubles,
                                        () -> tell("logical slots are fetched")),
                                slotTroubles),
                        observations,
                        heartbeat,
                        () -> !running.isEmpty(),
                        () -> tell("the standby is streaming"));
        this.archive = new ArchiveMonitor(instance, lanes.readers());
        this.fencing =
                new Fencing(instance, launcher, stopper, callbacks, lanes, scheduler, running);
        this.deadman = new Deadman(instance, fencing, lanes, () -> !running.isEmpty());
        new Watcher(instance, exits, this::tell, lanes.timer()).start();
        lanes.fence().execute(fencing::rehearse);
        lanes.terms().execute(this::saveMemberId);
    }

    /** Commits and logical consumers keep waiting for the standbys that the last daemon set. */
    private void inheritStandbys() {
        files.written(AwaitedStandbys.SETTING).map(StandbyNames::parse).ifPresent(instance::await);
        instance.failoverSlots().configure(rememberedSettings());
    }

    private Observations observations(OutsideServer outside) {
        WalTracker wal =
                new WalTracker(instance, lanes.readers(), () -> tell("the end of WAL is known"));
        Observer observer =
                new Observer(
                        instance,
                        heartbeat,
                        files,
                        callbacks,
                        outside,
                        wal,
                        () -> !running.isEmpty());
        return new Observations(
                lanes.observing(),
                scheduler,
                () -> {
                    LocalState state = observer.observe();
                    formerMembers.refresh(state.dataDirectory());
                    return state;
                });
    }

    /** A data directory that no member has used yet stays unchanged until it is taken over. */
    private void saveMemberId() {
        try {
            if (files.managed()) {
                instance.termFile().write();
            }
        } catch (IOException e) {
            log.debug("the member ID is saved with the next term: {}", ErrorText.of(e));
        }
    }

    private Heartbeat heartbeat() {
        return new Heartbeat(
                instance,
                new CommitWaitMonitor(
                        instance,
                        task -> lanes.readers().execute(task),
                        () -> tell(AwaitedStandbys.SETTING)));
    }

    private void tell(String event) {
        scheduler.execute(() -> events.changed(event));
    }

    @Override
    public void observe(Consumer<LocalState> to) {
        lanes.applying().execute(instance.passwords()::restore);
        observations.ask(state -> scheduler.execute(() -> to.accept(state)));
    }

    @Override
    public void probe(HealthProbe probe, Runnable responded) {
        lanes.readers()
                .execute(
                        () -> {
                            try {
                                probes.run(probe);
                            } finally {
                                scheduler.execute(responded);
                            }
                        });
    }

    /**
     * The same as {@link #observe} for everybody else: from any thread, and the answer does not
     * come by the decision lane. What follows on it runs on the thread that observes, and must not
     * wait for anything.
     */
    public CompletableFuture<LocalState> look() {
        CompletableFuture<LocalState> seen = new CompletableFuture<>();
        observations.ask(seen::complete);
        return seen;
    }

    /** See {@link HealthProbes#stoppedSince}. */
    public Optional<Instant> stoppedSince() {
        return HealthProbes.stoppedSince(instance);
    }

    /** See {@link Diagnostics#diagnose}. */
    public void diagnose(Consumer<ServerDiagnostics> to) {
        diagnostics.diagnose(
                archive.gap(),
                found ->
                        to.accept(
                                found.plus(
                                        slots
                                                .fault()
                                                .filter(any -> instance.role() == Role.PRIMARY)
                                                .stream()
                                                .toList())));
    }

    /** Empty if the server is not running, or if the observation takes too long. */
    private Optional<PostgresStatus> statusForAction() {
        return look().thenApply(LocalState::status)
                .completeOnTimeout(Optional.empty(), STATUS_LIMIT.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    @Override
    public Running start(PostgresAction action, ActionListener listener) {
        if (action.clonesData()) {
            instance.termFile().renewId();
        }
        Cancellation cancellation = new Cancellation();
        running.add(cancellation);
        lanes.action().execute(() -> run(action, listener, cancellation));
        return cancellation::cancel;
    }

    /** The upgrade and the restore, which can keep the HA loop from acting on PostgreSQL. */
    public LocalProcedures procedures() {
        return procedures;
    }

    private ActionResult runForProcedure(PostgresAction action, Cancellation cancellation) {
        running.add(cancellation);
        try {
            return CompletableFuture.supplyAsync(
                            () -> actions.run(action, progress -> {}, cancellation), lanes.action())
                    .join();
        } finally {
            running.remove(cancellation);
            applier.again();
            tell(action.title());
        }
    }

    private HeldServer heldServer(String procedure, ProcedureCluster cluster) {
        return new HeldServer(
                procedure,
                instance,
                new HeldServer.Actions(this::runForProcedure, lanes.action()),
                settings -> apply(settings, Optional.empty()),
                this::reload,
                awaited,
                cluster);
    }

    private void run(PostgresAction action, ActionListener listener, Cancellation cancellation) {
        ActionResult result;
        try {
            if (action instanceof PostgresAction.Bootstrap) {
                formerMembers.removeOverride();
            }
            Consumer<ActionProgress> progress =
                    step -> scheduler.execute(() -> listener.progress(step));
            result =
                    procedures.isHeld()
                            ? procedures.refuse(cancellation)
                            : confirmedWal
                                    .before(action)
                                    .orElseGet(() -> actions.run(action, progress, cancellation));
        } catch (RuntimeException | Error e) { // top of the lane: the caller must hear of it
            log.error("{} failed unexpectedly", action.title(), e);
            result =
                    new ActionResult.Failed(
                            action.title() + " failed unexpectedly: " + ErrorText.of(e));
        }
        log.debug("{}: {}", action.title(), result.describe());
        running.remove(cancellation);
        ActionResult last = result;
        scheduler.execute(() -> listener.finished(last));
        applier.again();
    }

    @Override
    public void fence(StopMode mode, Duration budget, Runnable done) {
        fencing.fence(mode, budget, done);
    }

    /**
     * Until a member looks after it, a server that ran under an earlier daemon is fenced in time by
     * that daemon's last proof; if that has run out, after a moment in which the store may show
     * that nobody else has led since. Maintenance mode stops nothing.
     */
    public void guardInherited() {
        if (rememberedSettings().pause()) {
            return;
        }
        note.inherited()
                .ifPresent(
                        end -> {
                            long soonest = System.nanoTime() + FIRST_ANSWER.toNanos();
                            long at = end - GENTLE_STOP.toNanos();
                            deadman.set(at - soonest < 0 ? soonest : at, end);
                        });
    }

    /** See {@link Guardian#protects()}. */
    public Optional<Boolean> guardianProtects() {
        return guardian.protects();
    }

    private Settings rememberedSettings() {
        try {
            return DynamicConfig.settings(remembered).settings();
        } catch (ConfigException e) {
            log.debug("ignoring the invalid dynamic configuration cached in the data directory", e);
            return Settings.defaults();
        }
    }

    @Override
    public void arm(long at, long writesEndAt) {
        deadman.set(at, writesEndAt);
        guardian.proven(at, writesEndAt);
        note.proven(writesEndAt);
    }

    @Override
    public void guard(long at, long writesEndAt) {
        deadman.set(at, writesEndAt);
    }

    @Override
    public void disarm() {
        deadman.cancel();
        note.gone();
    }

    @Override
    public void relieve() {
        disarm();
        guardian.suspend();
    }

    @Override
    public OptionalLong inheritedLease() {
        return note.inherited();
    }

    @Override
    public void noteAgreement(Agreement agreement, Consumer<Boolean> done) {
        failsafe.agree(agreement, noted -> scheduler.execute(() -> done.accept(noted)));
    }

    @Override
    public Optional<Agreement> inheritedAgreement() {
        return failsafe.agreed();
    }

    @Override
    public void noteFailsafe(Map<String, String> members, Consumer<Boolean> done) {
        failsafe.keep(members, noted -> scheduler.execute(() -> done.accept(noted)));
    }

    @Override
    public Map<String, String> inheritedFailsafe() {
        return failsafe.named();
    }

    @Override
    public Map<String, Object> rememberedConfiguration() {
        return remembered;
    }

    @Override
    public void checkpoint(Consumer<Boolean> done) {
        lanes.readers()
                .execute(
                        () -> {
                            boolean worked = checkpoint();
                            scheduler.execute(() -> done.accept(worked));
                        });
    }

    private boolean checkpoint() {
        try (Connection connection =
                        Sql.unhurried(
                                Addresses.local(instance.config(), instance.config().superuser()));
                Statement statement = connection.createStatement()) {
            statement.execute("CHECKPOINT");
            return true;
        } catch (SQLException e) {
            log.warn("CHECKPOINT failed: {}", e.getMessage());
            return false;
        }
    }

    @Override
    public void apply(Settings settings, Optional<ClusterView> view) {
        instance.saw(view, settings.pause());
        guardian.configure(settings);
        applier.apply(settings, view);
        archive.check();
    }

    @Override
    public void reload() {
        applier.reload();
    }

    @Override
    public Optional<Map<String, Object>> appliedConfig() {
        return applier.applied();
    }

    /**
     * What is wrong with settings that a change of the dynamic configuration brings: a sentence
     * each, by the words of the installed server. Asks it and runs its program: not for the
     * decision lane.
     *
     * @throws ConfigException one sentence, if the section {@code postgresql} is unusable
     */
    public List<String> problems(Map<String, Object> before, Map<String, Object> after) {
        PostgresConfig old = instance.setup().effective().apply(before);
        PostgresConfig next = instance.setup().effective().apply(after);
        List<String> problems = new ArrayList<>();
        files.refusals(old, next)
                .forEach(
                        (name, why) ->
                                problems.add(
                                        "postgresql.parameters.%s is invalid: %s"
                                                .formatted(name, why)));
        problems.addAll(files.invalidRules(Optional.of(old), next));
        if (!next.database().equals(old.database()) && instance.postmaster().isPresent()) {
            new OwnDatabase(instance).refusal(next.database()).ifPresent(problems::add);
        }
        return problems;
    }

    @Override
    public Set<String> slotsAwaitingRestart() {
        return slotCopies.waiting();
    }

    @Override
    public void awaitStandbys(StandbyNames names) {
        lanes.readers()
                .execute(
                        () -> {
                            awaited.tell(names);
                            tell(AwaitedStandbys.SETTING);
                        });
    }

    @Override
    public void history(int timeline, Consumer<List<HistoryLine>> to) {
        lanes.readers()
                .execute(
                        () -> {
                            List<HistoryLine> lines = history(timeline);
                            scheduler.execute(() -> to.accept(lines));
                        });
    }

    private List<HistoryLine> history(int timeline) {
        try {
            return HistoryFile.read(instance.dataPath(), timeline, instance.setup().memberName());
        } catch (IOException | IllegalArgumentException e) {
            log.warn(
                    "could not read the history file of timeline {}: {}",
                    timeline,
                    ErrorText.of(e));
            return List.of();
        }
    }

    @Override
    public Optional<String> connUrl() {
        return instance.lastSeen().map(server -> instance.config().connUrl()); // reads no disk
    }

    @Override
    public void expectWal(Optional<Lsn> position) {
        confirmedWal.expect(position);
    }

    @Override
    public String memberId() {
        return instance.termFile().memberId();
    }

    @Override
    public Optional<Term> inheritedTerm() {
        return instance.termFile().inherited();
    }

    @Override
    public void saveTerm(Term term, Runnable done) {
        lanes.terms()
                .execute(
                        () -> {
                            try {
                                instance.termFile().save(term);
                                formerMembers.save(term);
                            } finally {
                                scheduler.execute(done);
                            }
                        });
    }

    @Override
    public FormerMembers formerMembers() {
        return formerMembers.current().withBackups(procedures.objectionToBootstrap());
    }

    @Override
    public void probeServer(String connUrl, Duration budget, Consumer<ServerState> to) {
        new ServerProbe(instance, lanes.readers())
                .probe(connUrl, budget)
                .thenAccept(state -> scheduler.execute(() -> to.accept(state)));
    }

    @Override
    public void close() {
        running.forEach(Cancellation::cancel);
        applier.close();
        archive.close();
        diagnostics.close();
        actions.close();
        // Whoever hears of an end does the rest on a lane.
        exits.close();
        lanes.close();
        heartbeat.close();
        guardian.close();
    }
}
