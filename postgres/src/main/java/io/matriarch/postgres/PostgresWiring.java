package io.matriarch.postgres;

import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.ObservationPort;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.postgres.archive.ArchiveMonitor;
import io.matriarch.postgres.archive.ReadyWal;
import io.matriarch.postgres.archive.UnarchivedWal;
import io.matriarch.postgres.bootstrap.Adoption;
import io.matriarch.postgres.bootstrap.Bootstrapper;
import io.matriarch.postgres.bootstrap.OutsideServer;
import io.matriarch.postgres.clone.ReplicaCreator;
import io.matriarch.postgres.conf.AwaitedStandbys;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.Reloader;
import io.matriarch.postgres.conf.StoppedSettings;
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
import io.matriarch.postgres.monitor.WalTracker;
import io.matriarch.postgres.monitor.Watcher;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.Exits;
import io.matriarch.postgres.os.Lanes;
import io.matriarch.postgres.procedure.HeldServer;
import io.matriarch.postgres.procedure.ProcedureCluster;
import io.matriarch.postgres.replication.ConfirmedWalCheck;
import io.matriarch.postgres.replication.Follower;
import io.matriarch.postgres.replication.Promoter;
import io.matriarch.postgres.replication.Reconnector;
import io.matriarch.postgres.replication.SiteCatchUp;
import io.matriarch.postgres.replication.StandbyRepair;
import io.matriarch.postgres.replication.WalFetcher;
import io.matriarch.postgres.replication.WalInstaller;
import io.matriarch.postgres.rewind.CrashRecoverer;
import io.matriarch.postgres.rewind.DiscardedWal;
import io.matriarch.postgres.rewind.DivergedWal;
import io.matriarch.postgres.rewind.Divergence;
import io.matriarch.postgres.rewind.Rewinder;
import io.matriarch.postgres.server.Callbacks;
import io.matriarch.postgres.server.CurrentInstallation;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.DynamicCache;
import io.matriarch.postgres.server.FailsafeNotes;
import io.matriarch.postgres.server.FormerMembersFile;
import io.matriarch.postgres.server.LeaseNote;
import io.matriarch.postgres.server.LocalPostgresSetup;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.server.OwnDatabase;
import io.matriarch.postgres.server.ParameterOverrides;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.PromoteRequest;
import io.matriarch.postgres.server.ServerLifecycle;
import io.matriarch.postgres.slots.SlotCopies;
import io.matriarch.postgres.slots.SlotExecutor;
import io.matriarch.postgres.slots.SlotFetcher;
import io.matriarch.postgres.slots.SlotMaintenance;
import io.matriarch.postgres.slots.SlotTroubles;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the objects of the module, and connects them. Only this package sees them all. */
final class PostgresWiring {
    private static final Logger log = LoggerFactory.getLogger(PostgresWiring.class);
    private static final Duration STATUS_LIMIT = Duration.ofSeconds(4);

    final Lanes lanes = new Lanes();
    final Scheduler scheduler;
    private final ObservationPort.EventListener events;

    /** The actions that run, or wait for their thread. */
    final Set<Cancellation> running = ConcurrentHashMap.newKeySet();

    /** The dynamic configuration that the previous daemon has cached. */
    final Map<String, Object> remembered;

    final DcsCache dcs = new DcsCache();
    final CurrentInstallation installation;
    final PostmasterTracker tracker;
    final ServerLifecycle lifecycle;
    final ParameterOverrides overrides;
    final MemberFiles memberFiles;
    final LocalProcedures procedures;
    final LeaseNote note;
    final FailsafeNotes failsafe;
    final FormerMembersFile formerMembers;
    final PromoteRequest promotion;
    final ConfirmedWalCheck confirmedWal;
    final ConfigFiles files;
    final Reloader reloader;
    final AwaitedStandbys awaited;
    final OwnDatabase database;
    final SlotCopies slotCopies;
    final SlotExecutor slotExecutor;
    final SlotMaintenance slots;
    final Guardian guardian;
    final Exits exits;
    final Callbacks callbacks;
    final Starter starter;
    final Stopper stopper;
    final Fencing fencing;
    final Deadman deadman;
    final UnarchivedWal unarchived;
    final ArchiveMonitor archive;
    final OutsideServer outside;
    final Promoter promoter;
    final Bootstrapper bootstrapper;
    final Adoption adoption;
    final ReplicaCreator creator;
    final Follower follower;
    final SiteCatchUp catchUp;
    final WalFetcher walFetcher;
    final Divergence divergence;
    final Rewinder rewinder;
    final CrashRecoverer recoverer;
    final Actions actions;
    final Heartbeat heartbeat;
    final CommitWaitMonitor commitWaits;
    final Observer observer;
    final Observations observations;
    final HealthProbes probes;
    final Diagnostics diagnostics;
    final ServerConfiguration configuration;
    final Applier applier;

