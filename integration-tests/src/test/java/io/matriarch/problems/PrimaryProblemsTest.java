package io.matriarch.problems;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.Plans;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.Signals;
import io.matriarch.lab.ToolRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("real")
@Tag("long")
class PrimaryProblemsTest {
    @RegisterExtension
    static final TestCluster SHARED = TestCluster.shared(PrimaryProblemsTest::start);

    private final TestCluster cluster = SHARED;
    private final Operator operator = new Operator(cluster);
    private Node primary;
    private Node replica;

    private static void start() throws Exception {
        LabPlan plan = LabPlan.three().timed(30, 2, 10);
        plan = Plans.withDynamic(plan, "primary_health: {mode: observe, timeout: 10}");
        plan =
                Plans.replace(
                        plan,
                        "max_connections: 50",
                        "max_connections: 50\n        wal_level: logical\n        archive_mode: 'on'\n        archive_command: 'true'");
        SHARED.start(plan);
    }

    @BeforeEach
    void findRoles() {
        primary = operator.awaitNoProblems();
        replica = cluster.others(primary).get(0);
    }

    @AfterEach
    void theRemedyHasEndedTheProblem() {
        operator.awaitNoProblems();
    }

    private void archiveWith(String command) throws Exception {
        operator.configure(
                primary,
                "{\"postgresql\": {\"parameters\": {\"archive_command\": \"" + command + "\"}}}");
        cluster.await("the command", () -> primary.value("show archive_command").equals(command));
    }

    @Test
    void aDeadLeaderIsReportedBeforeItsLeaseExpires() throws Exception {
        operator.loseNode(primary);

        assertThat(operator.awaitFirst(replica, "no_primary"))
                .contains(primary.name() + " still holds the leader lease")
                .containsPattern("takes? over when the lease expires")
                .doesNotContain("failed now", "has been the leader since");
        ToolRun check = operator.check();
        assertThat(check.code()).as(check.output()).isEqualTo(2);
        assertThat(check.output()).startsWith("CRITICAL: ");

        cluster.awaitPrimary(cluster.others(primary));
        operator.awaitOnly(replica, "member_down");
        primary.start();
    }

    @Test
    void aFailingArchiverIsNamed() throws Exception {
        archiveWith("false");
        Operator.switchWal(primary, 1);

        assertThat(operator.awaitOnly(replica, "archiver_failing"))
                .containsPattern("could not archive \"[0-9A-F]{24}")
                .contains("repair archive_command");
        archiveWith("true");
        Operator.switchWal(primary, 1);
    }

    @Test
    void aShutdownThatWaitsForTheArchiverIsNamed() throws Exception {
        Path hang = Files.createFile(cluster.lab().directory().resolve("hang"));
        archiveWith("while test -e " + hang + "; do sleep 0.2; done");
        Operator.switchWal(primary, 1);
        Future<ToolRun> restart = restartPrimary();

        assertThat(operator.awaitFirst(primary, "shutdown_blocked"))
                .contains("waits for the archiver");
        Files.delete(hang);
        assertThat(restart.get().code()).isZero();
    }

    @Test
    void aShutdownThatWaitsForAConsumerIsNamed() throws Exception {
        String address =
                "host=127.0.0.1 user=postgres application_name=backup port=%d password=%s"
                        .formatted(
                                cluster.lab().member(primary.name()).postgresPort(),
                                cluster.lab().password());
        String program = cluster.lab().binaries().postgres().resolve("pg_receivewal").toString();
        String script = "mkdir \"$1\" && exec \"$0\" --no-loop -D \"$1\" -d \"$2\"";
        String directory = cluster.lab().directory().resolve("received").toString();
        Process consumer =
                cluster.lab()
                        .startBeside(
                                List.of("sh", "-c", script, program, directory, address),
                                "consumer.log");
        cluster.await(
                "the consumer",
                () ->
                        primary.column(
                                        "select application_name from pg_stat_replication where state = 'streaming'")
                                .contains("backup"));
        Signals.freeze(consumer.pid());
        try {
            Operator.switchWal(primary, 1);
            Future<ToolRun> restart = restartPrimary();
            // The daemon ends this wait after five seconds, which leaves no time for matriarchctl.
            cluster.await(
                    "the problem",
                    () ->
                            Operator.problems(primary)
                                    .toString()
                                    .matches(
                                            ".*shutdown_blocked.*waits for a replication client.*backup.*"));
            assertThat(restart.get().code()).isZero();
        } finally {
            consumer.destroyForcibly().waitFor();
        }
    }

    private Future<ToolRun> restartPrimary() {
        FutureTask<ToolRun> restart =
                new FutureTask<>(
                        () -> cluster.lab().tool("", "restart", "demo", primary.name(), "--force"));
        new Thread(restart, "restart").start();
        return restart;
    }

    @Test
    void slotsThatRetainWalAreDroppedByTheCommands() throws Exception {
        operator.configure(
                primary,
                "{\"maximum_lag_on_slot\": \"40MB\", \"slots\": {\"permanent\": {\"type\": \"physical\"}}}");
        cluster.await(
                "the slot",
                () ->
                        primary.column("select slot_name from pg_replication_slots")
                                .contains("permanent"));
        Operator.switchWal(primary, 4);
        cluster.await(
                "the slot's lag",
                () -> Operator.problems(primary).toString().contains("slots.permanent=null"));
        operator.runFirstCommand(operator.awaitOnly(primary, "slot_retains_wal"));
        operator.awaitNoProblems();

        primary.value("select pg_create_logical_replication_slot('manual', 'pgoutput')");
        cluster.awaitSlotCopies(primary, "manual");
        Operator.switchWal(primary, 4);
        cluster.await(
                "the slot's lag",
                () -> Operator.problems(primary).toString().contains("pg_drop_replication_slot"));
        operator.runFirstCommand(operator.awaitOnly(primary, "slot_retains_wal"));
        operator.awaitNoProblems();
        operator.configure(primary, "{\"maximum_lag_on_slot\": null}");
    }
}
