package io.matriarch.postgres.diagnostics;

import static io.matriarch.postgres.Standbys.eventually;
import static io.matriarch.postgres.diagnostics.Diagnoses.awaitEmpty;
import static io.matriarch.postgres.diagnostics.Diagnoses.awaitPresent;
import static io.matriarch.postgres.diagnostics.Diagnoses.diagnose;
import static io.matriarch.postgres.diagnostics.Diagnoses.observeAndDiagnose;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.WatchdogConfig;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.engine.port.ServerDiagnostics.ArchiverFailure;
import io.matriarch.engine.port.ServerDiagnostics.Disk;
import io.matriarch.engine.port.ServerDiagnostics.ShutdownBlocker;
import io.matriarch.engine.port.ServerDiagnostics.WaitingCommits;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** The diagnostics that need only one server. */
@Tag("real")
@Tag("long")
class PrimaryDiagnosticsTest {
    private static final PostgresAction STOP =
            new PostgresAction.Stop(StopMode.FAST, true, Optional.empty(), "stop");
    private static final PostgresAction START = new PostgresAction.StartPrimary(Standbys.LIMIT);

    @TempDir Path base;
    private Node node;

    @BeforeEach
    void startServer() throws Exception {
        node = Diagnoses.node(base, "a");
        node.parameters.put("wal_level", "logical");
        node.parameters.put("archive_mode", "on");
        node.parameters.put("archive_command", "true");
        node.parameters.put("log_connections", "on");
        node.reopen();
        node.mustRun(new PostgresAction.Bootstrap());
        node.sql("CREATE TABLE t (x int)");
    }

    @AfterEach
    void stopServer() {
        node.close();
    }

    @Test
    void aFullLockTableIsQuotedWithItsHint() throws Exception {
        node.observe();
        try (Connection hog = node.connect();
                Statement locks = hog.createStatement()) {
            assertThatThrownBy(
                            () ->
                                    locks.execute(
                                            "SELECT count(pg_advisory_lock(i)) FROM generate_series(1, 10000000) i"))
                    .hasMessageContaining("out of shared memory");
            assertThat(awaitPresent(node, ServerDiagnostics::queryError))
                    .contains("out of shared memory", "max_locks_per_transaction");
        }
        awaitEmpty(node, ServerDiagnostics::queryError);
        awaitEmpty(node, it -> it.faults().stream().findFirst());
    }

    @Test
    void aStatusQueryThatWaitsForALockIsQuotedUntilTheServerStops() throws Exception {
        node.observe();
        try (Connection session = node.connect();
                Statement statement = session.createStatement()) {
            statement.execute("BEGIN; LOCK pg_catalog.pg_roles");
            assertThat(awaitPresent(node, ServerDiagnostics::queryError))
                    .containsPattern("timeout|timed out");
            node.postmaster().kill();
        }
        awaitEmpty(node, ServerDiagnostics::queryError);
    }

    @Test
    void aHealthyServerHasOnlyMeasurementsAndLogsNothing() throws Exception {
        node.observe();
        diagnose(node);
        eventually().until(() -> node.serverLog().contains("Patroni diagnostics"));
        String log = node.serverLog();
        for (int i = 0; i < 3; i++) {
            ServerDiagnostics result = diagnose(node);
            assertThat(result)
                    .usingRecursiveComparison()
                    .ignoringFields("disks", "archiveLag")
                    .isEqualTo(ServerDiagnostics.NONE);
            assertThat(result.archiveLag().orElseThrow().waitingFiles()).isZero();
        }
        assertThat(node.serverLog()).isEqualTo(log);
        assertThat(diagnose(node).disks())
                .extracting(Disk::directory)
                .containsExactly(node.data().toRealPath().toString());
    }

