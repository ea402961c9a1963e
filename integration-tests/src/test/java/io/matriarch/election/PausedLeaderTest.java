package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan;
import io.matriarch.lab.Signals;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The leader's daemon or PostgreSQL ends in maintenance mode, and then the cluster is resumed. */
@Tag("real")
@Tag("long")
class PausedLeaderTest {
    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void theSynchronousStandbyTakesOverOnceTheOldPrimaryIsDown() throws Throwable {
        Node primary = cluster.start(Plans.synchronous());
        Node synchronous = cluster.awaitSynchronous(primary, cluster.others(primary));
        try (Workload workload = Workload.start(cluster)) {
            workload.awaitCommits(primary);

            stopDaemonInMaintenanceMode(primary);
            cluster.dcs().awaitNoLeader();
            cluster.assertPrimariesDuring(
                    Duration.ofSeconds(Plans.TTL + 2 * Plans.LOOP_WAIT), primary);
            workload.awaitCommits(primary);
            assertThat(synchronous.request("GET", "/explain", "").body())
                    .contains("start its daemon, or stop its PostgreSQL");

            pgCtl(primary, "stop");

            workload.awaitCommits(cluster.awaitPrimary(List.of(synchronous)));
            workload.assertNoSplitBrain();
            workload.assertNoLoss(synchronous);
        }
    }

    @Test
    void anAsynchronousStandbyTakesOverOnceTheOldPrimaryIsDown() throws Throwable {
        Node primary = cluster.start(Plans.asynchronous());
        stopDaemonInMaintenanceMode(primary);
        cluster.await("the leader key to expire", () -> cluster.dcs().get("leader").isEmpty());
        cluster.assertPrimariesDuring(Duration.ofSeconds(Plans.TTL + 2 * Plans.LOOP_WAIT), primary);
        primary.commitRows("old");

        pgCtl(primary, "stop");

        assertThat(cluster.awaitPrimary(cluster.others(primary)).rows("old"))
                .isEqualTo(TestCluster.ROWS);
    }

    @Test
    void anAsynchronousStandbyWaitsForAPrimaryThatHasCrashed() throws Exception {
        Node primary = cluster.start(Plans.asynchronous().withMembers(2));
        Node standby = cluster.others(primary).getFirst();
        cluster.setPaused(true, cluster.nodes());
        long receiver = standby.disconnectFrom(primary);
        primary.commitRows("unsent");
        primary.killPostmaster();
        cluster.dcs().awaitNoLeader();
        Signals.thaw(receiver);

        cluster.setPaused(false, cluster.nodes());

        assertThat(cluster.awaitHealthy().rows("unsent")).isEqualTo(TestCluster.ROWS);
    }

    /** The new daemon has seen neither maintenance mode nor the leader key. */
    @Test
    void aStandbyWhoseDaemonWasRestartedAlsoWaitsForTheOldPrimary() throws Throwable {
        LabPlan plan = Plans.asynchronous();
        Node primary = cluster.start(plan);
        Node restarted = cluster.node("node2");
        primary.commitRows("old");
        cluster.awaitReplication(primary, cluster.others(primary));
        stopDaemonInMaintenanceMode(primary);
        cluster.dcs().awaitNoLeader();

        restarted.stop();
        restarted.start();

        cluster.awaitStandby(restarted);
        cluster.assertPrimariesDuring(Plans.twoLeasesAfterStart(plan), primary);

        pgCtl(primary, "stop");

        assertThat(cluster.awaitPrimary(cluster.others(primary)).rows("old"))
                .isEqualTo(TestCluster.ROWS);
    }

    /** The old primary is restarted before the cluster is resumed, so no member sees it down. */
    @Test
    void anAsynchronousStandbyTakesOverOnceTheOldPrimaryIsInRecovery() throws Exception {
        Node primary = cluster.start(Plans.asynchronous());
        primary.commitRows("old");
        cluster.setPaused(true, cluster.nodes());
        primary.stop();
        cluster.run("touch", primary.dataDirectory().resolve("standby.signal").toString());
        pgCtl(primary, "restart");
        assertThat(primary.value("select pg_is_in_recovery()")).isEqualTo("t");

        cluster.setPaused(false, cluster.others(primary));

        assertThat(cluster.awaitPrimary(cluster.others(primary)).rows("old"))
                .isEqualTo(TestCluster.ROWS);
    }

    private void stopDaemonInMaintenanceMode(Node primary) throws Exception {
        cluster.setPaused(true, cluster.nodes());
        primary.stop();
        cluster.setPaused(false, cluster.others(primary));
    }

    private void pgCtl(Node node, String action) throws Exception {
        Path program = cluster.lab().binaries().postgres().resolve("pg_ctl");
        cluster.run(program.toString(), action, "-D", node.dataDirectory().toString());
    }
}
