package io.matriarch.postgres;

import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresPorts;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.postgres.archive.ArchiveMonitor;
import io.matriarch.postgres.archive.ArchiveOutbox;
import io.matriarch.postgres.archive.UnarchivedWal;
import io.matriarch.postgres.bootstrap.Adoption;
import io.matriarch.postgres.bootstrap.Bootstrapper;
import io.matriarch.postgres.bootstrap.OutsideServer;
import io.matriarch.postgres.clone.ReplicaCreator;
import io.matriarch.postgres.conf.AwaitedStandbys;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.DebianRegistration;
import io.matriarch.postgres.conf.ForeignConfig;
import io.matriarch.postgres.conf.Reloader;
import io.matriarch.postgres.conf.SlotMinimums;
import io.matriarch.postgres.conf.StoppedSettings;
import io.matriarch.postgres.diagnostics.Diagnostics;
import io.matriarch.postgres.diagnostics.HostDefectMonitor;
import io.matriarch.postgres.diagnostics.UpdatedStandbyCheck;
import io.matriarch.postgres.diagnostics.VirtualIpService;
import io.matriarch.postgres.lifecycle.Deadman;
import io.matriarch.postgres.lifecycle.Fencing;
import io.matriarch.postgres.lifecycle.Guardian;
import io.matriarch.postgres.lifecycle.Killer;
import io.matriarch.postgres.lifecycle.Launcher;
import io.matriarch.postgres.lifecycle.Starter;
import io.matriarch.postgres.lifecycle.Stopper;
import io.matriarch.postgres.lifecycle.Suspension;
import io.matriarch.postgres.monitor.Activity;
import io.matriarch.postgres.monitor.CommitWaitMonitor;
import io.matriarch.postgres.monitor.HealthProbes;
import io.matriarch.postgres.monitor.Heartbeat;
import io.matriarch.postgres.monitor.Observations;
import io.matriarch.postgres.monitor.Observer;
import io.matriarch.postgres.monitor.WalTracker;
import io.matriarch.postgres.monitor.Watcher;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.ExitNotifier;
import io.matriarch.postgres.os.Lanes;
import io.matriarch.postgres.procedure.HeldServer;
import io.matriarch.postgres.replication.ConfirmedWalCheck;
import io.matriarch.postgres.replication.Follower;
import io.matriarch.postgres.replication.OfferedWal;
import io.matriarch.postgres.replication.Promoter;
import io.matriarch.postgres.replication.Reconnector;
import io.matriarch.postgres.replication.RecoveryPointProbe;
import io.matriarch.postgres.replication.ReplayBlockers;
import io.matriarch.postgres.replication.RestoreCommandWatch;
import io.matriarch.postgres.replication.SiteCatchUp;
import io.matriarch.postgres.replication.StandbyRepair;
import io.matriarch.postgres.replication.SynchronousSubscriptions;
import io.matriarch.postgres.replication.UnreachedTimelines;
import io.matriarch.postgres.replication.WalFetcher;
import io.matriarch.postgres.replication.WalInstaller;
import io.matriarch.postgres.restore.RestoreDirectory;
import io.matriarch.postgres.rewind.CrashRecoverer;
import io.matriarch.postgres.rewind.DiscardedWal;
import io.matriarch.postgres.rewind.DivergedWal;
import io.matriarch.postgres.rewind.Divergence;
import io.matriarch.postgres.rewind.Rewinder;
import io.matriarch.postgres.server.Callbacks;
import io.matriarch.postgres.server.CurrentInstallation;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.FailsafeNotes;
import io.matriarch.postgres.server.FormerMembersFile;
import io.matriarch.postgres.server.LeaseNote;
import io.matriarch.postgres.server.LocalPostgresSetup;
import io.matriarch.postgres.server.LogRelay;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.server.OwnDatabase;
import io.matriarch.postgres.server.ParameterOverrides;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.PromoteRequest;
import io.matriarch.postgres.server.ServerLifecycle;
import io.matriarch.postgres.server.TermFile;
import io.matriarch.postgres.slots.SlotCopies;
import io.matriarch.postgres.slots.SlotExecutor;
import io.matriarch.postgres.slots.SlotFetcher;
import io.matriarch.postgres.slots.SlotMaintenance;
import io.matriarch.postgres.slots.SlotTroubles;
import io.matriarch.postgres.upgrade.UpgradeDirectory;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the objects of the module, connects them, and starts their threads. Each object gets what
 * it needs in its constructor. {@link LocalPostgres} copies the fields, and drops the wiring.
 */