    /** systemd's RemoveIPC does this. Open connections keep working. */
    @Test
    void loginsThatFailWithoutSharedMemoryFiles() throws Exception {
        Assumptions.assumeTrue(node.major() >= 15, "older versions need no such file for a login");
        observeAndDiagnose(node);
        eventually().until(() -> node.serverLog().contains("Patroni diagnostics"));
        String files =
                "SELECT string_agg(DISTINCT m[1], ' ') FROM regexp_matches(pg_read_file('/proc/self/maps'), '/dev/shm/PostgreSQL[.0-9]+', 'g') m";
        for (String file : node.sql(files).split(" ")) {
            Files.delete(Path.of(file));
        }

        assertThat(awaitFault().evidence()).contains("could not open shared memory segment");
        node.reopen();
        assertThat(awaitFault().evidence()).contains("could not open shared memory segment");
        node.mustRun(new PostgresAction.Restart(Standbys.LIMIT));
        awaitEmpty(node, found -> found.faults().stream().findFirst());
    }

    @Test
    void aSettingThatNamesAMissingObjectDoesNotPreventAStart() throws Exception {
        Path file = node.data().resolve("postgresql.auto.conf");
        Files.writeString(
                file,
                "default_tablespace = later\ndefault_table_access_method = later\ndefault_text_search_config = later\n");
        node.mustRun(new PostgresAction.Restart(Standbys.LIMIT));
        Files.writeString(file, "work_mem = lots\n", StandardOpenOption.APPEND);

        assertThat(awaitFault().evidence()).contains("line 4: work_mem");
    }

    private Fault awaitFault() {
        return awaitPresent(node, found -> found.faults().stream().findFirst());
    }

    @Test
    void aRejectedLogin() throws Exception {
        Credentials wrong = new Credentials(Map.of("username", "postgres", "password", "hush"));
        Diagnoses.reopenWith(node, "superuser", wrong);
        assertThat(awaitPresent(node, ServerDiagnostics::loginError))
                .isEqualTo("password authentication failed for user \"postgres\"");
        node.mustRun(new PostgresAction.Restart(Standbys.LIMIT));
        assertThat(observeAndDiagnose(node).loginError()).isPresent();

        node.sql("ALTER ROLE postgres PASSWORD 'hush'");
        awaitEmpty(node, ServerDiagnostics::loginError);

        Diagnoses.reopenWith(node, "superuser", new Credentials(Map.of("username", "postgres")));
        assertThat(awaitPresent(node, ServerDiagnostics::loginError)).contains("no password");
    }

    @Test
    void aFailedStartAndACrash() throws Exception {
        node.mustRun(STOP);
        assertThat(observeAndDiagnose(node).startError()).isEmpty();
        try (ServerSocket busy =
                new ServerSocket(node.port, 1, InetAddress.getByName("127.0.0.1"))) {
            assertThat(node.run(START)).isInstanceOf(ActionResult.Failed.class);
            assertThat(awaitPresent(node, ServerDiagnostics::startError))
                    .contains("port " + busy.getLocalPort() + " on 127.0.0.1 is in use");
        }
        node.mustRun(START);
        assertThat(observeAndDiagnose(node).startError()).isEmpty();

        node.postmaster().kill();
        assertThat(awaitPresent(node, ServerDiagnostics::startError))
                .contains("exited unexpectedly");
    }

    @Test
    void aRepeatedStartGivesPostgresqlsErrorAndKeepsTheLog() throws Exception {
        node.mustRun(STOP);
        Path file = node.data().resolve("postgresql.auto.conf");
        Files.writeString(file, "shared_preload_libraries = 'absent'\n");
        node.run(START);
        assertThat(node.run(START).toString()).contains("FATAL: could not access file \"absent\"");

        Files.writeString(file, "logging_collector = on\nhba_file = '/dev/null'\n");
        assertThat(node.run(START).toString())
                .contains("contains no entries; FATAL: could not load");

        Files.writeString(file, "");
        node.mustRun(START);
        node.sql("DO $$ BEGIN FOR i IN 1..1500 LOOP RAISE LOG 'line %', i; END LOOP; END $$");
        eventually().until(() -> node.serverLog().contains("line 1500"));
        assertThat(node.data()).isDirectoryNotContaining("glob:**matriarch_start*");
    }

