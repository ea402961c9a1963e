package io.matriarch.postgres.lifecycle;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.ProcessFreezer;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.LogLines;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** A planned stop ends cleanly whatever blocks it, and a healthy standby gets all WAL. */
@Tag("real")
@Tag("long")
class ShutdownBlockersTest {
    /** Less than wal_sender_timeout, after which PostgreSQL drops some clients itself. */
    private static final int STOP_SECONDS = 40;

    @TempDir Path base;

    private final LogLines log = new LogLines(ShutdownBlockers.class);
    private final List<Process> clients = new ArrayList<>();
    private Node primary;
    private Node standby;

    @BeforeEach
    void startCluster() throws Exception {
        primary = new Node(base, "a");
        standby = new Node(base, "b");
        for (Node node : List.of(primary, standby)) {
            node.parameters.put("wal_level", "logical");
            node.parameters.put("archive_mode", "on");
            node.parameters.put(
                    "archive_command",
                    "while test -f %1$s/hang; do sleep 0.1; done; cp %%p %1$s/%%f".formatted(base));
            node.useSlots = false;
            node.reopen();
        }
        primary.mustRun(new PostgresAction.Bootstrap());
        Standbys.cloneFrom(primary, standby);
        Standbys.awaitReceived(primary, standby);
    }

    @AfterEach
    void stopCluster() throws Exception {
        for (Process client : clients) {
            client.destroyForcibly().waitFor();
        }
        Files.deleteIfExists(base.resolve("hang"));
        standby.close();
        primary.close();
        log.close();
    }

    @Test
    void aLogicalConsumerThatConfirmsNothing() throws Exception {
        try (LogLines before = new LogLines(ReplicationClients.class);
                Connection consumer = logicalConsumer()) {
            assertThat(consumer.isClosed()).isFalse();
            stopsCleanly();
            assertThat(before.lines()).singleElement().asString().contains("slot \"orders\"");
        }
        assertTerminatedOnly("logical replication client \"etl\"");
    }

    @Test
    void aLogicalConsumerWhileTheDaemonCannotConnect() throws Exception {
        try (Connection consumer = logicalConsumer()) {
            assertThat(consumer.isClosed()).isFalse();
            primary.sql("ALTER ROLE postgres NOLOGIN");
            assertThat(stop()).isInstanceOf(ActionResult.Succeeded.class);
            assertThat(primary.progress).hasSize(1);
        }
        assertTerminatedOnly("walsender postgres");
    }

    @Test
    void frozenClientsWithAFullAndAnEmptySocket() throws Exception {
        ProcessFreezer.freeze(receiveWal("full").pid());
        primary.sql(
                "SELECT count(pg_logical_emit_message(true, 'x', repeat('x', 1000000)))"
                        + " FROM generate_series(1, 24)");
        ProcessFreezer.freeze(receiveWal("empty").pid());
        stopsCleanly();
        assertTerminatedOnly("client \"full\"", "client \"empty\"");
    }

    @Test
    void aSuspendedBackendAndAFrozenBaseBackup() throws Exception {
        Process backup = client("backup", "pg_basebackup", "-X", "none", "-c", "fast");
        eventually()
                .pollInterval(Duration.ofMillis(5))
                .until(() -> Files.exists(base.resolve("backup/base")));
        ProcessFreezer.freeze(backup.pid());
        try (Connection session = primary.connect()) {
            int pid = session.unwrap(PGConnection.class).getBackendPID();
            ProcessFreezer.freeze(pid);
            stopsCleanly();
            assertThat(log.lines()).anyMatch(l -> l.contains("resumed suspended process " + pid));
        }
    }

