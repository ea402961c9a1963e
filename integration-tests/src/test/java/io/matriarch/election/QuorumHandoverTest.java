package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * In quorum mode, a failover needs both standbys. A clean handover needs only one, because a
 * standby with the leader's shutdown checkpoint has every commit.
 */
@Tag("real")
@Tag("long")
class QuorumHandoverTest {
    /** Less than the lease, so a handover that waits for any timeout takes too long. */
    private static final Duration HANDOVER = Duration.ofSeconds(Plans.TTL - 2);

    /** Delays the shutdown of PostgreSQL until the test creates the file "finish-stop". */
    private static final String BEFORE_STOP =
            """
            cd "$(dirname "$0")"
            touch stop-started
            until [ -e finish-stop ]; do sleep 0.1; done
            """;

    @RegisterExtension final TestCluster cluster = new TestCluster();

    private Node leader;
    private Node successor;
    private Node third;

    @Test
    void aSwitchoverDoesNotWaitForAStandbyWhoseDaemonHasDied() throws Throwable {
        start(Plans.quorum());
        try (Workload workload = Workload.start(cluster, List.of(leader, successor))) {
            workload.awaitCommits(leader);
            third.killDaemon();

            // In the background, because the response comes only after the switchover.
            String request =
                    "{\"leader\": \"%s\", \"candidate\": \"%s\"}"
                            .formatted(leader.name(), successor.name());
            String url = leader.url("/switchover").toString();
            cluster.lab().startBeside(List.of("curl", "-sS", "-d", request, url), "switchover.log");

            cluster.await("the leader to stop", () -> !leader.isPrimary());
            cluster.awaitWithin(
                    HANDOVER,
                    "a commit on the candidate",
                    () ->
                            workload.commits().stream()
                                    .anyMatch(commit -> commit.member().equals(successor.name())));
            workload.assertNoLoss(successor);
            workload.assertNoSplitBrain();
        }
    }

    @Test
    void theLastStandbyLeadsAfterTheLeaderAndTheOtherStandbyWereStoppedTogether() throws Throwable {
        String script = "before_stop: sh " + TestCluster.DIRECTORY + "/before-stop.sh";
        start(Plans.withPostgresql(Plans.quorum(), "node1", script));
        Path directory = cluster.lab().directory();
        Files.writeString(directory.resolve("before-stop.sh"), BEFORE_STOP);
        leader.commitRows("acknowledged");

        // The script fixes the order: the leader stops changing /sync, the standby exits, and only
        // then the leader hands over.
        try {
            leader.daemon().destroy();
            cluster.await("the shutdown", () -> Files.exists(directory.resolve("stop-started")));
            third.stop();
            assertThat(cluster.dcs().listedStandbys()).contains(third.name());
        } finally {
            Files.createFile(directory.resolve("finish-stop"));
        }
        cluster.await("the leader to exit", () -> !leader.daemon().isAlive());

        cluster.awaitWithin(HANDOVER, "the promotion of the last standby", successor::isPrimary);
        assertThat(successor.rows("acknowledged")).isEqualTo(TestCluster.ROWS);
    }

    private void start(LabPlan plan) throws Exception {
        leader = cluster.start(plan);
        successor = cluster.awaitSynchronous(leader, List.of(cluster.node("node2")));
        third = cluster.awaitSynchronous(leader, List.of(cluster.node("node3")));
    }
}
