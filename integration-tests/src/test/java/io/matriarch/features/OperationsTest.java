package io.matriarch.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.election.Node;
import io.matriarch.election.Plans;
import io.matriarch.election.TestCluster;
import io.matriarch.election.Workload;
import io.matriarch.endtoend.RollingRestarts;
import io.matriarch.health.Hang;
import io.matriarch.health.HealthCluster;
import io.matriarch.health.Takeover;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.Signals;
import io.matriarch.lab.ToolRun;
import io.matriarch.problems.Operator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Several features on one cluster of two members. Each test also runs alone. */
@Tag("real")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OperationsTest {
    @RegisterExtension static final HealthCluster SHARED = new HealthCluster(OperationsTest::start);

    private final TestCluster cluster = SHARED.members();
    private Node primary;
    private Node replica;

    private static void start() throws Exception {
        SHARED.members()
                .start(
                        Plans.replace(
                                LabPlan.three().withMembers(2).timed(20, 2, 8),
                                "max_connections:",
                                "wal_level: logical\n        max_connections:"));
    }

    @BeforeEach
    void reset() throws Exception {
        primary = SHARED.reset();
        replica = cluster.others(primary).get(0);
        SHARED.configure(primary, "{\"primary_health\": null}");
    }

    @Test
    @Order(1)
    void rollingRestartAppliesAParameter() throws Exception {
        RollingRestarts restarts = new RollingRestarts(cluster);
        try (Workload workload = Workload.start(cluster)) {
            workload.awaitCommits(primary);

            restarts.assertRolls(1, () -> restarts.change("--pg", "max_connections=70"));

            restarts.assertOnAll("max_connections", "70");
            workload.awaitCommits(replica);
            workload.assertNoLoss(replica);
        }
    }

    /** This comes before the hangs, after which the old primary needs a rewind, too. */
    @Test
    @Order(2)
    void divergedPrimaryIsRewound() throws Exception {
        primary.execute("create table unchanged as select 1; checkpoint");
        Path table =
                primary.dataDirectory()
                        .resolve(primary.value("select pg_relation_filepath('unchanged')"));
        // A rewind keeps this file, and a base backup would replace it.
        Path original = Files.createLink(cluster.lab().directory().resolve("unchanged"), table);
        primary.commitRows("replicated");
        cluster.awaitReplication(primary, cluster.others(primary));
        primary.freezeWalSender(replica);
        primary.commitRows("diverged");
        primary.kill();
        cluster.awaitPrimary(cluster.others(primary)).commitRows("new");

        primary.start();

        cluster.await(
                "the new commits on the old primary",
                () -> primary.rows("new") == TestCluster.ROWS);
        assertThat(cluster.awaitHealthy()).isSameAs(replica);
        assertThat(primary.rows("replicated")).isEqualTo(TestCluster.ROWS);
        assertThat(primary.rows("diverged")).isZero();
        assertThat(Files.isSameFile(table, original)).as("the old data directory is kept").isTrue();
        cluster.await(
                "the report of the discarded commits, with their table",
                () ->
                        cluster.lab()
                                .tool("", "explain")
                                .output()
                                .matches(
                                        "(?s).*had 100 committed transactions.*tables:\\s+postgres.public.commits\n.*"));
    }

    @Test
    @Order(3)
    void hungPrimaryIsReplaced() throws Throwable {
        SHARED.configure(primary, "{\"primary_health\": {\"timeout\": 5}}");

        Takeover takeover =
                Takeover.run(
                        SHARED, primary, Hang.ALL_PROCESSES_STOPPED, cluster.nodes(), () -> {});

        assertThat(takeover.newPrimary()).isSameAs(replica);
    }

    @Test
    @Order(4)
    void explainNamesTheCauseAndAWorkingRemedy() throws Exception {
        SHARED.configure(primary, "{\"primary_health\": {\"mode\": \"observe\", \"timeout\": 5}}");
        Operator operator = new Operator(cluster);
        reviewDiscardedCommits();
        operator.awaitNoProblems();

        Signals.freeze(primary.postmaster());

        String explanation = operator.awaitOnly(replica, "primary_cannot_commit");
        assertThat(explanation).contains("new connections get no response");
        ToolRun check = operator.check();
        assertThat(check.code()).as(check.output()).isEqualTo(2);
        operator.runFirstCommand(explanation);
        cluster.awaitPrimary(cluster.others(primary));
        operator.awaitNoProblems();
    }

    @Test
    @Order(5)
    void maintenanceModeLeavesPostgresqlAlone() throws Exception {
        cluster.setPaused(true, cluster.nodes());
        try {
            replica.killPostmaster();
            cluster.await(
                    "the HA loop to notice",
                    () -> !replica.logLines("PAUSE: postgres is not running").isEmpty());
            cluster.await("the health check to fail", () -> replica.status("/health") == 503);
            assertThatThrownBy(replica::connect).isInstanceOf(SQLException.class);
        } finally {
            cluster.setPaused(false, cluster.nodes());
        }
        cluster.await("the replica to be started", () -> replica.status("/replica") == 200);
    }

    /** In maintenance mode, the replica does not restart to load the slot. */
    @Test
    @Order(6)
    void switchoverToAMemberWithoutALogicalSlotIsRefused() throws Exception {
        String slot = "{\"orders\": {\"database\": \"postgres\", \"plugin\": \"pgoutput\"}}";
        cluster.setPaused(true, cluster.nodes());
        try {
            SHARED.configure(primary, "{\"slots\": " + slot + "}");
            cluster.await(
                    "the refusal",
                    () ->
                            cluster.lab()
                                    .tool(
                                            "",
                                            "switchover",
                                            "--candidate",
                                            replica.name(),
                                            "--dry-run")
                                    .output()
                                    .contains("has no usable copy of logical slot \"orders\""));
        } finally {
            SHARED.configure(primary, "{\"slots\": null}");
            cluster.setPaused(false, cluster.nodes());
        }
    }

    @Test
    @Order(7)
    void primaryWithoutItsDaemonIsFenced() throws Exception {
        try (Workload workload = Workload.start(cluster)) {
            workload.awaitCommits(primary);

            primary.killDaemon();

            workload.awaitCommits(replica);
            workload.assertNoSplitBrain();
            assertThat(primary.isPrimary()).as("the old primary accepts writes").isFalse();
        } finally {
            primary.start();
        }
    }

    /** The earlier tests lose commits on purpose, which is a problem until it is reviewed. */
    private void reviewDiscardedCommits() throws Exception {
        for (Node node : cluster.nodes()) {
            Path directory = cluster.lab().directory().resolve(node.name() + ".discarded");
            if (Files.isDirectory(directory)) {
                try (Stream<Path> records = Files.list(directory)) {
                    for (Path record : records.filter(Files::isDirectory).toList()) {
                        Files.writeString(record.resolve("reviewed"), "");
                    }
                }
            }
        }
    }
}