    @Test
    void anInvalidValueIsAFaultButAPendingRestartIsNot() throws Exception {
        Files.writeString(
                node.data().resolve("postgresql.auto.conf"),
                "max_files_per_process = 99\nwork_mem = 8gb\n");
        assertThat(awaitPresent(node, found -> found.faults().stream().findFirst()).evidence())
                .endsWith("line 2: work_mem: invalid value");
    }

    @Test
    void overriddenArchivingIsAFaultUntilTheResetIsInEffect() throws Exception {
        node.sql("ALTER SYSTEM SET archive_command = 'true'");
        node.sql("ALTER SYSTEM SET archive_mode = 'yes'");
        assertThat(overriddenArchiving()).isEmpty();

        set("archive_command", "/bin/true hush");
        assertThat(awaitFault())
                .isEqualTo(
                        new Fault(
                                Fault.Kind.OVERRIDDEN_ARCHIVING,
                                "archive_command in postgresql.auto.conf differs from the configuration",
                                Optional.of("ALTER SYSTEM RESET archive_command")));
        node.sql("ALTER SYSTEM RESET archive_command");
        assertThat(overriddenArchiving()).contains("archive_command was reset, but needs a reload");
        node.sql("SELECT pg_reload_conf()");
        awaitEmpty(node, found -> found.faults().stream().findFirst());

        node.sql("ALTER SYSTEM SET archive_mode = off");
        node.mustRun(STOP);
        node.mustRun(START);
        node.sql("ALTER SYSTEM RESET archive_mode");
        set("work_mem", "5MB");
        assertThat(overriddenArchiving()).contains("archive_mode was reset, but needs a restart");
        node.mustRun(STOP);
        node.mustRun(START);
        assertThat(overriddenArchiving()).isEmpty();
    }

    @Test
    void anArchiveLibraryOverridesTheConfiguredCommand() throws Exception {
        Files.writeString(
                node.data().resolve("postgresql.auto.conf"), "archive_library = 'other'\n");
        assertThat(overriddenArchiving().orElseThrow()).startsWith("archive_library in");
    }

    private Optional<String> overriddenArchiving() throws Exception {
        try (Connection connection = node.connect()) {
            return FaultQuery.OVERRIDDEN_ARCHIVING
                    .run(connection, new String[0])
                    .map(Fault::evidence);
        }
    }

    @Test
    void everyFaultQueryRunsAndFindsNothingOnAHealthyServer() throws Exception {
        try (Connection connection = node.connect()) {
            for (FaultQuery query : FaultQuery.values()) {
                assertThat(query.run(connection, new String[] {"postgres"})).isEmpty();
            }
        }
    }

    @Test
    void aFailingArchiveCommand() throws Exception {
        set("archive_command", "echo no space >&2; false");
        String segment = switchWal();
        switchWal();
        eventually()
                .untilAsserted(
                        () ->
                                assertThat(observeAndDiagnose(node).archiver())
                                        .contains(
                                                new ArchiverFailure(
                                                        segment,
                                                        "no space; LOG: archive command failed with exit code 1",
                                                        2)));

        set("archive_command", "");
        awaitEmpty(node, ServerDiagnostics::archiver);
        set("archive_command", "false");
        awaitPresent(node, ServerDiagnostics::archiver);
        set("archive_command", "true");
        switchWal();
        awaitEmpty(node, ServerDiagnostics::archiver);
    }

