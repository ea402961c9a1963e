package io.matriarch.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.engine.config.BootstrapConfig;
import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.WatchdogConfig;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.OtherSite;
import io.matriarch.engine.model.Placement;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.Tags;
import io.matriarch.engine.port.ActionPort;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.PostgresPorts;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.Upstream;
import io.matriarch.postgres.lifecycle.GuardianProcess;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.DynamicCache;
import io.matriarch.postgres.server.LocalPostgresSetup;
import io.matriarch.postgres.server.PostmasterFile;
import io.matriarch.postgres.server.ServerParts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** One real member in a scratch directory, driven as the engine would. */
public final class Node implements AutoCloseable {
    private static final Path PACKAGED = Path.of("/usr/lib/postgresql");
    private static final Duration STATUS_QUERY_TIMEOUT = Duration.ofSeconds(2);

    public static final Path GUARDIAN =
            Path.of("target", "guardian", GuardianProcess.PROGRAM).toAbsolutePath();

    public static final List<String> PREFIX =
            ProcFs.ownUser() == 0
                    ? List.of(
                            "setpriv",
                            "--reuid=postgres",
                            "--regid=postgres",
                            "--clear-groups",
                            "--")
                    : List.of();

    public final String name;
    public final int port;
    public final Path home;
    public final Map<String, String> parameters = new HashMap<>();
    public WatchdogConfig watchdog = WatchdogConfig.OFF;
    public final Map<String, String> callbacks = new HashMap<>();
    public final List<String> events = Collections.synchronizedList(new ArrayList<>());
    public final List<ActionProgress> progress = Collections.synchronizedList(new ArrayList<>());
    public Credentials superuser =
            new Credentials(Map.of("username", "postgres", "password", "it's \\secret"));
    public Credentials replication =
            new Credentials(Map.of("username", "replicator", "password", "rep:$matriarch$"));
    public boolean useSlots = true;
    public boolean useUnixSocket;
    public boolean useUnixSocketRepl;
    public Optional<String> krbsrvname = Optional.empty();

    /** That its cluster follows. */
    public Optional<OtherSite> site = Optional.empty();

    /** The settings postgresql.pg_hba and postgresql.pg_ident. */
    public List<String> hba = List.of();

    public List<String> ident = List.of();

    /** The settings postgresql.pg_hosts_ROLE. */
    public Map<String, List<String>> roleHosts = Map.of();

    public List<String> initdbOptions =
            List.of("--encoding=UTF8", "--auth=scram-sha-256", "--no-sync");

    /** Role to its lines of pg_hba.conf. */
    public Map<String, List<String>> roleRules = Map.of();

    /** As configured; the tests themselves connect to {@link #port}. */
    public int listen;

    public String connectHost = "127.0.0.1";
    public String database = "postgres";

    /** The section postgresql in effect, unless {@link #section} is set. */
    public Supplier<PostgresConfig> effective = this::config;

    /**
     * The section postgresql of a member's file, which the dynamic configuration is merged with.
     */
    public Map<String, Object> section = Map.of();

    public List<String> prefix = PREFIX;
    public Optional<Path> guardian = Optional.of(GUARDIAN);
    public Optional<String> prePromote = Optional.empty();
    public Optional<String> beforeStop = Optional.empty();
    public Optional<String> postBootstrap = Optional.empty();

    public List<String> rules =
            List.of(
                    "host all all 127.0.0.1/32 scram-sha-256",
                    "host replication all 127.0.0.1/32 scram-sha-256");

    /** The section of a custom method; empty for initdb. */
    public Map<String, Object> method = Map.of();

    public Duration startTimeout = Duration.ofSeconds(60);
    public Optional<Duration> archiveStallTimeout = Optional.empty();
    public Map<String, String> recoveryConf = Map.of();

    /** Programs that replace PostgreSQL's, by name. The default initdb is {@link CachedInitdb}. */
    public Map<String, String> programs = Map.of();

    public List<String> copyOptions = List.of("--checkpoint=fast", "--no-sync");
    public final Map<String, Map<String, Object>> copyMethods = new LinkedHashMap<>();
    final Lane lane = new Lane();
    private EffectiveConfig applied;
    private Optional<ClusterView> appliedView;
    public LocalPostgres postgres;

    public Node(Path base, String name) throws IOException {
        this(base, name, name);
    }

