package io.matriarch.postgres.diagnostics;

import io.matriarch.engine.model.AlteredSettings;
import io.matriarch.engine.model.DiscardedCommits;
import io.matriarch.engine.model.LoginRejection;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ArchiveGap;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.engine.port.ServerDiagnostics.ArchiverFailure;
import io.matriarch.engine.port.ServerDiagnostics.Disk;
import io.matriarch.engine.port.ServerDiagnostics.ReplicationFailure;
import io.matriarch.engine.port.ServerDiagnostics.ShutdownBlocker;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.lifecycle.Guardian;
import io.matriarch.postgres.lifecycle.Stopper;
import io.matriarch.postgres.monitor.Activity;
import io.matriarch.postgres.monitor.CommitWaitMonitor;
import io.matriarch.postgres.monitor.Heartbeat;
import io.matriarch.postgres.monitor.Observations;
import io.matriarch.postgres.os.BackgroundCheck;
import io.matriarch.postgres.os.Lanes;
import io.matriarch.postgres.rewind.DiscardedWal;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.LifecycleView;
import io.matriarch.postgres.server.MessageCatalogs;
import io.matriarch.postgres.server.ParameterOverrides;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.sql.SqlErrors;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the {@link ServerDiagnostics}. Whatever touches a disk or a server runs as a {@link
 * BackgroundCheck}. The rest is read from memory.
 */
public final class Diagnostics {
    private static final Logger log = LoggerFactory.getLogger(Diagnostics.class);
    private static final Duration OBSERVATION_LIMIT = Duration.ofMillis(700);
    private static final Duration CHECK_LIMIT = Duration.ofSeconds(1);

    private final Supplier<Installation> installation;
    private final LifecycleView lifecycle;
    private final Observations observations;
    private final Heartbeat heartbeat;
    private final CommitWaitMonitor commitProbe;
    private final Stopper stopper;
    private final Guardian guardian;
    private final Executor threads;
    private final StartErrors startErrors = new StartErrors();
    private final CommitWaits commitWaits = new CommitWaits();
    private final FaultCheck faultCheck;
    private final BackgroundCheck<List<Fault>> faults;
    private final MemberLogins memberLogins;
    private final BackgroundCheck<Optional<Fault>> logins;
    private final ArchiverCheck archiverCheck;
    private final RewindCheck rewindCheck;
    private final BackgroundCheck<Optional<Fault>> rewind;
    private final InstalledPrograms installedPrograms;
    private final BackgroundCheck<Optional<Fault>> programs;
    private final ReplicationCheck replicationCheck;
    private final BackgroundCheck<Optional<ReplicationFailure>> replication;
    private final BackgroundCheck<Optional<ArchiverFailure>> archiver;
    private final BackgroundCheck<Optional<ShutdownBlocker>> shutdown;
    private final BackgroundCheck<List<Disk>> disks;
    private final PostmasterTracker tracker;
    private final DependencyWaits dependencyWaits = new DependencyWaits();
    private final BackgroundCheck<List<Fault>> waits;
    private final DiscardedWal discardedWal;
    private final BackgroundCheck<List<DiscardedCommits>> discarded;
    private CompletableFuture<LocalState> observation = CompletableFuture.completedFuture(null);

    public Diagnostics(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            LifecycleView lifecycle,
            DcsCache dcs,
            ParameterOverrides overrides,
            Observations observations,
            Heartbeat heartbeat,
            CommitWaitMonitor commitProbe,
            Stopper stopper,
            Guardian guardian,
            ConfigFiles files,
            DiscardedWal discardedWal,
            HostDefectMonitor hostDefects,
            Lanes lanes) {
        this.installation = installation;
        this.lifecycle = lifecycle;
        this.observations = observations;
        this.heartbeat = heartbeat;
        this.commitProbe = commitProbe;
        this.stopper = stopper;
        this.guardian = guardian;
        this.threads = lanes.readers();
        this.faultCheck = new FaultCheck(installation, overrides, hostDefects);
        this.faults = new BackgroundCheck<>("the sessions and settings", List.of(), threads);
        this.memberLogins = new MemberLogins(installation, dcs);
        this.logins =
                new BackgroundCheck<>("the logins to other members", Optional.empty(), threads);
        MessageCatalogs catalogs = new MessageCatalogs(installation);
        this.archiverCheck = new ArchiverCheck(installation, tracker, dcs, overrides, catalogs);
        this.rewindCheck = new RewindCheck(installation, overrides);
        this.rewind =
                new BackgroundCheck<>("the requirements of pg_rewind", Optional.empty(), threads);
        this.installedPrograms = new InstalledPrograms(installation, tracker);
        this.programs = new BackgroundCheck<>("the installed programs", Optional.empty(), threads);
        this.replicationCheck = new ReplicationCheck(installation, tracker, files, catalogs);
        this.replication = new BackgroundCheck<>("replication", Optional.empty(), threads);
        this.archiver = new BackgroundCheck<>("the archiver", Optional.empty(), threads);
        this.shutdown = new BackgroundCheck<>("the shutdown", Optional.empty(), threads);
        this.disks = new BackgroundCheck<>("the free disk space", List.of(), threads);
        this.tracker = tracker;
        this.waits = new BackgroundCheck<>("what PostgreSQL waits for", List.of(), threads);
        this.discardedWal = discardedWal;
        this.discarded = new BackgroundCheck<>("the discarded commits", List.of(), threads);
    }