    /** As under systemd, where the server's output goes to a socket. */
    @Test
    void theOutputOfArchiveCommandIsShownWithoutALogFile() throws Exception {
        Path repaired = node.home.resolve("repaired");
        String command = "test -f %s || { echo no space >&2; false; }".formatted(repaired);
        node.mustRun(STOP);
        Path log = node.home.resolve("server.log");
        Files.delete(log);
        Files.createSymbolicLink(log, Path.of("/dev/null"));
        node.parameters.put("archive_command", command);
        node.reopen();
        node.mustRun(START);
        Cluster cluster = new Cluster(node);
        Callable<Optional<ArchiverFailure>> cycle =
                () -> {
                    cluster.apply(node, Map.of());
                    switchWal();
                    return observeAndDiagnose(node).archiver();
                };

        eventually()
                .pollInterval(Duration.ofSeconds(1))
                .until(cycle, it -> it.filter(f -> f.error().equals("no space")).isPresent());

        Files.createFile(repaired);
        eventually()
                .pollInterval(Duration.ofSeconds(1))
                .until(
                        () ->
                                cycle.call().isEmpty()
                                        && node.sql("SHOW archive_command").equals(command));
        assertThat(node.data()).isDirectoryNotContaining("glob:**/pgsql_tmp.matriarch_archiver*");
    }

    @Test
    void anArchiveCommandThatDoesNotExist() throws Exception {
        set("archive_command", "no-such-program");
        String segment = switchWal();
        ArchiverFailure failure = awaitPresent(node, ServerDiagnostics::archiver);
        assertThat(failure.file()).isEqualTo(segment);
        assertThat(failure.error()).contains("archive_command is not found");
    }

    @Test
    void aWaitCountsFromTheCommitAndNotFromTheStartOfTheSession() throws Exception {
        node.sql("ALTER SYSTEM SET synchronous_standby_names = 'absent'");
        node.mustRun(new PostgresAction.Restart(Standbys.LIMIT));
        try (Connection session = node.connect();
                Statement statement = session.createStatement()) {
            // One statement with two commits.
            Thread commits =
                    new Thread(
                            new FutureTask<>(
                                    () ->
                                            statement.execute(
                                                    "DO $$ BEGIN INSERT INTO t VALUES (1); COMMIT;"
                                                            + " INSERT INTO t VALUES (2); END $$")));
            commits.start();
            assertThat(awaitPresent(node, ServerDiagnostics::waitingCommits))
                    .isEqualTo(new WaitingCommits(1, Duration.ZERO));
            eventually().until(() -> longestWait().toMillis() > 1000);

            String pid = Integer.toString(session.unwrap(PGConnection.class).getBackendPID());
            node.sql("SELECT pg_cancel_backend(" + pid + ")");
            eventually()
                    .until(
                            () ->
                                    node.sql(
                                                    "SELECT count(*) FROM t, pg_stat_activity WHERE wait_event = 'SyncRep'")
                                            .equals("1"));
            assertThat(longestWait()).isZero();
            node.sql("SELECT pg_cancel_backend(" + pid + ")");
            awaitEmpty(node, ServerDiagnostics::waitingCommits);
        }
    }

    private Duration longestWait() {
        return observeAndDiagnose(node).waitingCommits().orElseThrow().longest();
    }

    @Test
    void aShutdownWaitsForTheScriptAConsumerAndTheArchiver() throws Exception {
        Path script = Files.createFile(base.resolve("script"));
        Path archive = Files.createFile(base.resolve("archive"));
        String loop = "while test -f %s; do sleep 0.1; done";
        set("archive_command", loop.formatted(archive));
        switchWal();
        Diagnoses.reopenWith(
                node, "beforeStop", Optional.of("sh -c '" + loop.formatted(script) + "'"));
        try (Connection consumer = logicalConsumer()) {
            CompletableFuture<ActionResult> stop = node.begin(STOP);
            assertThat(awaitBlocker(ShutdownBlocker.Kind.SCRIPT))
                    .isEqualTo("the before_stop script \"sh\"");
            Files.delete(script);
            assertThat(awaitBlocker(ShutdownBlocker.Kind.REPLICATION_CLIENT))
                    .contains("\"etl\"", "slot \"orders\"");
            consumer.abort(Runnable::run);
            assertThat(awaitBlocker(ShutdownBlocker.Kind.ARCHIVER)).contains("archiving 0000");
            Files.delete(archive);
            assertThat(stop).succeedsWithin(Standbys.LIMIT);
        }
        awaitEmpty(node, ServerDiagnostics::shutdownBlocker);
    }

