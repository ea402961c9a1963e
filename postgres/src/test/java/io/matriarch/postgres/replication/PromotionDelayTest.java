package io.matriarch.postgres.replication;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import io.matriarch.postgres.LogLines;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.sql.Sql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** What can hold up the end of recovery, on a standby that would wait for its readers for ever. */
@Tag("real")
@Tag("long")
class PromotionDelayTest {
    private static final Duration LIMIT = Duration.ofSeconds(5);
    private static final String SNAPSHOT = "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1";
    private static final String LOCK = "BEGIN; LOCK t IN ACCESS SHARE MODE";

    @TempDir Path base;
    private final List<Connection> sessions = new CopyOnWriteArrayList<>();
    private final ExecutorService clients = Executors.newCachedThreadPool();
    private Node primary;
    private Node standby;
    private String name;

    @BeforeEach
    void startBoth(TestInfo test) throws Exception {
        name = test.getTestMethod().orElseThrow().getName();
        primary = new Node(base, "a");
        standby = new Node(base, "b");
        for (Node node : List.of(primary, standby)) {
            node.parameters.putAll(
                    Map.of(
                            "autovacuum",
                            "off",
                            "max_connections",
                            "40",
                            "wal_level",
                            "logical",
                            "max_prepared_transactions",
                            "2",
                            "allow_in_place_tablespaces",
                            "on"));
        }
        primary.reopen();
        primary.bootstrap();
        primary.sql("CREATE TABLE t AS SELECT generate_series(1, 100) i");
        primary.sql("ALTER SYSTEM SET max_standby_streaming_delay = -1");
        primary.sql("ALTER SYSTEM SET max_standby_archive_delay = -1");
        Standbys.cloneFrom(primary, standby);
        replay();
    }

    @AfterEach
    void stopAll() throws SQLException {
        clients.shutdownNow();
        for (Connection session : sessions) {
            session.abort(Runnable::run);
        }
        standby.close();
        primary.close();
    }

    @Test
    void manySnapshotsInARow() throws Exception {
        for (int i = 1; i <= 20; i++) {
            replay("CREATE TABLE t" + i + " AS SELECT 1", "DELETE FROM t" + i);
            open(SNAPSHOT);
        }
        for (int i = 1; i <= 20; i++) {
            send("VACUUM t" + i);
        }
        promoteInTime();
    }

    /** PostgreSQL needs 5 ms for each reader and lock, so 2 s here. Polling alone needs 7 s. */
    @Test
    void readersThatReconnectAndBlockAgain() throws Exception {
        open(LOCK);
        send("DO $$BEGIN FOR i IN 1..50 LOOP TRUNCATE t; COMMIT; END LOOP; END$$");
        for (int i = 0; i < 8; i++) {
            readAgainAndAgain();
        }
        awaitActivity("count(*) >= 8", "wait_event_type = 'Lock'");
        promoteInTime();
    }

    /** PostgreSQL waits for the end of the transaction, although its snapshot is gone. */
    @Test
    void aTransactionWhoseQueryHasEnded() throws Exception {
        Connection gate = open("SELECT pg_advisory_lock(1)");
        Connection harmless = open("BEGIN");
        Connection reader = open("BEGIN");
        var query = clients.submit(() -> execute(reader, "SELECT pg_advisory_lock(1)"));
        awaitActivity("count(*) = 1", "wait_event = 'advisory'");
        send("DELETE FROM t", "VACUUM t");
        awaitActivity("count(*) = 1", "wait_event = 'RecoveryConflictSnapshot'");
        gate.close();
        query.get(1, TimeUnit.MINUTES);
        execute(reader, "SET work_mem = 64"); // Closes the portal, which has kept the snapshot.
        promoteInTime();
        execute(harmless, "SELECT 1");
    }

    @Test
    void aPinnedPageAmongManyReadersOfItsTable() throws Exception {
        replay("DELETE FROM t WHERE i > 50");
        for (int i = 0; i < 25; i++) {
            open(SNAPSHOT + " FROM t");
        }
        open("BEGIN; DECLARE c CURSOR FOR SELECT * FROM t; FETCH c");
        send("VACUUM (TRUNCATE off) t");
        promoteInTime();
    }

