package io.matriarch.problems;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.endtoend.PoolerHosts;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.MemberFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Writes fail or a warning stays, although replication is healthy. */
@Tag("real")
@Tag("long")
class ClientProblemsTest {
    private static final String ADVICE_TO_WAIT = "(?i)(:|->) wait\\b";

    @RegisterExtension final TestCluster cluster = new TestCluster();
    private final Operator operator = new Operator(cluster);

    @Test
    void aReadOnlyPrimaryAndADeadRouteAreCritical() throws Exception {
        Node primary = cluster.start(LabPlan.three().withMembers(2).timed(30, 2, 10));
        String patch =
                "{\"postgresql\": {\"parameters\": {\"default_transaction_read_only\": %s}}}";
        assertThat(primary.request("PATCH", "/config", patch.formatted("\"onn\"")).body())
                .contains("requires a Boolean value")
                .doesNotContain("skipping");
        operator.configure(primary, patch.formatted("\"on\""));
        assertThat(operator.awaitOnly(primary, "primary_read_only"))
                .contains("CRITICAL", "edit-config");
        operator.configure(primary, patch.formatted("null"));
        operator.awaitNoProblems();

        primary.execute("create database \"it's $HOME\"");
        primary.execute("alter database \"it's $HOME\" set default_transaction_read_only = on");
        primary.execute("alter database postgres set default_transaction_read_only = on");
        operator.runFirstCommand(operator.awaitOnly(primary, "primary_read_only"));
        operator.awaitNoProblems();

        PoolerHosts pooler = new PoolerHosts(cluster.lab(), PoolerHosts.Route.HAPROXY);
        primary.execute("create role app login password 'app'");
        pooler.setUp();
        Path file = pooler.file(0, "pgbouncer.ini");
        String valid = Files.readString(file);
        Files.writeString(
                file, valid.replaceAll("port=\\d+", "port=" + LoopbackPorts.free(1).get(0)));
        pooler.console(0, "RELOAD");
        assertThat(operator.awaitOnly(primary, "pooler_failing"))
                .contains("CRITICAL", "does not reach a primary");
        Files.writeString(file, valid);
        pooler.console(0, "RELOAD");
        operator.awaitNoProblems();
    }

    @Test
    void anErrorOfPostgresqlIsTheEvidenceAndNoRemedyIsToWait() throws Exception {
        Node primary = cluster.start(LabPlan.three().withMembers(2).timed(30, 2, 10));
        SoftAssertions softly = new SoftAssertions();
        try (Connection session = primary.connect();
                Statement sql = session.createStatement()) {
            assertThatThrownBy(
                            () ->
                                    sql.execute(
                                            "select count(pg_advisory_lock(i)) from generate_series(1, 10000000) i"))
                    .hasMessageContaining("out of shared memory");
            softly.assertThat(explainOnAllMembers("postgres_down"))
                    .contains("out of shared memory", "max_locks_per_transaction")
                    .doesNotContainPattern(ADVICE_TO_WAIT);
        }
        operator.awaitNoProblems();

        try (Connection session = primary.connect();
                Statement sql = session.createStatement()) {
            reachWraparoundStop(sql);
            operator.configure(primary, "{\"synchronous_mode\": true}");
            softly.assertThat(explainOnAllMembers("commits_not_waiting"))
                    .contains("to avoid wraparound data loss")
                    .doesNotContainPattern(ADVICE_TO_WAIT);
        }
        softly.assertAll();
    }

    /** Edits the age of a temporary table, which autovacuum cannot freeze. */
    private static void reachWraparoundStop(Statement sql) throws SQLException {
        sql.execute("create temporary table old (x int)");
        sql.execute("update pg_class set relfrozenxid = '2148000001' where relname = 'old'");
        sql.execute(
                "update pg_database set datfrozenxid = '2148000000' where datname = 'postgres'");
        sql.execute("vacuum pg_am");
        assertThatThrownBy(() -> sql.execute("select txid_current()"))
                .hasMessageContaining("wraparound");
    }

    private String explainOnAllMembers(String code) throws Exception {
        StringBuilder text = new StringBuilder();
        for (Node node : cluster.nodes()) {
            cluster.await(code, () -> Operator.codes(node).contains(code));
            text.append(cluster.lab().tool("", "explain", MemberFile.SCOPE, node.name()).output());
        }
        System.out.println(text);
        return text.toString().replaceAll("\\s+", " ");
    }

    @Test
    void aReaderDoesNotKeepTheOnlyStandbyFromConnectingInStrictMode() throws Exception {
        Node primary = cluster.start(LabPlan.three().withMembers(2).timed(30, 2, 10));
        Node standby = cluster.others(primary).get(0);
        primary.execute("create table report (i int)");
        standby.execute("alter system set max_standby_streaming_delay = -1");
        standby.execute("select pg_reload_conf()");
        operator.configure(
                primary, "{\"synchronous_mode\": true, \"synchronous_mode_strict\": true}");
        cluster.awaitSynchronous(primary, List.of(standby));
        cluster.awaitReplication(primary, List.of(standby));
        try (Connection reader = standby.connect();
                Statement statement = reader.createStatement();
                Connection idle = standby.connect()) {
            statement.execute("begin; select * from report");
            primary.execute("truncate report");

            assertThat(primary.request("POST", "/restart", "{}").statusCode()).isEqualTo(200);
            primary.execute("insert into report values (1)");

            assertThat(reader.isValid(30)).isFalse();
            assertThat(idle.isValid(30)).isTrue();
        }
    }

    @Test
    void aRemovedMemberIsDismissedByTheCommand() throws Exception {
        Node primary = cluster.start(LabPlan.three().timed(20, 2, 5));
        cluster.node("node3").stop();
        String explanation = operator.awaitOnly(primary, "member_down");
        operator.runFirstCommand(explanation.replace("at once with: ", "\n    Command:  "));
        cluster.await("the exit code 0", () -> operator.check().code() == 0);
        assertThat(primary.request("GET", "/overview", "").body()).doesNotContain("lost_at");
    }
}
