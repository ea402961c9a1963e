package io.matriarch.features;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.Plans;
import io.matriarch.election.TestCluster;
import io.matriarch.election.Workload;
import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.api.SnapshotDocument;
import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.codec.Json;
import io.matriarch.lab.LabPlan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** On every DCS, the leader lease moves when it is released and when it expires. */
@Tag("real")
class FailoverTest {
    @RegisterExtension final TestCluster cluster = new TestCluster();

    /** {@link OperationsTest} and {@link SynchronousFailoverTest} do the same on etcd. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ETCD3")
    void aReplicaTakesOverInASwitchoverAndFromALostNode(LabPlan.Store dcs) throws Exception {
        // Embedded Raft needs a majority after the loss. Consul has no shorter lease than 20 s.
        Node first =
                cluster.start(
                        Plans.withSites(
                                LabPlan.three()
                                        .on(dcs)
                                        .withMembers(dcs.isApart() ? 2 : 3)
                                        .timed(20, 2, 8),
                                member -> "site-" + member));
        Node second = cluster.others(first).get(0);

        try (Workload workload = Workload.start(cluster)) {
            workload.awaitCommits(first);
            switchOverToSite(first, second);
            assertThat(cluster.awaitHealthy()).isSameAs(second);
            workload.awaitCommits(second);
            workload.assertNoLoss(second);

            List<Node> survivors = cluster.others(second);
            second.commitRows("replicated");
            cluster.awaitReplication(second, survivors);
            second.kill();

            Node promoted = cluster.awaitPrimary(survivors);
            workload.awaitCommits(promoted);
            assertThat(promoted.rows("replicated")).isEqualTo(TestCluster.ROWS);
            workload.assertNoSplitBrain();
        }
    }

    private void switchOverToSite(Node leader, Node target) throws Exception {
        String site = "site-" + target.name();
        String request = Json.compact(Map.of("leader", leader.name(), "site", site));
        assertThat(leader.request("POST", "/switchover", request).body())
                .startsWith("Successfully");
        cluster.await(
                "current_site in /status",
                () ->
                        DocumentCodec.read(
                                        SnapshotDocument.class,
                                        Json.object(target.request("GET", "/snapshot", "").body()))
                                .flatMap(
                                        it ->
                                                ClusterCodec.view(it.snapshot())
                                                        .status()
                                                        .currentSite())
                                .equals(Optional.of(site)));
    }
}