final class PostgresWiring {
    private static final Logger log = LoggerFactory.getLogger(PostgresWiring.class);
    private static final Duration STATUS_LIMIT = Duration.ofSeconds(4);

    final CurrentInstallation installation;
    final PostmasterTracker tracker;
    final LocalProcedures procedures;
    final OfferedWal offeredWal;
    final Guardian guardian;
    final ArchiveOutbox outbox;
    final Observations observations;
    final Diagnostics diagnostics;
    final PostgresPorts ports;
    final ConfigChecks configChecks;
    final Supplier<List<Fault>> faults;
    final List<Runnable> shutdown;

    PostgresWiring(
            LocalPostgresSetup setup,
            EffectiveConfig config,
            Scheduler scheduler,
            Consumer<String> wakeLoop) {
        Lanes lanes = new Lanes();
        // The actions that run, or wait for their thread
        Set<Cancellation> running = ConcurrentHashMap.newKeySet();
        BooleanSupplier actionRuns = () -> !running.isEmpty();
        DcsCache dcs = new DcsCache();
        Executor io = lanes.readers();
        Commands commands = new Commands(setup.commandPrefix(), io);

        // The shared state, and the files of the daemon
        installation = new CurrentInstallation(setup, commands, config);
        tracker = new PostmasterTracker(installation);
        ServerLifecycle lifecycle =
                new ServerLifecycle(
                        installation.get().directory(),
                        tracker.postmaster().isPresent(),
                        scheduler::nanos);
        ParameterOverrides overrides = new ParameterOverrides(installation);
        MemberFiles memberFiles = MemberFiles.open(installation, tracker, dcs);
        ProcedureHold hold =
                new ProcedureHold(
                        new UpgradeDirectory(installation),
                        new RestoreDirectory(installation, memberFiles));
        LeaseNote note = new LeaseNote(installation, lanes.notes());
        FailsafeNotes failsafe = new FailsafeNotes(installation, memberFiles, lanes.notes());
        FormerMembersFile formerMembers = new FormerMembersFile(installation);
        PromoteRequest promotion = new PromoteRequest(installation, tracker);
        ConfirmedWalCheck confirmedWal =
                new ConfirmedWalCheck(
                        installation,
                        tracker,
                        memberFiles,
                        io,
                        () -> wakeLoop.accept("the member has a new ID"));

        // Configuration and slots
        ConfigFiles files = new ConfigFiles(installation, tracker, dcs, overrides, memberFiles);
        // Commits and logical consumers keep waiting for the standbys that the last daemon set.
        files.written(AwaitedStandbys.SETTING).map(StandbyNames::parse).ifPresent(overrides::await);
        overrides.failoverSlots().configure(config.settings());
        overrides.failoverSlots().inUse(SlotMinimums.anyLogical(installation.get().dataPath()));
        Reloader reloader = new Reloader(installation, tracker, lifecycle, dcs, memberFiles, files);
        AwaitedStandbys awaited = new AwaitedStandbys(installation, tracker, overrides, reloader);
        OwnDatabase database = new OwnDatabase(installation);
        configChecks = new ConfigChecks(installation, tracker, files, database);
        SlotTroubles troubles = new SlotTroubles();
        SlotCopies slotCopies = new SlotCopies(installation, troubles);
        SlotExecutor slotExecutor = new SlotExecutor(installation, overrides, io, troubles);
        SlotFetcher fetcher =
                new SlotFetcher(
                        installation,
                        io,
                        slotCopies,
                        troubles,
                        () -> wakeLoop.accept("logical slots are fetched"));
        SlotMaintenance slots =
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
        ExitNotifier exits = new ExitNotifier();
        Callbacks callbacks = new Callbacks(installation, lanes.callbacks());
        Starter starter =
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
        Stopper stopper =
                new Stopper(installation, tracker, lifecycle, new Killer(tracker), guardian);
        Fencing fencing =
                new Fencing(
                        tracker, lifecycle, launcher, stopper, callbacks, lanes, scheduler,
                        running);
        Heartbeat heartbeat = new Heartbeat(installation, lifecycle, dcs);
        Suspension suspension =
                new Suspension(
                        tracker,
                        lifecycle,
                        guardian,
                        fencing,
                        callbacks,
                        lanes.deadman(),
                        () -> heartbeat.activity().map(Activity::walSenders).orElse(List.of()),
                        () -> VirtualIpService.ignoresSuspension(Path.of("/")),
                        () -> {
                            heartbeat.abortQuery();
                            wakeLoop.accept("PostgreSQL was suspended, resumed or fenced");
                        });
        Deadman deadman =
                new Deadman(
                        installation, tracker, lifecycle, fencing, suspension, lanes, actionRuns);

        // The WAL archive
        StoppedSettings settings = new StoppedSettings(installation, files);
        outbox = new ArchiveOutbox(installation, tracker, lifecycle, io);
        UnarchivedWal unarchived = new UnarchivedWal(installation, dcs, settings, outbox);
        ArchiveMonitor archive =
                new ArchiveMonitor(installation, tracker, lifecycle, dcs, memberFiles, io);

        // The other actions
        DiscardedWal discarded = new DiscardedWal(installation);
        DivergedWal diverged = new DivergedWal(installation, tracker, dcs, memberFiles, discarded);
        OutsideServer outside = new OutsideServer(installation, tracker, dcs, files);
        ReplayBlockers blockers = new ReplayBlockers(installation, tracker, io);
        Bootstrapper bootstrapper =
                new Bootstrapper(
                        installation, tracker, lifecycle, memberFiles, files, starter, stopper, io);
        bootstrapper.reportPreviousFailure();
        Adoption adoption =
                new Adoption(
                        installation, tracker, lifecycle, dcs, files, starter, reloader, outside);
        ReplicaCreator creator =
                new ReplicaCreator(installation, lifecycle, dcs, memberFiles, files, diverged, io);
        Follower follower =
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
        Rewinder rewinder =
                new Rewinder(
                        installation,
                        tracker,
                        memberFiles,
                        files,
                        stopper,
                        unarchived,
                        archive,
                        diverged,
                        settings);

        // Observation
        CommitWaitMonitor commitWaits =
                new CommitWaitMonitor(
                        installation,
                        overrides,
                        io,
                        () -> wakeLoop.accept(AwaitedStandbys.SETTING));
        WalTracker wal =
                new WalTracker(
                        installation,
                        memberFiles,
                        io,
                        () -> wakeLoop.accept("the end of WAL is known"));
        Observer observer =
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
        HostDefectMonitor hostDefects =
                new HostDefectMonitor(() -> installation.get().login(), System::nanoTime);
        StateTracker states =
                new StateTracker(
                        installation,
                        tracker,
                        lifecycle,
                        dcs,
                        overrides,
                        memberFiles,
                        formerMembers,
                        promotion,
                        observer,
                        heartbeat,
                        commitWaits,
                        hostDefects,
                        outbox,
                        callbacks,
                        actionRuns,
                        new AtomicBoolean(tracker.postmaster().isPresent()));
        observations = new Observations(lanes.observing(), scheduler, states::next);
        HealthProbes probes =
                new HealthProbes(installation, tracker, observations::answeredQueries);
        diagnostics =
                new Diagnostics(
                        installation,
                        tracker,
                        lifecycle,
                        dcs,
                        overrides,
                        observations,
                        heartbeat,
                        commitWaits,
                        stopper,
                        guardian,
                        files,
                        discarded,
                        hostDefects,
                        lanes);

        // The work after each cycle
        Reconnector reconnector =
                new Reconnector(
                        installation,
                        tracker,
                        exits,
                        lanes.applying(),
                        reloader::upstream,
                        () -> wakeLoop.accept("the standby is streaming"));
        ServerConfiguration configuration =
                new ServerConfiguration(
                        installation,
                        tracker,
                        lifecycle,
                        overrides,
                        reloader,
                        memberFiles.walFetch(),
                        callbacks);
        RecoveryPointProbe recoveryPoint =
                new RecoveryPointProbe(installation, tracker, starter.consistency(), io);
        UpdatedStandbyCheck updatedStandby =
                new UpdatedStandbyCheck(
                        installation,
                        tracker,
                        files,
                        io,
                        () -> wakeLoop.accept("the standby needs a restart"));
        RoutineDuties duties =
                new RoutineDuties(
                        tracker,
                        lifecycle,
                        observations,
                        heartbeat,
                        configuration,
                        database,
                        files.reserve(),
                        memberFiles.unfinished().external(),
                        new DebianRegistration(installation, ForeignConfig.ETC),
                        reconnector,
                        new StandbyRepair(installation, blockers, recoveryPoint),
                        updatedStandby,
                        slots);
        ArchiveRetention archiveSlot =
                new ArchiveRetention(lifecycle, dcs, observations, slots, outbox);
        Duty retention = duties.archive(archiveSlot);
        Duty subscriptions = duties.subscriptions(overrides);
        Applier applier =
                new Applier(duties.list(retention, subscriptions), lanes.applying(), actionRuns);

        // The ports, and the procedures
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
        WalFetcher walFetcher =
                new WalFetcher(
                        installation,
                        memberFiles,
                        follower,
                        blockers,
                        installer,
                        statusOf(observations));
        RestoreCommandWatch restoreCommand =
                new RestoreCommandWatch(
                        installation, tracker, lifecycle, dcs, isStreaming(observations));
        offeredWal =
                new OfferedWal(
                        installation,
                        tracker,
                        memberFiles,
                        blockers,
                        restoreCommand,
                        statusOf(observations));
        Promoter promoter =
                new Promoter(
                        installation,
                        tracker,
                        lifecycle,
                        dcs,
                        overrides,
                        callbacks,
                        stopper,
                        guardian,
                        reloader,
                        blockers,
                        restoreCommand,
                        new UnreachedTimelines(
                                installation,
                                tracker,
                                lifecycle,
                                starter,
                                stopper,
                                callbacks,
                                blockers,
                                restoreCommand,
                                statusOf(observations)));
        faults =
                () ->
                        Stream.of(
                                        slotExecutor
                                                .fault()
                                                .filter(any -> lifecycle.role() == Role.PRIMARY),
                                        restoreCommand.fault(),
                                        promoter.slowScript(),
                                        applier.fault())
                                .flatMap(Optional::stream)
                                .toList();
        UntestedVersion version = new UntestedVersion(installation);
        Actions actions =
                new Actions(
                        memberFiles,
                        version,
                        new SetupActions(outside, adoption, bootstrapper, starter, callbacks),
                        new CloneActions(
                                installation,
                                tracker,
                                memberFiles,
                                adoption,
                                creator,
                                stopper,
                                follower,
                                unarchived),
                        new StartStopActions(
                                installation,
                                tracker,
                                lifecycle,
                                starter,
                                stopper,
                                follower,
                                unarchived,
                                callbacks),
                        promoter,
                        follower,
                        new SiteCatchUp(installation, follower, blockers, io),
                        walFetcher,
                        offeredWal,
                        new Divergence(installation, tracker),
                        rewinder,
                        new CrashRecoverer(installation, tracker, starter));
        LocalActions actionPort =
                new LocalActions(
                        installation,
                        lanes,
                        scheduler,
                        wakeLoop,
                        running,
                        hold,
                        memberFiles.termFile(),
                        formerMembers,
                        confirmedWal,
                        actions,
                        dcs,
                        guardian,
                        configuration,
                        applier,
                        archive,
                        awaited);
        LocalFencing fencingPort = new LocalFencing(fencing, suspension, deadman, guardian, note);
        procedures =
                new LocalProcedures(
                        installation,
                        lifecycle,
                        dcs,
                        io,
                        hold,
                        (procedure, cluster) ->
                                new HeldServer(
                                        procedure,
                                        installation,
                                        tracker,
                                        lifecycle,
                                        overrides,
                                        memberFiles,
                                        new HeldServer.Actions(
                                                actionPort::runForProcedure, lanes.action()),
                                        next -> actionPort.apply(next, Optional.empty()),
                                        actionPort::requestReload,
                                        awaited,
                                        cluster));
        ports =
                new PostgresPorts(
                        new LocalObservation(
                                installation,
                                lanes,
                                scheduler,
                                tracker,
                                memberFiles,
                                observations,
                                probes,
                                configuration,
                                slotCopies,
                                recoveryPoint,
                                updatedStandby),
                        actionPort,
                        fencingPort,
                        new LocalStateFiles(
                                lanes,
                                scheduler,
                                memberFiles.termFile(),
                                confirmedWal,
                                formerMembers,
                                procedures,
                                failsafe));
        shutdown =
                List.of(
                        () -> running.forEach(Cancellation::cancel),
                        () -> lanes.applying().execute(archiveSlot::close),
                        () -> lanes.applying().execute(slots::close),
                        archive::close,
                        restoreCommand::close,
                        diagnostics::close,
                        outbox::close,
                        exits::close, // Its listeners use the threads.
                        lanes::close,
                        heartbeat::close,
                        guardian::close);

        if (config.settings().hasShortLease() && note.inherited().isPresent()) {
            suspension.adopt();
        }
        if (config.provisional() || !config.settings().pause()) {
            fencingPort.guardInherited();
        }
        version.warn();
        io.execute(restoreCommand::run);
        tracker.lastSeen()
                .ifPresent(
                        server ->
                                io.execute(
                                        () -> LogRelay.protectRunning(installation.get(), server)));
        new Applier(List.of(retention), lanes.applying(), actionRuns)
                .repeat(
                        lanes.timer(),
                        ArchiveRetention.INTERVAL,
                        () -> installation.get().effective().settings());
        new Applier(List.of(subscriptions), lanes.applying(), actionRuns)
                .repeat(
                        lanes.timer(),
                        SynchronousSubscriptions.INTERVAL,
                        () -> installation.get().effective().settings());
        new Watcher(installation, tracker, exits, wakeLoop, lanes.timer()).start();
        lanes.fence().execute(fencing::rehearse);
        lanes.terms().execute(() -> saveMemberId(files, memberFiles.termFile()));
    }

    /** A data directory that no member has used yet stays unchanged until it is taken over. */
    private static void saveMemberId(ConfigFiles files, TermFile termFile) {
        try {
            if (files.existing().isManaged()) {
                termFile.write();
            }
        } catch (IOException e) {
            log.debug("the member ID is saved with the next term: {}", ErrorText.of(e));
        }
    }

    private static BooleanSupplier isStreaming(Observations observations) {
        return () ->
                observations
                        .last()
                        .flatMap(LocalState::status)
                        .filter(PostgresStatus::streaming)
                        .isPresent();
    }

    /** Empty if the server is not running, or if the observation takes too long. */
    private static Supplier<Optional<PostgresStatus>> statusOf(Observations observations) {
        return () ->
                observations
                        .next()
                        .thenApply(LocalState::status)
                        .completeOnTimeout(
                                Optional.empty(), STATUS_LIMIT.toNanos(), TimeUnit.NANOSECONDS)
                        .join();
    }
}
