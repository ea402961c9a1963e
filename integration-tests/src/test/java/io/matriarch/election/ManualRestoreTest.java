package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan;
import io.matriarch.lab.MemberFile;
import io.matriarch.lab.ToolRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * An operator rebuilds a synchronous cluster by hand from the leader's base backup. The cluster
 * waits, because the disks of the other members may only be unmounted, and hold later commits.
 */
@Tag("real")
@Tag("long")
class ManualRestoreTest {
    private static final LabPlan PLAN = Plans.withTtl(Plans.synchronous(), Plans.SHORT_TTL);

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void theLoggedFailoverEndsTheWait() throws Throwable {
        Node restored = cluster.start(PLAN);
        cluster.awaitSynchronous(restored, cluster.others(restored));
        restored.commitRows("before");
        OldBackup backup = OldBackup.take(cluster, restored);
        restored.commitRows("after");

        rebuild(restored, backup);

        cluster.assertPrimariesDuring(Plans.twoLeasesAfterStart(PLAN));
        String failover = "failover %s --candidate %s".formatted(MemberFile.SCOPE, restored.name());
        assertThat(restored.logLines("matriarchctl " + failover))
                .as("log lines with \"matriarchctl %s\"", failover)
                .isNotEmpty();

        ToolRun run = cluster.lab().tool("", (failover + " --force").split(" "));

        assertThat(run.code()).as(run.output()).isZero();
        assertThat(cluster.awaitHealthy().name()).isEqualTo(restored.name());
        restored.commitRows("new");
        for (Node node : cluster.nodes()) {
            cluster.await("the rows on " + node.name(), () -> node.rows("new") == TestCluster.ROWS);
            assertThat(node.rows("before")).isEqualTo(TestCluster.ROWS);
            assertThat(node.rows("after")).isZero();
        }
    }

    private void rebuild(Node leader, OldBackup backup) throws Exception {
        for (Node standby : cluster.others(leader)) {
            standby.stop();
            Shell.remove(standby.dataDirectory());
        }
        leader.stop();
        cluster.dcs().deleteAllKeys();
        backup.restoreInto(leader.dataDirectory());
        for (Node node : cluster.nodes()) {
            node.clearLog();
            node.start();
        }
        cluster.awaitStandby(leader);
    }
}
