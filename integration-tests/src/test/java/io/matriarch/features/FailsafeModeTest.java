package io.matriarch.features;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.Plans;
import io.matriarch.election.TestCluster;
import io.matriarch.election.Workload;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.Signals;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Without the DCS, the primary accepts writes as long as all other members acknowledge it. */
@Tag("real")
class FailsafeModeTest {
    private static final int TTL = 20;

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void writesOutlastTheLeaseAndStopWhenAMemberIsLost() throws Throwable {
        LabPlan plan = LabPlan.three().withMembers(2).timed(TTL, 2, 8);
        Node primary = cluster.start(Plans.withDynamic(plan, "failsafe_mode: true"));
        Node replica = cluster.others(primary).get(0);
        for (Node node : cluster.nodes()) {
            cluster.await(
                    "both members in /failsafe on " + node.name(),
                    () -> node.request("GET", "/failsafe", "").body().contains(replica.name()));
        }
        long postmaster = primary.postmaster();
        long etcd = cluster.lab().storeServers().get(0).pid();

        try (Workload workload = Workload.start(cluster)) {
            Signals.freeze(etcd);
            try {
                cluster.during(
                        Duration.ofSeconds(TTL),
                        () -> assertThat(primary.postmaster()).isEqualTo(postmaster));
                workload.awaitCommits(primary);
                assertThat(primary.request("GET", "/patroni", "").body())
                        .contains("\"failsafe_mode_is_active\": true");

                replica.killDaemon();

                cluster.await("the primary to stop accepting writes", () -> !primary.isPrimary());
            } finally {
                Signals.thaw(etcd);
            }
            workload.awaitCommits(cluster.awaitPrimary(cluster.others(replica)));
            workload.assertNoLoss(primary);
            workload.assertNoSplitBrain();
        }
    }
}
