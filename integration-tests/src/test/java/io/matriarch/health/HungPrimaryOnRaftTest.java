package io.matriarch.health;

import io.matriarch.lab.LabPlan.Store;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("real")
@Tag("long")
class HungPrimaryOnRaftTest extends HungPrimaryCases {
    @RegisterExtension
    static final HealthCluster CLUSTER = new HealthCluster(HungPrimaryOnRaftTest::start);

    private static void start() throws Exception {
        CLUSTER.startOnDisks(HealthCluster.plan(Store.RAFT, "failover"));
    }

    @Override
    HealthCluster cluster() {
        return CLUSTER;
    }
}
