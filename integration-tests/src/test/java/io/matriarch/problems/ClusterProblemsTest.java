package io.matriarch.problems;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.Signals;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("real")
@Tag("long")
class ClusterProblemsTest {
    @RegisterExtension
    static final TestCluster SHARED = TestCluster.shared(ClusterProblemsTest::start);

    private final TestCluster cluster = SHARED;
    private final Operator operator = new Operator(cluster);
    private Node primary;
    private Node replica;

    private static void start() throws Exception {
        SHARED.start(LabPlan.three().withMembers(2).timed(20, 2, 8));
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

    private void pause() throws Exception {
        assertThat(cluster.lab().tool("", "pause", "--wait").code()).isZero();
    }

    @Test
    void strictModeWithoutAStandbyBlocksCommitsUntilTheCommandIsRun() throws Exception {
        operator.configure(
                primary, "{\"synchronous_mode\": true, \"synchronous_mode_strict\": true}");
        cluster.awaitSynchronous(primary, List.of(replica));
        replica.stop();
        FutureTask<String> commit =
                new FutureTask<>(
                        () -> primary.value("insert into commits values ('waits') returning 1"));
        new Thread(commit, "commit").start();

        String explanation =
                operator.awaitOnly(
                        primary, "commits_waiting", "member_down", "no_failover_candidate");
        assertThat(commit).isNotDone();
        operator.runFirstCommand(explanation);
        assertThat(commit).succeedsWithin(Duration.ofMinutes(1));

        replica.start();
        operator.configure(primary, "{\"synchronous_mode\": false}");
    }

    @Test
    void aPrimaryThatStoppedInMaintenanceModeIsStartedByTheCommand() throws Exception {
        pause();
        assertThat(operator.awaitOnly(replica, "maintenance_mode"))
                .contains("Command:  matriarchctl resume demo");
        Signals.kill(primary.postmaster());

        operator.runFirstCommand(
                operator.awaitOnly(replica, "no_primary", "postgres_down", "maintenance_mode"));
    }

    @Test
    void aPrimaryThatOutlivesItsDaemonInMaintenanceModeIsNotReportedAsLost() throws Exception {
        pause();
        primary.stop();

        assertThat(operator.awaitOnly(replica, "member_down", "maintenance_mode"))
                .contains("its PostgreSQL still accepts writes", "do not resume")
                .doesNotContain("Command:");
        primary.start();
        operator.runFirstCommand(operator.awaitOnly(replica, "maintenance_mode"));
    }

    @Test
    void aLeaderLostInMaintenanceModeIsReplacedByTheCommand() throws Exception {
        pause();
        operator.loseNode(primary);

        String explanation =
                operator.awaitOnly(replica, "no_primary", "member_down", "maintenance_mode");
        assertThat(explanation).doesNotContain("will take over", "about to take over");
        operator.runFirstCommand(explanation);
        cluster.awaitPrimary(List.of(replica));
        operator.runFirstCommand(
                operator.awaitOnly(
                        replica, "member_down", "no_failover_candidate", "maintenance_mode"));
        primary.start();
    }
}