    PostgresWiring(
            LocalPostgresSetup setup, Scheduler scheduler, ObservationPort.EventListener events) {
        this.scheduler = scheduler;
        this.events = events;
        remembered = DynamicCache.read(Path.of(setup.effective().apply(Map.of()).dataDir()));
        Executor io = lanes.readers();
        Commands commands = new Commands(setup.commandPrefix(), io);

        // The shared state, and the files of the daemon
        installation =
                new CurrentInstallation(setup, commands, setup.effective().apply(remembered));
        tracker = new PostmasterTracker(installation);
        lifecycle =
                new ServerLifecycle(
                        installation.get().directory(),
                        tracker.postmaster().isPresent(),
                        scheduler::nanos);
        overrides = new ParameterOverrides(installation);
        memberFiles = MemberFiles.open(installation, tracker, dcs);
        procedures = new LocalProcedures(this);
        note = new LeaseNote(installation, lanes.notes());
        failsafe = new FailsafeNotes(installation, memberFiles, lanes.notes());
        formerMembers = new FormerMembersFile(installation);
        promotion = new PromoteRequest(installation, tracker);
        confirmedWal =
                new ConfirmedWalCheck(
                        installation,
                        tracker,
                        memberFiles,
                        io,
                        () -> wakeLoop("the member has a new ID"));

        // Configuration and slots
        files = new ConfigFiles(installation, tracker, dcs, overrides, memberFiles);
        inheritStandbys();
        reloader = new Reloader(installation, tracker, lifecycle, dcs, memberFiles, files);
        awaited = new AwaitedStandbys(installation, tracker, overrides, reloader);
        database = new OwnDatabase(installation);
        SlotTroubles troubles = new SlotTroubles();
        slotCopies = new SlotCopies(installation, troubles);
        slotExecutor = new SlotExecutor(installation, overrides, io, troubles);
        SlotFetcher fetcher =
                new SlotFetcher(
                        installation,
                        io,
                        slotCopies,
                        troubles,
                        () -> wakeLoop("logical slots are fetched"));
        slots =
                new SlotMaintenance(
                        installation,
                        tracker,
                        lifecycle,
                        overrides,
                        slotExecutor,
                        fetcher,
                        troubles);

        // Start, stop and fencing
        Launcher launcher = new Launcher(installation, tracker, memberFiles);
        guardian = new Guardian(installation, tracker, lifecycle, dcs, lanes.guardian());
        commands.signalBy(guardian::signal);
        exits = new Exits(setup.guardian().map(Path::getParent));
        callbacks = new Callbacks(installation, lanes.callbacks());
        starter =
                new Starter(
                        installation,
                        tracker,
                        lifecycle,
                        overrides,
                        memberFiles,
                        files,
                        launcher,
                        guardian,
                        slotCopies);
        stopper = new Stopper(installation, tracker, lifecycle, new Killer(tracker), guardian);
        fencing =
                new Fencing(
                        tracker, lifecycle, launcher, stopper, callbacks, lanes, scheduler,
                        running);
        deadman = new Deadman(installation, tracker, lifecycle, fencing, lanes, this::isBusy);

        // The WAL archive
        StoppedSettings settings = new StoppedSettings(installation, files);
        ReadyWal readyWal = new ReadyWal(installation, settings);
        unarchived = new UnarchivedWal(installation, tracker, settings, io);
        archive = new ArchiveMonitor(installation, tracker, lifecycle, dcs, memberFiles, io);

        // The other actions
        DiscardedWal discarded = new DiscardedWal(installation);
        DivergedWal diverged = new DivergedWal(installation, tracker, dcs, memberFiles, discarded);
        outside = new OutsideServer(installation, tracker, dcs, files);
        promoter =
                new Promoter(
                        installation,
                        tracker,
                        lifecycle,
                        dcs,
                        overrides,
                        callbacks,
                        stopper,
                        guardian,
                        reloader);
        bootstrapper =
                new Bootstrapper(
                        installation, tracker, lifecycle, memberFiles, files, starter, stopper, io);
        adoption =
                new Adoption(
                        installation, tracker, lifecycle, dcs, files, starter, reloader, outside);
        creator =
                new ReplicaCreator(installation, lifecycle, dcs, memberFiles, files, diverged, io);
        follower =
                new Follower(
                        installation,
                        tracker,
                        lifecycle,
                        dcs,
                        memberFiles,
                        files,
                        callbacks,
                        starter,
                        stopper,
                        reloader);
        catchUp = new SiteCatchUp(installation, follower, io);
        WalInstaller installer =
                new WalInstaller(
                        installation,
                        tracker,
                        lifecycle,
                        memberFiles,
                        follower,
                        starter,
                        stopper,
                        callbacks);
        walFetcher =
                new WalFetcher(
                        installation, memberFiles, follower, installer, this::statusForAction);
        divergence = new Divergence(installation, tracker);
        rewinder =
                new Rewinder(
                        installation,
                        tracker,
                        memberFiles,
                        files,
                        stopper,
                        readyWal,
                        diverged,
                        settings);
        recoverer = new CrashRecoverer(installation, tracker, starter, readyWal);
        actions = new Actions(this);

        // Observation
        heartbeat = new Heartbeat(installation, dcs);
        commitWaits =
                new CommitWaitMonitor(
                        installation, overrides, io, () -> wakeLoop(AwaitedStandbys.SETTING));
        WalTracker wal =
                new WalTracker(
                        installation, memberFiles, io, () -> wakeLoop("the end of WAL is known"));
        observer =
                new Observer(
                        installation,
                        tracker,
                        lifecycle,
                        dcs,
                        memberFiles,
                        heartbeat,
                        files,
                        outside,
                        wal);
        observations = new Observations(lanes.observing(), scheduler, new StateTracker(this)::next);
        probes = new HealthProbes(installation, tracker, observations::answeredQueries);
        diagnostics =
                new Diagnostics(
                        installation,
                        tracker,
                        lifecycle,
                        dcs,
                        overrides,
                        observations,
                        heartbeat,
                        stopper,
                        guardian,
                        files,
                        discarded,
                        lanes);

        // The work after each cycle
        Reconnector reconnector =
                new Reconnector(
                        installation,
                        tracker,
                        exits,
                        lanes.applying(),
                        reloader::upstream,
                        () -> wakeLoop("the standby is streaming"));
        configuration =
                new ServerConfiguration(
                        installation,
                        tracker,
                        lifecycle,
                        overrides,
                        reloader,
                        database,
                        memberFiles.walFetch(),
                        callbacks);
        RoutineDuties duties =
                new RoutineDuties(
                        lifecycle,
                        observations,
                        heartbeat,
                        configuration,
                        files.reserve(),
                        memberFiles.unfinished().external(),
                        reconnector,
                        new StandbyRepair(installation),
                        slots);
        applier = new Applier(duties.list(), lanes.applying(), this::isBusy);
    }