    /** For a name that is not usable in a path. */
    public Node(Path base, String name, String directory) throws IOException {
        this.name = name;
        this.port = LoopbackPorts.free(1).get(0);
        this.listen = port;
        this.home = Files.createDirectories(base.resolve(directory));
        if (!PREFIX.isEmpty()) {
            var users = home.getFileSystem().getUserPrincipalLookupService();
            Files.setOwner(base, users.lookupPrincipalByName("postgres"));
            Files.setOwner(home, users.lookupPrincipalByName("postgres"));
        }
        parameters.put("unix_socket_directories", home.toString());
        parameters.put("wal_level", "replica");
        parameters.put("hot_standby", "on");
        parameters.put("max_connections", "100");
        parameters.put("max_wal_senders", "10");
        parameters.put("max_replication_slots", "10");
        parameters.put("wal_log_hints", "on");
        parameters.put("wal_keep_size", "128MB");
        open();
    }

    /** Like a new daemon over whatever is there. */
    public void open() {
        applied = startupConfig();
        appliedView = Optional.empty();
        postgres = new LocalPostgres(setup(), applied, lane, events::add);
    }

    public EffectiveConfig startupConfig() {
        return EffectiveConfig.atStartup(local(), DynamicCache.read(data()));
    }

    private LocalConfig local() {
        return ServerParts.local(
                effective.get(), section, Optional.of(bootstrapConfig()), watchdog);
    }

    /** Like a cycle of the HA loop after a reload, with this node's fields as its file. */
    public void apply(Settings settings, Optional<ClusterView> view) {
        EffectiveConfig next = applied.next(local(), settings.document());
        applied =
                new EffectiveConfig(
                        next.number(), next.local(), settings, next.postgresql(), false);
        appliedView = view;
        ports().actions().apply(applied, view);
    }

    /** Likewise, with the settings of the moment. */
    public void reopen() {
        postgres.close();
        open();
    }

    public PostgresPorts ports() {
        return postgres.ports();
    }

    public LocalPostgresSetup setup() {
        return new LocalPostgresSetup(
                name, "demo", prefix, Optional.of(home.resolve("server.log")), guardian);
    }

    /** The newest that Debian's packages have installed, unless the environment names another. */
    public static Path binaries() {
        return Optional.ofNullable(System.getenv("MATRIARCH_TEST_PGBIN"))
                .map(Path::of)
                .or(
                        () ->
                                IntStream.iterate(PostgresFeature.TESTED.last(), major -> major - 1)
                                        .limit(PostgresFeature.TESTED.last())
                                        .mapToObj(major -> PACKAGED.resolve(major + "/bin"))
                                        .filter(Files::isDirectory)
                                        .findFirst())
                .orElseThrow(() -> new IllegalStateException("no PostgreSQL in " + PACKAGED));
    }

    /** The major version of the data directory. */
    public int major() {
        return new DataDirectory(data()).major();
    }

    /**
     * It has met WAL of a primary that has more of some parameter: from version 14 on a standby
     * stops its replay then, and an older one ends.
     */
    public boolean standsStill() {
        LocalState state = observe();
        return !state.postmasterAlive()
                || state.status().filter(status -> status.replayPaused()).isPresent();
    }

    public Path data() {
        return home.resolve("data");
    }

    private BootstrapConfig bootstrapConfig() {
        return new BootstrapConfig(
                Map.of(),
                method.isEmpty() ? "initdb" : "pitr",
                method,
                initdbOptions,
                rules,
                postBootstrap);
    }

    public PostgresConfig config() {
        HostPort address = new HostPort(List.of("127.0.0.1"), listen);
        Map<String, String> binNames = new HashMap<>(programs);
        binNames.putIfAbsent("initdb", CachedInitdb.program());
        return new PostgresConfig(
                address,
                new HostPort(List.of(connectHost), listen),
                Optional.empty(),
                data().toString(),
                data().toString(),
                "postgresql",
                binaries().toString(),
                binNames,
                database,
                home.resolve("pgpass").toString(),
                superuser,
                replication,
                new Credentials(Map.of("username", "rewinder", "password", "rewind")),
                Map.copyOf(parameters),
                Map.of(),
                hba,
                ident,
                Optional.empty(),
                recoveryConf,
                Map.copyOf(callbacks),
                prePromote,
                beforeStop,
                startTimeout,
                archiveStallTimeout,
                true,
                List.of(),
                false,
                false,
                useSlots,
                copyMethods.isEmpty() ? List.of("basebackup") : List.copyOf(copyMethods.keySet()),
                Map.copyOf(copyMethods),
                copyOptions,
                useUnixSocket,
                roleRules,
                Map.of(),
                List.of(),
                roleHosts,
                krbsrvname,
                useUnixSocketRepl,
                site);
    }

    public ActionResult run(PostgresAction action) {
        return begin(action).orTimeout(2, TimeUnit.MINUTES).join();
    }

    public String serverLog() {
        try {
            String text = Files.readString(home.resolve("server.log"));
            return text.substring(Math.max(0, text.length() - 3000));
        } catch (IOException e) {
            return "(no server log: " + e + ")";
        }
    }