    @Test
    void aBackendWhoseProgramIgnoresSignals() throws Exception {
        Path started = base.resolve("started");
        CompletableFuture<String> copy =
                CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return primary.sql(
                                        "COPY (SELECT 1) TO PROGRAM 'trap \"\" TERM INT; touch "
                                                + started
                                                + "; sleep 50'");
                            } catch (SQLException e) {
                                return e.getMessage();
                            }
                        },
                        task -> new Thread(task).start());
        eventually().until(() -> Files.exists(started));
        stopsCleanly();
        assertThat(copy.get(STOP_SECONDS, TimeUnit.SECONDS)).isNotEmpty();
        assertTerminatedOnly("COPY");
        assertThat(log.lines()).anyMatch(line -> line.endsWith("blocked the shutdown for 2 s"));
    }

    @Test
    void aHungArchiveCommandLosesNoSegmentInASwitchover() throws Exception {
        Files.createFile(base.resolve("hang"));
        primary.sql("CREATE TABLE t AS SELECT 1");
        String segment = primary.sql("SELECT pg_walfile_name(pg_switch_wal())");
        byte[] content = Files.readAllBytes(primary.data().resolve("pg_wal/" + segment));
        stopsCleanly();
        assertTerminatedOnly("archiver");

        standby.mustRun(new PostgresAction.Promote(0));
        primary.parameters.put("wal_keep_size", "0");
        primary.reopen();
        Standbys.start(primary, Optional.of(standby));
        eventually()
                .until(
                        () -> {
                            standby.sql("CHECKPOINT");
                            primary.sql("CHECKPOINT");
                            return Files.notExists(primary.data().resolve("pg_wal/" + segment));
                        });
        primary.reopen();
        assertThat(base.resolve(segment)).doesNotExist();
        Files.delete(base.resolve("hang"));
        eventually()
                .until(
                        () -> {
                            primary.observe();
                            new Cluster(standby).apply(primary, Map.of());
                            return Files.notExists(primary.home.resolve("data.unarchived"));
                        });
        assertThat(base.resolve(segment)).hasBinaryContent(content);
    }

    @Test
    void aRestartPostponesTheArchiveBacklogAndKillsNoCommand() throws Exception {
        primary.parameters.put("archive_command", "test ! -f " + base + "/hang || sleep 4");
        primary.reopen();
        PostgresAction restart = new PostgresAction.Restart(Duration.ofSeconds(STOP_SECONDS));
        primary.mustRun(restart);
        Files.createFile(base.resolve("hang"));
        String last = "";
        for (int i = 0; i < 12; i++) {
            primary.sql("CREATE TABLE t" + i + " ()");
            last = primary.sql("SELECT pg_walfile_name(pg_switch_wal())");
        }
        primary.mustRun(restart);
        assertThat(primary.data().resolve("pg_wal/archive_status/" + last + ".ready")).exists();
        assertTerminatedOnly();
        assertThat(log.lines()).anyMatch(line -> line.contains("asked the archiver to exit"));
    }

    private ActionResult stop() throws Exception {
        return primary.begin(new PostgresAction.Stop(StopMode.FAST, true, Optional.empty(), "stop"))
                .get(STOP_SECONDS, TimeUnit.SECONDS);
    }

    private void stopsCleanly() throws Exception {
        assertThat(stop()).isInstanceOf(ActionResult.Succeeded.class);
        assertThat(primary.progress).hasSize(1);
        Lsn checkpoint = ((ActionProgress.ShutDownCleanly) primary.progress.get(0)).checkpoint();
        assertThat(standby.sql("SELECT pg_last_wal_receive_lsn() > '" + checkpoint + "'"))
                .isEqualTo("t");
    }

    private void assertTerminatedOnly(String... names) {
        List<String> lines = log.lines().stream().filter(l -> l.contains("terminating")).toList();
        assertThat(lines).hasSize(names.length);
        for (String name : names) {
            assertThat(lines).anyMatch(line -> line.contains(name));
        }
    }

    private Connection logicalConsumer() throws SQLException {
        primary.sql("CREATE PUBLICATION everything FOR ALL TABLES");
        primary.sql("SELECT pg_create_logical_replication_slot('orders', 'pgoutput')");
        Properties properties = new Properties();
        properties.put("user", "postgres");
        properties.put("password", primary.config().superuser().password().orElseThrow());
        properties.put("replication", "database");
        properties.put("assumeMinServerVersion", "12");
        properties.put("preferQueryMode", "simple");
        properties.put("ApplicationName", "etl");
        Connection connection =
                DriverManager.getConnection(
                        "jdbc:postgresql://127.0.0.1:" + primary.port + "/postgres", properties);
        connection
                .unwrap(PGConnection.class)
                .getReplicationAPI()
                .replicationStream()
                .logical()
                .withSlotName("orders")
                .withSlotOption("proto_version", 1)
                .withSlotOption("publication_names", "everything")
                .start();
        primary.sql("CREATE TABLE t AS SELECT 1");
        eventually().until(() -> isStreaming("etl"));
        return connection;
    }

    private Process receiveWal(String name) throws Exception {
        Process process = client(name, "pg_receivewal", "--synchronous");
        eventually().until(() -> isStreaming(name));
        return process;
    }

    private boolean isStreaming(String name) throws SQLException {
        return primary.sql(
                        "SELECT state FROM pg_stat_replication WHERE application_name = '"
                                + name
                                + "'")
                .equals("streaming");
    }

    private Process client(String name, String program, String... options) throws Exception {
        List<String> words = new ArrayList<>();
        words.add(Node.binaries().resolve(program).toString());
        words.addAll(List.of("-D", Files.createDirectory(base.resolve(name)).toString()));
        words.addAll(List.of("-h", "127.0.0.1", "-p", "" + primary.port, "-U", "postgres"));
        words.addAll(List.of(options));
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.redirectOutput(base.resolve(name + ".log").toFile());
        builder.environment().put("PGAPPNAME", name);
        builder.environment()
                .put("PGPASSWORD", primary.config().superuser().password().orElseThrow());
        Process process = builder.start();
        clients.add(process);
        return process;
    }
}
