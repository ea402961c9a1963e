package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan.Store;
import io.matriarch.lab.Signals;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A DCS that is restored from a backup names an old leader and an old synchronous standby. */
@Tag("real")
@Tag("long")
class RestoredDcsTest {
    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void commitsSurviveARestoreOfEtcd() throws Exception {
        commitsSurviveARestore(Store.ETCD3);
    }

    @Test
    void commitsSurviveARestoreOfZooKeeper() throws Exception {
        commitsSurviveARestore(Store.ZOOKEEPER);
    }

    @Test
    void commitsSurviveARestoreOfEmbeddedRaft() throws Exception {
        commitsSurviveARestore(Store.RAFT);
    }

    private void commitsSurviveARestore(Store store) throws Exception {
        Node first = cluster.start(Plans.on(store, Plans.synchronous()));
        Node second = cluster.awaitSynchronous(first, cluster.others(first));
        Node third = cluster.others(first, second).get(0);
        cluster.dcs().backUp();

        cluster.switchover(first, second);
        cluster.awaitHealthy();
        long receiver = first.disconnectFrom(second);
        cluster.awaitSynchronous(second, List.of(third));
        second.commitRows("acknowledged");
        second.kill();
        Signals.thaw(receiver);
        cluster.dcs().restore(List.of(first, third));

        Node promoted = cluster.awaitPrimary(List.of(first, third));
        assertThat(promoted.rows("acknowledged"))
                .as("rows on %s", promoted.name())
                .isEqualTo(TestCluster.ROWS);
        second.start();
        assertThat(cluster.awaitHealthy().rows("acknowledged")).isEqualTo(TestCluster.ROWS);
    }
}
