package io.matriarch.daemon.wiring;

import io.matriarch.daemon.http.RestServer;
import io.matriarch.daemon.logging.JournalFile;
import io.matriarch.daemon.logging.Logs;
import io.matriarch.engine.codec.ClusterStore;
import io.matriarch.engine.codec.Product;
import io.matriarch.engine.config.InsecureDcsSetting;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.metrics.MemberMetrics;
import io.matriarch.engine.plugin.DcsProviders;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.rest.PeerProbe;
import io.matriarch.engine.rest.WalTransfer;
import io.matriarch.engine.shell.HaMember;
import io.matriarch.postgres.LocalPostgres;
import io.matriarch.postgres.lifecycle.StartupGuard;
import io.matriarch.postgres.pooler.Poolers;
import io.matriarch.postgres.restore.BackupMonitor;
import io.matriarch.postgres.server.DynamicCache;
import io.matriarch.postgres.server.LocalPostgresSetup;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Ticker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One member's daemon from start to end. {@link #run} blocks until the end; {@link #stop} and
 * {@link #reload} may be called from any thread at any time.
 */
public final class MemberProcess {
    private static final Logger LOG = LoggerFactory.getLogger(MemberProcess.class);

    /** A store that is well answers a process that has just begun within this. */
    private static final Duration FIRST_ANSWER = Duration.ofSeconds(3);

    /** How long the HA loop waits for the first response of the DCS. */
    private static final Duration STARTUP_WAIT = Duration.ofSeconds(5);

    /** The start is over by then, and nobody has to wait long for a quick change of leader. */
    private static final Duration PRACTICE = Duration.ofSeconds(4);

    private final LocalFile local;
    private final DcsProviders providers;
    private final Optional<Path> guardian;
    private final ServiceManager manager;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final OpenResources resources = new OpenResources();
    private final CertificateMonitor certificates = new CertificateMonitor(this::reloadTls);
    private final MemberClients clients = new MemberClients();

    /** That of the startup until the HA loop exists, which then owns it. */
    private volatile Supplier<EffectiveConfig> effective;

    private volatile Optional<Running> running = Optional.empty();
    private volatile Optional<SuccessorQuorum> successorQuorum = Optional.empty();
    private Optional<StoreSection> store = Optional.empty();

    /** Whether the first read of the DCS has ended without a reason to exit. */
    private volatile boolean joined;

    private record Backend(NameCheckedDcs dcs, DcsShutdown shutdown, ClusterStore store) {}

    private record Running(
            HaMember member,
            RestServer rest,
            Poolers poolers,
            BackupMonitor backups,
            Backend backend) {}

    /**
     * @param local the configuration
     * @param providers where the store is found
     * @param programs the directory of the guardian
     */
    public MemberProcess(LocalFile local, DcsProviders providers, Optional<Path> programs) {
        this.local = local;
        this.guardian = programs.map(folder -> folder.resolve("matriarch-guardian"));
        this.manager = resources.add(ServiceManager.ofThisProcess());
        this.providers = providers;
    }

    /**
     * @return the exit code, when the member has ended
     * @throws StartFailure one sentence, if it cannot start
     * @throws ConfigException one sentence, likewise
     * @throws DcsException.Misconfigured one sentence, likewise
     */
    public int run() throws StartFailure {
        // Checked before this daemon starts a guardian of its own.
        boolean guarded = serverRuns() && StartupGuard.hasGuardian(local.dataDirectory());
        try {
            return runOpened();
        } catch (IllegalArgumentException e) {
            // An unusable TLS file: the message names it.
            throw new StartFailure(e.getMessage(), e);
        } finally {
            resources.close();
            if (!guarded) {
                tellOfServer();
            }
        }
    }

    /** The member never came to look after a server that ran before. */
    private void tellOfServer() {
        if (!joined && serverRuns()) {
            LOG.warn(
                    "PostgreSQL keeps running in {} without this daemon; unless another daemon"
                            + " manages it, it will not be stopped when another member becomes primary",
                    local.dataDirectory());
        }
    }

    private int runOpened() throws StartFailure {
        LocalConfig config = local.config();
        LOG.info("starting Matriarch {} as member {}", Product.version(), config.name());
        EffectiveConfig first =
                EffectiveConfig.atStartup(config, DynamicCache.read(local.dataDirectory()));
        effective = () -> first;
        RestAddress.check(local.restapi());
        DecisionLane decision = new DecisionLane();
        // Closed last: it waits for the next primary, and by then this member must be out of the
        // way.
        Poolers poolers =
                resources.add(
                        new Poolers(
                                () -> effective.get().postgresql(),
                                decision::execute,
                                this::mayBePaused));
        resources.add(decision);
        Relay relay = new Relay();
        LocalPostgresSetup setup =
                new LocalPostgresSetup(
                        config.name(),
                        config.scope().name(),
                        List.of(),
                        Optional.empty(),
                        guardian);
        // Before anything that takes time: a server may run whose lease is about to end.
        LocalPostgres postgres = resources.add(new LocalPostgres(setup, first, decision, relay));
        Dcs backend =
                providers.open(
                        new DcsConfig(
                                config.scope(),
                                Optional.of(config.name()),
                                config.dcs(),
                                first.settings().dcsTiming(),
                                decision),
                        relay);
        InsecureDcsSetting.of(config.dcs()).ifPresent(mistake -> LOG.warn("{}", mistake.text()));
        Predicate<String> isOtherDaemon = url -> clients.isDuplicate(config, url);
        NameCheckedDcs dcs =
                new NameCheckedDcs(backend, config.name(), isOtherDaemon, serverRuns());
        DcsShutdown shutdown = resources.add(new DcsShutdown(dcs, decision));
        resources.add(() -> successorQuorum.ifPresent(SuccessorQuorum::awaitTakeover));
        // Otherwise the HA loop would report the closed DCS, and the cluster without its leader.
        resources.add(decision::finish);
        // After the DCS, because the leader's lease may depend on the Raft voter of this daemon.
        clients.open(local.config());
        reloadable(new StoreSection(dcs::reload, config.dcs()));
        ClusterStore store = new ClusterStore(dcs, config.scope(), decision, this::retryTimeout);
        return stopped.getCount() == 0
                ? 0
                : serve(decision, relay, postgres, new Backend(dcs, shutdown, store), poolers);
    }

    /** If the DCS responds, a duplicate name ends the daemon before it starts PostgreSQL. */
    private void readFirst(ClusterStore store) {
        try {
            store.read();
        } catch (DcsException.NotApplied | DcsException.OutcomeUnknown e) {
            // Embedded Raft often needs longer. That is urgent only if PostgreSQL already runs.
            LOG.atLevel(serverRuns() ? Level.WARN : Level.INFO)
                    .log(
                            "Can not get cluster from dcs: {}; starting without it, and retrying",
                            e.getMessage());
        }
        joined = true;
    }

    /** Whether the cluster is in maintenance mode, or the DCS cannot say. */
    private boolean mayBePaused() {
        return running.map(r -> r.member().report())
                .map(report -> report.view().isEmpty() || report.settings().pause())
                .orElse(true);
    }

    private boolean serverRuns() {
        return StartupGuard.hasServer(local.dataDirectory());
    }

    private int serve(
            DecisionLane decision,
            Relay relay,
            LocalPostgres postgres,
            Backend backend,
            Poolers poolers)
            throws StartFailure {
        NameCheckedDcs dcs = backend.dcs();
        ClusterStore store = backend.store();
        StoreLanes lanes =
                resources.add(
                        new StoreLanes(dcs, local.config().scope(), decision, store::changed));
        MemberMetrics metrics = new MemberMetrics(decision, lanes);
        metrics.guardian(postgres::guardianProtects);
        WalTransfer transfer = walTransfer(postgres);
        PeerProbe peers = new PeerProbe(decision, clients::forCluster, transfer::offer);
        GatedDcs gate = new GatedDcs(metrics.store());
        HaMember member =
                new HaMember(
                        effective.get(),
                        postgres.procedures()::isHeld,
                        decision,
                        gate,
                        postgres.ports(),
                        peers,
                        openJournal(postgres));
        effective = member::config;
        metrics.problems(member::problems);
        metrics.backups(member::backups, member::archiveLag);
        BackupMonitor backups =
                resources.add(
                        postgres.procedures()
                                .backupMonitor(member::report, () -> local.config().restore()));
        poolers.configure(local.config().poolers());
        member.usePoolers(poolers, poolers);
        UpgradeService upgrade =
                new UpgradeService(
                        postgres.procedures(),
                        new UpgradeConnections(member, store, clients::forCluster),
                        decision);
        RestoreService restore = restoreService(postgres, member, store, backups, decision);
        ElectionConnections election =
                new ElectionConnections(to -> peers.ask(to, ElectionConnections.TIMEOUT));
        decision.watchedBy(
                () -> {
                    MemberReport report = member.report();
                    metrics.see(report);
                    upgrade.observe(report);
                    restore.observe(report);
                    election.observe(report.view(), report.name(), decision.wall());
                    running.ifPresent(r -> r.rest().observe(report));
                });
        relay.bind(member);
        RestServer rest =
                listen(
                        new RestServer.Parts(
                                member,
                                new FreshReports(member, postgres::look, decision),
                                store,
                                peers::ask,
                                peers.tokens(),
                                clients::forDiagnostics,
                                transfer,
                                postgres::problems,
                                new DaemonChecks(postgres, backups, clients::forDiagnostics),
                                this::reload,
                                decision,
                                Clock.systemUTC(),
                                metrics));
        relay.tell(rest);
        rest.serve(resources.add(upgrade), resources.add(restore));
        start(new Running(member, rest, poolers, backups, backend), gate, postgres, decision);
        return awaitEnd(member, postgres, dcs);
    }

    private WalTransfer walTransfer(LocalPostgres postgres) {
        WalTransfer transfer =
                new WalTransfer(
                        local.config().scope().name(),
                        local.config().name(),
                        () -> effective.get().postgresql(),
                        clients::forCluster,
                        postgres.handoverWal());
        postgres.handoverWal().fetchFrom(transfer::source);
        CompletableFuture.runAsync(WalTransfer::warmUp, ForkJoinPool.commonPool());
        return transfer;
    }

    private void start(
            Running parts, GatedDcs gate, LocalPostgres postgres, DecisionLane decision) {
        HaMember member = parts.member();
        Dcs dcs = parts.backend().dcs();
        member.start();
        synchronized (this) {
            running = Optional.of(parts);
            if (member.config().local() != local.config()) { // A reload during the startup
                member.reload(local.config());
            }
            if (stopped.getCount() == 0) {
                end(parts);
            }
        }
        readFirst(parts.backend().store());
        decision.execute(gate::open);
        member.monitorProblems(diagnostics(postgres, dcs, parts, decision));
        resources.add(StoreWarnings.begin(dcs, decision));
        new Practice(member.insight(), decision, PRACTICE).begin();
        manager.running(decision);
    }

    private DaemonDiagnostics diagnostics(
            LocalPostgres postgres, Dcs dcs, Running parts, DecisionLane decision) {
        return new DaemonDiagnostics(
                postgres,
                new PeerProbe(decision, clients::forDiagnostics),
                dcs,
                local,
                parts.member(),
                () -> faults(parts),
                certificates,
                parts.backups(),
                decision);
    }

    private static List<Fault> faults(Running parts) {
        List<Fault> faults = new ArrayList<>(parts.poolers().faults(parts.member().report()));
        parts.rest()
                .duplicateAddress()
                .map(address -> "a daemon at " + address + " has tried to start under this name")
                .ifPresent(evidence -> faults.add(Fault.of(Fault.Kind.DUPLICATE_DAEMON, evidence)));
        return faults;
    }

    private RestoreService restoreService(
            LocalPostgres postgres,
            HaMember member,
            ClusterStore store,
            BackupMonitor backups,
            DecisionLane decision) {
        return new RestoreService(
                postgres.procedures(),
                new RestoreConnections(member, store, clients::forCluster, local::config),
                decision,
                () -> local.config().restore(),
                backups);
    }

    private int awaitEnd(HaMember member, LocalPostgres postgres, NameCheckedDcs dcs)
            throws StartFailure {
        dcs.rejection().thenRunAsync(this::stop);
        MemberExit.await(member, postgres.ports().observation());
        if (dcs.rejection().isDone()) {
            throw new StartFailure(dcs.rejection().join().getMessage());
        }
        return 0;
    }

    private JournalFile openJournal(LocalPostgres postgres) {
        Path data = local.dataDirectory();
        JournalFile journal =
                resources.add(
                        new JournalFile(data, local.config().log().directory().map(Path::of)));
        postgres.stoppedSince().ifPresent(time -> UnrecordedStop.addTo(journal, time));
        return journal;
    }

    private RestServer listen(RestServer.Parts parts) throws StartFailure {
        try {
            RestServer rest = resources.add(new RestServer(parts));
            rest.start(local.restapi());
            return rest;
        } catch (IOException e) {
            throw new StartFailure(e.getMessage(), e);
        }
    }

    /** A server that runs already has to be looked after soon, whatever becomes of the store. */
    private Duration retryTimeout() {
        Duration configured = effective.get().settings().retryTimeout();
        if (joined) {
            return configured;
        }
        return Collections.min(List.of(configured, serverRuns() ? FIRST_ANSWER : STARTUP_WAIT));
    }

    /** The file may have been read again while the store was being opened. */
    private synchronized void reloadable(StoreSection section) {
        store = Optional.of(section);
        section.reload(local.config().dcs());
    }

    /** Ends the member in good order; a second call changes nothing. */
    public synchronized void stop() {
        if (stopped.getCount() > 0) {
            LOG.info("received shutdown request");
            stopped.countDown();
            manager.stopping();
            running.ifPresent(this::end);
        }
    }

    /** A primary keeps its lease and its clients while the backend prepares for the stop. */
    private void end(Running r) {
        CompletableFuture<Void> prepared = r.backend().shutdown().prepare();
        Runnable afterwards =
                () -> {
                    prepared.join();
                    shutDown(r);
                };
        Threads.named("shutdown").newThread(afterwards).start();
    }

    private synchronized void shutDown(Running r) {
        LocalConfig config = local.config();
        if (r.member().report().holdsLease() && DaemonDiagnostics.isRaftVoter(config.dcs())) {
            successorQuorum =
                    Optional.of(
                            new SuccessorQuorum(
                                    r.backend().dcs(),
                                    config.scope(),
                                    config.name(),
                                    Ticker.system()));
        }
        if (local.config().poolers().isPresent()) {
            DeferredRestClose.begin(r.member(), r.rest());
        } else {
            r.rest().close();
        }
        r.member().shutdown();
    }

    /** Reads the local configuration again and applies what may change while the daemon runs. */
    public synchronized void reload() {
        local.reload();
        Logs.apply(local.config().log());
        try {
            clients.open(local.config());
        } catch (IllegalArgumentException e) {
            LOG.error(
                    "could not reload the settings for requests to other members, keeping the old"
                            + " ones: {}",
                    e.getMessage());
        }
        store.ifPresent(section -> section.reload(local.config().dcs()));
        running.ifPresent(
                r -> {
                    r.rest().reload(local.restapi());
                    r.poolers().configure(local.config().poolers());
                    r.member().reload(local.config());
                    if (stopped.getCount() > 0) {
                        manager.reloaded();
                    }
                });
    }

    /** Does not read the member's YAML file, which the operator may be editing. */
    private synchronized void reloadTls(TlsFileSet.Purpose purpose) {
        if (stopped.getCount() == 0) {
            return;
        }
        switch (purpose) {
            case REST_SERVER -> running.ifPresent(r -> r.rest().reload(local.restapi()));
            case REST_CLIENT -> clients.open(local.config());
            case POSTGRES -> running.ifPresent(r -> r.member().reload(local.config()));
            case RAFT -> LOG.debug("embedded Raft loads its TLS files at the next connection");
        }
    }
}