    @Test
    void aShutdownByTheOperatorWaitsForASession() throws Exception {
        try (Connection session = node.connect()) {
            int backend = session.unwrap(PGConnection.class).getBackendPID();
            node.postgres.close();
            // SIGTERM is a smart shutdown.
            ProcessHandle.of(node.postmaster().pid()).orElseThrow().destroy();
            node.open();
            assertThat(awaitBlocker(ShutdownBlocker.Kind.BACKEND)).contains("process " + backend);
        }
    }

    private String awaitBlocker(ShutdownBlocker.Kind kind) {
        return eventually()
                .until(
                        () -> diagnose(node).shutdownBlocker().filter(b -> b.kind() == kind),
                        Optional::isPresent)
                .orElseThrow()
                .detail();
    }

    @Test
    void aRequiredWatchdogIsMissing() {
        node.watchdog = new WatchdogConfig(WatchdogConfig.Mode.REQUIRED, base + "/none", 5, false);
        new Cluster(node).apply(node, Map.of());
        long now = System.nanoTime();
        node.ports()
                .fencing()
                .arm(
                        now + Duration.ofSeconds(110).toNanos(),
                        now + Duration.ofSeconds(120).toNanos());
        assertThat(awaitPresent(node, ServerDiagnostics::unprotected))
                .contains("requires watchdog");

        new Cluster(node).apply(node, Map.of("pause", true));
        assertThat(diagnose(node).unprotected()).isEmpty();
    }

    @Test
    void aHungServerAndAHungDiskDelayNoResultAndUseNoMoreThreads() throws Exception {
        List<Disk> disks = observeAndDiagnose(node).disks();
        // Reading a pipe that has no writer blocks, like reading from a hung disk.
        Path file = node.data().resolve("postmaster.pid");
        Files.delete(file);
        assertThat(new ProcessBuilder("mkfifo", "-m", "666", file.toString()).start().waitFor())
                .isZero();
        try {
            for (int i = 0; i < 30; i++) {
                assertThat(diagnose(node).disks()).hasSameSizeAs(disks);
            }
            assertThat(Thread.getAllStackTraces().values())
                    .filteredOn(
                            stack ->
                                    List.of(stack).stream()
                                            .anyMatch(
                                                    frame ->
                                                            frame.getClassName()
                                                                    .endsWith(".PostmasterFile")))
                    .hasSizeBetween(2, 5);
        } finally {
            RandomAccessFile writer = new RandomAccessFile(file.toFile(), "rw");
            Files.delete(file);
            writer.close();
        }
    }

    private void set(String parameter, String value) throws Exception {
        node.sql("ALTER SYSTEM SET " + parameter + " = '" + value + "'");
        node.sql("SELECT pg_reload_conf()");
        eventually().until(() -> node.sql("SHOW " + parameter).equals(value));
    }

    private String switchWal() throws Exception {
        node.sql("INSERT INTO t VALUES (1)");
        return node.sql("SELECT pg_walfile_name(pg_switch_wal())");
    }

    /** It reads nothing and confirms nothing. */
    private Connection logicalConsumer() throws Exception {
        node.sql("CREATE PUBLICATION everything FOR ALL TABLES");
        node.sql("SELECT pg_create_logical_replication_slot('orders', 'pgoutput')");
        Properties properties = new Properties();
        properties.put("user", "postgres");
        properties.put("password", node.config().superuser().password().orElseThrow());
        properties.put("replication", "database");
        properties.put("assumeMinServerVersion", "12");
        properties.put("preferQueryMode", "simple");
        properties.put("ApplicationName", "etl");
        Connection connection =
                DriverManager.getConnection(
                        "jdbc:postgresql://127.0.0.1:" + node.port + "/postgres", properties);
        connection
                .unwrap(PGConnection.class)
                .getCopyAPI()
                .copyDual(
                        "START_REPLICATION SLOT orders LOGICAL 0/0 (proto_version '1',"
                                + " publication_names 'everything')");
        node.sql("INSERT INTO t VALUES (1)");
        return connection;
    }
}