    @Test
    void temporaryFilesInADroppedTablespace() throws Exception {
        replay("CREATE TABLESPACE scratch LOCATION ''");
        open(
                "SET temp_tablespaces = scratch; SET work_mem = 64; BEGIN; DECLARE c CURSOR FOR SELECT count(*) FROM generate_series(1, 9000); FETCH c");
        Connection idle = open("SELECT 1");
        send("DROP TABLESPACE scratch");
        promoteInTime();
        execute(idle, "SELECT 1");
    }

    @Test
    void parallelWorkers() throws Exception {
        replay("CREATE TABLE big WITH (parallel_workers = 2) AS SELECT generate_series(1, 90000)");
        Connection reader = open("SET parallel_setup_cost = 0; SET parallel_tuple_cost = 0");
        clients.submit(() -> execute(reader, "SELECT FROM big WHERE pg_sleep(600) IS NULL"));
        awaitActivity("count(*) > 0", "backend_type = 'parallel worker'");
        send("DELETE FROM t", "VACUUM t", "TRUNCATE big");
        promoteInTime();
    }

    @Test
    void clientsThatDoNotReadAndADroppedDatabase() throws Exception {
        replay("CREATE DATABASE dropped", "CREATE TABLE u ()");
        sessions.add(standby.connect("dropped"));
        open(LOCK);
        open("BEGIN; TABLE u");
        for (Connection session : sessions) {
            session.unwrap(PGConnection.class)
                    .getCopyAPI()
                    .copyOut(
                            "COPY (SELECT repeat('x', 9000), generate_series(1, 9000000)) TO STDOUT");
        }
        awaitActivity("count(*) = 3", "wait_event = 'ClientWrite'");
        send("TRUNCATE t", "TRUNCATE u", "DROP DATABASE dropped");
        promoteInTime();
    }

    @Test
    void allConnectionSlotsAreUsed() throws Exception {
        open(LOCK);
        send("TRUNCATE t");
        try {
            while (true) {
                open("SELECT 1");
            }
        } catch (SQLException e) {
            assertThat(Sql.tooManyConnections(e)).isTrue();
        }
        promoteInTime();
    }

    /** Replay waits for a lock on a catalog, and every login waits behind it. */
    @Test
    void aReaderOfACatalogThatLoginsNeed() throws Exception {
        Connection idle = open("SELECT 1");
        Connection reader = open("BEGIN; TABLE pg_authid");
        primary.sql("VACUUM FULL pg_authid");
        eventually()
                .until(
                        () ->
                                !Sql.column(reader, "SELECT 1 FROM pg_locks WHERE NOT granted")
                                        .isEmpty());
        promoteInTime();
        execute(idle, "SELECT 1");
    }

    @Test
    void delayedAndPausedReplayWithAPreparedTransaction() throws Exception {
        Standbys.delayReplay(standby);
        restartStandby();
        open(LOCK);
        send("INSERT INTO t VALUES (0)", "BEGIN; TRUNCATE t; PREPARE TRANSACTION 'p'");
        standby.sql("SELECT pg_wal_replay_pause()");
        promoteInTime();
        standby.sql("COMMIT PREPARED 'p'");
    }

    @Test
    void aHangingArchiveCleanupCommand() throws Exception {
        Path gate = hangIn("archive_cleanup_command");
        replay("CHECKPOINT");
        clients.submit(() -> standby.sql("CHECKPOINT"));
        eventually().until(() -> Files.exists(standby.home.resolve("entered")));
        promoteInTime();
        Files.delete(gate);
    }

    @ParameterizedTest
    @ValueSource(strings = {"restore_command", "recovery_end_command"})
    void aHangingCommandIsReported(String parameter) throws Exception {
        Path gate = hangIn(parameter);
        try (LogLines log = new LogLines(ReplayBlockers.class)) {
            CompletableFuture<ActionResult> result = standby.begin(new PostgresAction.Promote(0));
            eventually()
                    .atMost(20, TimeUnit.SECONDS)
                    .until(() -> log.lines().toString().contains(parameter));
            Files.delete(gate);
            assertThat(result.get(1, TimeUnit.MINUTES).succeeded()).isTrue();
        }
    }