    /**
     * Returns immediately. The result arrives on another thread within two seconds. Some failures
     * are recognized by comparing two calls, so call this at regular intervals.
     *
     * @param directories their free space is checked together with that of PostgreSQL's
     */
    public void diagnose(
            Optional<ArchiveGap> gap, List<Path> directories, Consumer<ServerDiagnostics> to) {
        atMost(OBSERVATION_LIMIT, observe())
                .thenComposeAsync(
                        observed -> atMost(CHECK_LIMIT, startChecks(directories)), threads)
                .whenCompleteAsync(
                        (checked, failure) -> {
                            if (failure != null) {
                                log.error("could not diagnose PostgreSQL", failure);
                            }
                            to.accept(collect(gap));
                        },
                        threads);
    }

    /** Logs in to the selected members now, which can take some seconds for each. */
    public List<LoginRejection> rejectedLogins(Predicate<String> selected) {
        return memberLogins.check(selected);
    }

    /** What ALTER SYSTEM has set; empty if PostgreSQL does not respond. Blocks. */
    public Optional<AlteredSettings> alteredSettings() {
        return AlteredSettingsQuery.run(installation.get());
    }

    /** Whether {@code archive_mode} is on; empty unless the server was last seen as a primary. */
    public Optional<Boolean> primaryArchives() {
        return activity().filter(any -> lifecycle.role() == Role.PRIMARY).map(Activity::archiving);
    }

    /** Closes the connection to PostgreSQL. */
    public void close() {
        faultCheck.disconnect();
    }

    private static CompletableFuture<?> atMost(Duration limit, CompletableFuture<?> work) {
        return work.copy().completeOnTimeout(null, limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * A server that does not respond is left to the HA loop's own observations. Another query would
     * keep the observing thread waiting for its timeout.
     */
    private synchronized CompletableFuture<?> observe() {
        boolean unresponsive =
                observations
                        .last()
                        .filter(state -> state.postmasterAlive() && state.status().isEmpty())
                        .isPresent();
        if (unresponsive || !observation.isDone()) {
            return CompletableFuture.completedFuture(null);
        }
        observation = observations.next();
        return observation;
    }

    private CompletableFuture<?> startChecks(List<Path> directories) {
        Optional<LocalState> state = observations.last();
        Optional<Activity> activity = activity();
        Lsn replayed =
                state.flatMap(LocalState::status)
                        .map(status -> status.replayed().max(status.position()))
                        .orElse(Lsn.ZERO);
        // Not awaited, because it waits for members that are down.
        logins.start(() -> activity.flatMap(any -> memberLogins.poll()));
        return CompletableFuture.allOf(
                replication.start(
                        () ->
                                state.isPresent()
                                        ? replicationCheck.run(state.get(), activity)
                                        : Optional.empty()),
                archiver.start(() -> archiverCheck.run(activity)),
                faults.start(() -> faultCheck.run(state.flatMap(LocalState::status))),
                waits.start(() -> dependencyWaits.run(tracker.lastSeen(), System.nanoTime())),
                shutdown.start(stopper::blocker),
                rewind.start(() -> rewindCheck.run(activity.isPresent())),
                programs.start(installedPrograms::fault),
                discarded.start(() -> discardedWal.refresh(replayed)),
                disks.start(() -> DiskSpace.of(installation.get().dataPath(), directories)));
    }

    /** Empty unless the server responded to the last observation. */
    private Optional<Activity> activity() {
        return observations.last().flatMap(LocalState::status).flatMap(s -> heartbeat.activity());
    }

    private synchronized ServerDiagnostics collect(Optional<ArchiveGap> gap) {
        Optional<LocalState> state = observations.last();
        boolean running = state.filter(LocalState::postmasterAlive).isPresent();
        Optional<SQLException> login = heartbeat.loginError().filter(error -> running);
        return new ServerDiagnostics(
                        login.filter(SqlErrors::loginRejected).map(SqlErrors::text),
                        startErrors.update(
                                lifecycle.state(), lifecycle.status().problem(), System.nanoTime()),
                        heartbeat.queryError(),
                        commitProbe.error(),
                        replication.result(),
                        activity().filter(Activity::replayDelayed).isPresent(),
                        archiver.result(),
                        archiverCheck.lag(),
                        gap,
                        activity().flatMap(commitWaits::update),
                        shutdown.result(),
                        guardian.unprotected().map(SqlErrors::oneLine),
                        disks.result(),
                        discarded.result(),
                        login.flatMap(FaultCheck::ofLogin).map(List::of).orElseGet(this::faults))
                .plus(waits.result())
                .plus(programs.result().stream().toList());
    }

    /** Omits rejected logins if another problem has their cause. */
    private List<Fault> faults() {
        List<Fault> all = new ArrayList<>(faults.result());
        if (replication.result().isEmpty()
                && all.stream().noneMatch(it -> it.kind() == Fault.Kind.EXPIRED_PASSWORD)) {
            logins.result().ifPresent(all::add);
        }
        rewind.result().ifPresent(all::add);
        return all;
    }
}