    public CompletableFuture<ActionResult> begin(PostgresAction action) {
        CompletableFuture<ActionResult> result = new CompletableFuture<>();
        begin(action, result);
        return result;
    }

    public ActionPort.Running begin(PostgresAction action, CompletableFuture<ActionResult> result) {
        if (!applied.local().bootstrap().equals(Optional.of(bootstrapConfig()))
                || !applied.local().watchdog().equals(watchdog)) {
            apply(applied.settings(), appliedView);
        }
        return ports().actions()
                .start(
                        action,
                        new ActionPort.ActionListener() {
                            @Override
                            public void progress(ActionProgress step) {
                                progress.add(step);
                            }

                            @Override
                            public void finished(ActionResult last) {
                                result.complete(last);
                            }
                        });
    }

    public void mustRun(PostgresAction action) {
        assertThat(run(action))
                .as(() -> action.title() + " of " + name + "\n" + serverLog())
                .isInstanceOf(ActionResult.Succeeded.class);
    }

    /** Bootstraps a primary whose logins are cheap; see {@link FastScram}. */
    public void bootstrap() {
        mustRun(new PostgresAction.Bootstrap());
        PostgresConfig config = applied.postgresql();
        try {
            sql(
                    FastScram.alterRole(config.superuser())
                            + FastScram.alterRole(config.replication()));
        } catch (SQLException | GeneralSecurityException e) {
            throw new IllegalStateException("could not set the passwords of " + name, e);
        }
    }

    /** Observes again if the status query may have timed out because the machine stalled. */
    public LocalState observe() {
        long start = System.nanoTime();
        LocalState state = observeOnce();
        boolean slow = System.nanoTime() - start >= STATUS_QUERY_TIMEOUT.toNanos();
        return slow && state.status().isEmpty() ? observeOnce() : state;
    }

    /** For a server that is not expected to respond. */
    public LocalState observeOnce() {
        CompletableFuture<LocalState> state = new CompletableFuture<>();
        ports().observation().observe(state::complete);
        return state.orTimeout(60, TimeUnit.SECONDS).join();
    }

    public String url() {
        return "postgres://127.0.0.1:" + port + "/postgres";
    }

    public Upstream upstream() {
        return new Upstream(name, url());
    }

    public Member member(Role role) {
        return member(name, url(), role);
    }

    public static Member member(String name, String url, Role role) {
        return member(name, url, role, 0);
    }

    public static Member member(String name, String url, Role role, int timeline) {
        return new Member(
                name,
                Optional.of(url),
                Optional.empty(),
                "running",
                Optional.of(role),
                Optional.of("4.1.4"),
                Tags.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                timeline,
                true,
                Map.of(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Placement.NONE,
                Optional.empty());
    }

    public Connection connect() throws SQLException {
        return connect("postgres");
    }

    public Connection connect(String databaseName) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/" + databaseName,
                "postgres",
                "it's \\secret");
    }

    public String sql(String text) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            if (!statement.execute(text)) {
                return "";
            }
            try (ResultSet row = statement.getResultSet()) {
                return row.next() ? row.getString(1) : "";
            }
        }
    }

    public ServerProcess postmaster() {
        return ServerProcess.of(PostmasterFile.read(data()).orElseThrow().pid()).orElseThrow();
    }

    @Override
    public void close() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        ports().fencing()
                .fence(
                        io.matriarch.engine.port.StopMode.KILL,
                        Duration.ofSeconds(5),
                        () -> done.complete(null));
        done.orTimeout(60, TimeUnit.SECONDS).join();
        postgres.close();
        lane.executor.shutdownNow();
        if (!callbacks.isEmpty()) {
            awaitCallbacks();
        }
    }

    /** A callback that outlives the test would write into a directory that is being deleted. */
    private void awaitCallbacks() {
        Awaitility.await()
                .during(Duration.ofMillis(300))
                .until(
                        () ->
                                ProcessHandle.current()
                                        .children()
                                        .flatMap(child -> child.info().arguments().stream())
                                        .flatMap(Stream::of)
                                        .noneMatch(callbacks::containsKey));
    }

    /** The decision lane of the test. */
    static final class Lane implements Scheduler {
        private static final ThreadFactory DAEMON =
                task -> {
                    Thread thread = new Thread(task, "lane");
                    thread.setDaemon(true);
                    return thread;
                };
        private final ScheduledExecutorService executor =
                Executors.newSingleThreadScheduledExecutor(DAEMON);

        @Override
        public long nanos() {
            return System.nanoTime();
        }

        @Override
        public Instant wall() {
            return Instant.now();
        }

        @Override
        public void execute(Runnable task) {
            executor.execute(task);
        }

        @Override
        public Cancellable after(Duration delay, Runnable task) {
            ScheduledFuture<?> future =
                    executor.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
            return () -> future.cancel(false);
        }
    }
}