    @Test
    void aBackendThatDoesNotExitFailsOnlyTheFirstAttempt() throws Exception {
        int pid = open(LOCK).unwrap(PGConnection.class).getBackendPID();
        send("TRUNCATE t", "INSERT INTO t VALUES (7)");
        PromotionTest.signal("STOP", ServerProcess.of(pid).orElseThrow());
        ActionResult first = standby.begin(new PostgresAction.Promote(0)).get(25, TimeUnit.SECONDS);
        assertThat(first.describe()).contains("process " + pid, "did not exit");
        Standbys.start(standby, Optional.empty());
        promoteInTime();
        assertThat(standby.sql("TABLE t")).isEqualTo("7");
    }

    /** A blocked standby does not connect to the source of the WAL that it lacks. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void catchingUpBeforeAPromotion(boolean standbyCluster) throws Exception {
        open(LOCK);
        Connection idle = open("SELECT 1");
        send("TRUNCATE t");
        awaitActivity("count(*) = 1", "wait_event_type = 'Lock'");
        primary.mustRun(new PostgresAction.Restart(Standbys.LIMIT));
        primary.sql("INSERT INTO t VALUES (7)");
        Standbys.stop(primary, StopMode.FAST);
        Standbys.start(primary, Optional.empty());
        assertThat(Standbys.wal(standby).end()).isLessThan(Standbys.wal(primary).end());
        PostgresAction fetch =
                standbyCluster
                        ? new PostgresAction.CatchUp(Upstream.otherSite(primary.url()))
                        : new PostgresAction.FetchWal(
                                primary.member(Role.REPLICA), Standbys.wal(primary));
        long start = System.nanoTime();
        eventually().atMost(15, TimeUnit.SECONDS).until(() -> standby.run(fetch).succeeded());
        promoteInTime(start);
        assertThat(standby.sql("TABLE t")).isEqualTo("7");
        execute(idle, "SELECT 1");
    }

    private void promoteInTime() throws Exception {
        promoteInTime(System.nanoTime());
    }

    private void promoteInTime(long start) throws Exception {
        ActionResult result =
                standby.begin(new PostgresAction.Promote(0)).get(12, TimeUnit.SECONDS);
        Duration took = Duration.ofNanos(System.nanoTime() - start);
        System.out.printf("%s: promoted after %d ms%n", name, took.toMillis());
        assertThat(result).isEqualTo(new ActionResult.Succeeded());
        assertThat(took).isLessThan(LIMIT);
    }

    /** The command hangs until the returned file is deleted. */
    private Path hangIn(String parameter) throws Exception {
        standby.recoveryConf =
                Map.of(
                        parameter,
                        "case $0%2$s in *.history) exit 1;; esac; cd %1$s; while test -e gate; do touch entered; sleep 0.1; done; exit 1"
                                .formatted(
                                        standby.home,
                                        parameter.equals("restore_command") ? "%f" : ""));
        restartStandby();
        return Files.createFile(standby.home.resolve("gate"));
    }

    private void restartStandby() {
        Standbys.stop(standby, StopMode.FAST);
        standby.reopen();
        Standbys.start(standby, Optional.of(primary));
        eventually().until(() -> Standbys.status(standby).streaming());
    }

    private void readAgainAndAgain() {
        clients.submit(
                () -> {
                    try (Connection session = standby.connect()) {
                        return execute(session, LOCK + "; SELECT pg_sleep(600)");
                    } finally {
                        readAgainAndAgain(); // Rejected once the test has ended.
                    }
                });
    }

    private void awaitActivity(String aggregate, String condition) {
        String query = "SELECT " + aggregate + " FROM pg_stat_activity WHERE " + condition;
        eventually().until(() -> standby.sql(query).equals("t"));
    }

    private void send(String... statements) throws SQLException {
        for (String statement : statements) {
            primary.sql(statement);
        }
        primary.sql("SELECT pg_logical_emit_message(true, 'flush', '')");
        Standbys.awaitReceived(primary, standby);
    }

    private void replay(String... statements) throws SQLException {
        send(statements);
        String done = "SELECT pg_last_wal_replay_lsn() >= pg_last_wal_receive_lsn()";
        eventually().until(() -> standby.sql(done).equals("t"));
    }

    private Connection open(String sql) throws SQLException {
        Connection session = standby.connect();
        sessions.add(session);
        execute(session, sql);
        return session;
    }

    private static boolean execute(Connection session, String sql) throws SQLException {
        try (Statement statement = session.createStatement()) {
            return statement.execute(sql);
        }
    }
}
