package io.matriarch.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.lab.LabPlan.Store;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The frozen file system also holds the daemon's log and its part of embedded Raft. */
@Tag("real")
@Tag("long")
class FrozenRaftDiskTest {
    @RegisterExtension static final HealthCluster CLUSTER = new HealthCluster();

    @BeforeAll
    static void start() throws Exception {
        CLUSTER.startWithRaftAndLogOnDataDisk(HealthCluster.plan(Store.RAFT, "failover"));
    }

    @Test
    void failsOver() throws Throwable {
        Node primary = CLUSTER.reset();
        List<Node> writers = CLUSTER.members().nodes();

        Takeover takeover =
                Takeover.run(CLUSTER, primary, Hang.DATA_DISK_FROZEN, writers, () -> {});

        assertThat(takeover.time()).isLessThanOrEqualTo(Takeover.LIMIT);
    }
}
