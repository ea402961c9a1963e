package io.matriarch.problems;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.election.Node;
import io.matriarch.election.Plans;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabPlan;
import io.matriarch.statuspage.Browser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Everyday incidents of a DBA. Each ends with the remedy that {@code explain} gives. */
@Tag("real")
@Tag("long")
class IncidentsTest {
    @RegisterExtension static final TestCluster SHARED = TestCluster.shared(IncidentsTest::start);
    @RegisterExtension final Browser browser = new Browser();

    private final TestCluster cluster = SHARED;
    private final Operator operator = new Operator(cluster);
    private final IncidentReport report = new IncidentReport(cluster, browser);
    private final List<Connection> sessions = new ArrayList<>();
    private Node primary;
    private Node replica;

    private static void start() throws Exception {
        String parameters =
                String.join(
                        "\n        ",
                        "wal_keep_size: 16MB",
                        "wal_level: logical",
                        "autovacuum: 'off'",
                        "max_prepared_transactions: 5",
                        "max_standby_streaming_delay: -1",
                        "max_slot_wal_keep_size: 32MB");
        LabPlan plan =
                Plans.replace(LabPlan.three().timed(30, 2, 10), "encoding: UTF8", "auth: md5");
        Node first = SHARED.start(Plans.replace(plan, "wal_keep_size: 128MB", parameters));
        first.execute(
                "create role shop login password 'shop'; create table orders (id int); grant all on orders to shop");
    }

    @BeforeEach
    void findRoles() {
        primary = operator.awaitNoProblems();
        replica = cluster.others(primary).get(0);
    }

    @AfterEach
    void theRemedyHasEndedTheProblem() throws Exception {
        try {
            operator.awaitNoProblems();
        } finally {
            disconnect();
        }
        for (Node node : cluster.nodes()) {
            assertThat(node.logLines("diagnostic query")).isEmpty();
        }
    }

    private Statement session(Node node, String application) throws Exception {
        String url =
                "jdbc:postgresql://127.0.0.1:%d/postgres?ApplicationName=%s"
                        .formatted(cluster.lab().member(node.name()).postgresPort(), application);
        Connection connection = DriverManager.getConnection(url, "shop", "shop");
        sessions.add(connection);
        return connection.createStatement();
    }

    private void disconnect() throws SQLException {
        for (Connection session : sessions) {
            session.abort(Runnable::run);
        }
    }

    private Future<Boolean> insertInBackground() throws Exception {
        Statement client = session(primary, "checkout");
        FutureTask<Boolean> insert =
                new FutureTask<>(() -> client.execute("insert into orders values (1)"));
        new Thread(insert, "insert").start();
        return insert;
    }

    @Test
    void aConnectionLeak() throws Exception {
        assertThatThrownBy(
                        () -> {
                            while (true) {
                                session(primary, "billing");
                            }
                        })
                .hasMessageContaining("connection slots");
        report.expect(
                "connection-leak",
                replica,
                "connections_exhausted",
                "application \"billing\"",
                "close connections");
        disconnect();
    }

    @Test
    void anOpenTransactionHoldsALock() throws Exception {
        session(primary, "psql").execute("begin; lock orders");
        Future<Boolean> insert = insertInBackground();
        operator.runFirstCommand(
                report.expect(
                        "open-transaction", replica, "sessions_blocked", "application \"psql\""));
        assertThat(insert).succeedsWithin(Duration.ofSeconds(30));
    }

    @Test
    void aPreparedTransactionIsForgotten() throws Exception {
        session(primary, "etl").execute("begin; prepare transaction 'harmless'");
        session(primary, "etl")
                .execute("begin; lock orders in share mode; prepare transaction 'batch-17'");
        Future<Boolean> insert = insertInBackground();
        String fix = "ROLLBACK PREPARED 'batch-17'";
        report.expect("prepared-transaction", replica, "sessions_blocked", "batch-17", fix);
        primary.execute(fix);
        assertThat(insert).succeedsWithin(Duration.ofSeconds(30));
        primary.execute("rollback prepared 'harmless'");
    }

    @Test
    void aReportBlocksReplay() throws Exception {
        session(replica, "reports").execute("begin; select * from orders");
        primary.execute("truncate orders");
        operator.runFirstCommand(
                report.expect(
                        "blocked-replay", primary, "replay_blocked", "application \"reports\""));
    }

    @Test
    void aTypoInPgHba() throws Exception {
        Path file = primary.dataDirectory().resolve("pg_hba.conf");
        String valid = Files.readString(file);
        Files.writeString(file, valid + "host all shop 127.0.0.1/32 scram-sha256\n");
        report.expect(
                "pg-hba",
                replica,
                "postgres_config_invalid",
                "scram-sha256",
                "pg_hba.conf\", line");
        Files.writeString(file, valid);
    }

    @Test
    void aTypoInTheMembersFile() throws Exception {
        operator.editFile(replica, "nosync: false", "nosync: *hush");
        operator.reload(replica);
        assertThat(
                        report.expect(
                                "member-file",
                                primary,
                                "member_config_invalid",
                                replica.name() + ".yml, line"))
                .doesNotContain("hush");
        operator.editFile(replica, "nosync: *hush", "nosync: false");
        operator.reload(replica);
    }

    @Test
    void theCertificateIsMissingAtARestart() throws Exception {
        Path file = replica.dataDirectory().resolve("postgresql.auto.conf");
        String valid = Files.readString(file);
        replica.execute("alter system set ssl = on");
        cluster.lab().tool("", "restart", "demo", replica.name(), "--force");
        report.expect(
                "certificate",
                primary,
                "postgres_down",
                "FATAL: could not load server certificate file");
        Files.writeString(file, valid);
    }

    @Test
    void theReplicationPasswordExpires() throws Exception {
        primary.execute("alter role replicator valid until 'yesterday'");
        primary.execute(
                "select pg_terminate_backend(pid) from pg_stat_replication where application_name = '"
                        + replica.name()
                        + "'");
        operator.awaitOnly(primary, "password_expired", "authentication_failed");
        operator.runFirstCommand(
                report.expect(
                        "expired-password", primary, "password_expired", "role \"replicator\""));
    }

    @Test
    void aLogicalSlotLosesItsWal() throws Exception {
        primary.execute("select pg_create_logical_replication_slot('debezium', 'pgoutput')");
        cluster.awaitSlotCopies(primary, "debezium");
        cluster.await(
                "the invalidation",
                () -> {
                    Operator.switchWal(primary, 1);
                    cluster.awaitReplication(primary, cluster.others(primary));
                    primary.execute("checkpoint");
                    return primary.column("select wal_status from pg_replication_slots")
                            .contains("lost");
                });
        operator.runFirstCommand(
                report.expect(
                        "lost-slot",
                        replica,
                        "slot_invalidated",
                        "slot \"debezium\"",
                        "resynchronize"));
    }

    /** The catalog is edited, because that many real transactions take hours. */
    @Test
    void wraparoundIsNear() throws Exception {
        primary.execute(
                "update pg_database set datfrozenxid = '2400000000' where datname = 'postgres'");
        report.expect(
                "wraparound", replica, "wraparound_near", "database \"postgres\"", "run VACUUM");
        primary.execute("vacuum");
    }
}