    void start() {
        unarchived.archiveInBackground();
        new Watcher(installation, tracker, exits, this::wakeLoop, lanes.timer()).start();
        lanes.fence().execute(fencing::rehearse);
        lanes.terms().execute(this::saveMemberId);
    }

    void close() {
        running.forEach(Cancellation::cancel);
        lanes.applying().execute(slots::close);
        archive.close();
        diagnostics.close();
        unarchived.close();
        // The listeners of exits use the threads.
        exits.close();
        lanes.close();
        heartbeat.close();
        guardian.close();
    }

    boolean isBusy() {
        return !running.isEmpty();
    }

    void wakeLoop(String why) {
        scheduler.execute(() -> events.changed(why));
    }

    HeldServer heldServer(String procedure, ProcedureCluster cluster) {
        LocalActions port = new LocalActions(this);
        return new HeldServer(
                procedure,
                installation,
                tracker,
                lifecycle,
                overrides,
                memberFiles,
                new HeldServer.Actions(port::runForProcedure, lanes.action()),
                settings -> port.apply(settings, Optional.empty()),
                port::reload,
                awaited,
                cluster);
    }

    Settings rememberedSettings() {
        return DynamicConfig.atStartup(Map.of(), remembered);
    }

    /** Commits and logical consumers keep waiting for the standbys that the last daemon set. */
    private void inheritStandbys() {
        files.written(AwaitedStandbys.SETTING).map(StandbyNames::parse).ifPresent(overrides::await);
        overrides.failoverSlots().configure(rememberedSettings());
    }

    /** A data directory that no member has used yet stays unchanged until it is taken over. */
    private void saveMemberId() {
        try {
            if (files.managed()) {
                memberFiles.termFile().write();
            }
        } catch (IOException e) {
            log.debug("the member ID is saved with the next term: {}", ErrorText.of(e));
        }
    }

    /** Empty if the server is not running, or if the observation takes too long. */
    private Optional<PostgresStatus> statusForAction() {
        return observations
                .next()
                .thenApply(LocalState::status)
                .completeOnTimeout(Optional.empty(), STATUS_LIMIT.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }
}
