package io.matriarch.postgres.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.LogLines;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.sql.Sql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** The standby's settings let readers block WAL replay for ever. */
@Tag("real")
@Tag("version-dependent")
class ReplayBlockersTest {
    private static final String SNAPSHOT = "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1";

    @TempDir Path base;

    @Test
    void aPromotionEndsOnlyTheReadersThatBlockIt() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            a.bootstrap();
            a.sql("CREATE DATABASE other");
            for (String table : List.of("locked", "vacuumed", "pinned", "unchanged")) {
                a.sql(
                        "CREATE TABLE "
                                + table
                                + " WITH (autovacuum_enabled = off) AS SELECT generate_series(1, 100) i");
            }
            a.sql("VACUUM FULL pinned"); // Its file number now differs from its OID.
            a.sql("DELETE FROM pinned WHERE i > 50");
            b.parameters.put("max_standby_streaming_delay", "-1");
            b.parameters.put("max_standby_archive_delay", "-1");
            Standbys.cloneFrom(a, b);
            try (LogLines log = new LogLines(ReplayBlockers.class);
                    Connection elsewhere = open(b, "other", SNAPSHOT);
                    Connection harmless =
                            open(b, "postgres", "BEGIN; LOCK unchanged IN ACCESS SHARE MODE");
                    Connection snapshot = open(b, "postgres", SNAPSHOT + " FROM unchanged");
                    Connection pin =
                            open(
                                    b,
                                    "postgres",
                                    "BEGIN; DECLARE c CURSOR FOR SELECT * FROM pinned; FETCH c");
                    Connection lock =
                            open(b, "postgres", "BEGIN; LOCK locked IN ACCESS SHARE MODE")) {
                int pinHolder = pin.unwrap(PGConnection.class).getBackendPID();
                int snapshotHolder = snapshot.unwrap(PGConnection.class).getBackendPID();
                a.sql("VACUUM pinned");
                a.sql("TRUNCATE locked");
                a.sql("DELETE FROM vacuumed");
                a.sql("VACUUM vacuumed");
                a.sql("INSERT INTO locked VALUES (1)");
                Standbys.awaitReceived(a, b);

                b.mustRun(new PostgresAction.Promote(0));

                assertThat(b.sql("SELECT count(*) FROM locked")).isEqualTo("1");
                Standbys.eventually().until(() -> !log.lines().isEmpty());
                assertThat(log.lines().get(0))
                        .as("the reader of another table is not suspected of the pin")
                        .contains("process " + pinHolder)
                        .doesNotContain("process " + snapshotHolder);
                assertThat(b.data().resolve("postgresql.auto.conf"))
                        .content()
                        .doesNotContain("max_standby");
                for (Connection ended : List.of(pin, lock, snapshot)) {
                    assertThatThrownBy(() -> Sql.column(ended, "SELECT 1"))
                            .isInstanceOf(SQLException.class);
                }
                for (Connection kept : List.of(elsewhere, harmless)) {
                    assertThat(Sql.column(kept, "SELECT 1")).containsExactly("1");
                }
            }
            theNextDaemonRemovesTheTemporarySettings(b);
        }
    }

    /**
     * Replay must invalidate the slot, and its WAL sender ignores SIGTERM while it reports that.
     */
    @Test
    void aLogicalConsumerThatDoesNotReadFailsOnlyTheFirstAttempt() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            a.parameters.put("wal_level", "logical");
            b.parameters.putAll(Map.of("wal_level", "logical", "wal_sender_timeout", "0"));
            a.reopen();
            a.bootstrap();
            assumeTrue(a.major() >= 16, "this version cannot decode on a standby");
            a.sql("CREATE TABLE t (v text); CREATE PUBLICATION p FOR TABLE t");
            Standbys.cloneFrom(a, b);
            FutureTask<String> slot =
                    new FutureTask<>(
                            () ->
                                    b.sql(
                                            "SELECT pg_create_logical_replication_slot('s', 'pgoutput')"));
            new Thread(slot).start();
            Standbys.eventually()
                    .until(() -> a.sql("SELECT pg_log_standby_snapshot()"), any -> slot.isDone());
            slot.get();
            try (Connection consumer =
                    b.connect(
                            "postgres?replication=database&preferQueryMode=simple&assumeMinServerVersion=12")) {
                consumer.unwrap(PGConnection.class)
                        .getCopyAPI()
                        .copyDual(
                                "START_REPLICATION SLOT s LOGICAL 0/0 (proto_version '1', publication_names 'p')");
                // The rest of a smaller row can fit into the socket, and the error after it.
                a.sql("INSERT INTO t VALUES (repeat('x', 50000000))");
                awaitEvent(b, "WalSenderWriteData");
                a.sql("DROP TABLE t");
                a.sql("VACUUM pg_class");
                a.sql("CREATE TABLE last ()");
                Standbys.awaitReceived(a, b);
                awaitEvent(b, "ReplicationSlotDrop");

                assertThat(b.run(new PostgresAction.Promote(0)).describe())
                        .contains("did not exit");
                Standbys.start(b, Optional.empty());
                b.mustRun(new PostgresAction.Promote(0));

                assertThat(b.sql("SELECT count(*) FROM last")).isEqualTo("0");
            }
        }
    }

    private static void theNextDaemonRemovesTheTemporarySettings(Node node) throws Exception {
        Path file = node.data().resolve("postgresql.auto.conf");
        String before = Files.readString(file);
        Files.writeString(file, before + StandbyDelayOverride.LINES);
        node.reopen();
        assertThat(file).hasContent(before);
    }

    private static void awaitEvent(Node node, String event) {
        String query = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = '" + event + "'";
        Standbys.eventually().until(() -> node.sql(query).equals("1"));
    }

    private static Connection open(Node node, String database, String sql) throws SQLException {
        Connection connection = node.connect(database);
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
        return connection;
    }
}
