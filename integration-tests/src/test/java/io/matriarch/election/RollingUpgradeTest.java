package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabException;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Members of {@link OldRelease} and of this release run in one cluster. */
@Tag("real")
@Tag("long")
class RollingUpgradeTest {
    /** Starts the daemon of one of the two releases. */
    private interface Release {
        void start(Node node) throws LabException;
    }

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void aClusterIsUpgradedAndDowngradedMemberByMemberWithoutDataLoss() throws Exception {
        Path cached = OldRelease.home();
        cluster.prepare(Plans.synchronous());
        // The user of the members may not be able to read the cache.
        Path oldHome = cluster.lab().directory().resolve("old-release");
        Shell.copy(cached, oldHome);
        Release oldRelease = node -> node.start(oldHome);
        for (Node node : cluster.nodes()) {
            oldRelease.start(node);
        }
        cluster.createTable();

        try (Workload workload = Workload.start(cluster)) {
            assertThat(cluster.nodes()).allMatch(node -> runsFrom(node, oldHome));
            restartMemberByMember(Node::start, workload);
            assertThat(cluster.nodes()).noneMatch(node -> runsFrom(node, oldHome));
            failOver(Node::start, workload);
            restartMemberByMember(oldRelease, workload);
            assertThat(cluster.nodes()).allMatch(node -> runsFrom(node, oldHome));
            failOver(oldRelease, workload);
        }
    }

    /** Restarts the standbys, switches over, and restarts the former primary. */
    private void restartMemberByMember(Release release, Workload workload) throws Exception {
        Node primary = cluster.awaitHealthy();
        for (Node standby : cluster.others(primary)) {
            standby.stop();
            release.start(standby);
            assertHealthy(primary, workload);
        }
        Node successor = cluster.awaitSynchronous(primary, cluster.others(primary));
        cluster.switchover(primary, successor);
        assertHealthy(successor, workload);
        primary.stop();
        release.start(primary);
        assertHealthy(successor, workload);
    }

    private void failOver(Release release, Workload workload) throws Exception {
        Node primary = cluster.awaitHealthy();
        cluster.awaitSynchronous(primary, cluster.others(primary));
        primary.kill();
        Node promoted = cluster.awaitPrimary(cluster.others(primary));
        release.start(primary);
        assertHealthy(promoted, workload);
    }

    private void assertHealthy(Node primary, Workload workload) throws SQLException {
        assertThat(cluster.awaitHealthy().name()).as("the primary").isEqualTo(primary.name());
        workload.awaitCommits(primary);
        workload.assertNoSplitBrain();
        workload.assertNoLoss(primary);
    }

    private static boolean runsFrom(Node node, Path home) {
        return node.daemon().info().commandLine().orElseThrow().contains(home.toString());
    }
}
