package io.matriarch.health;

import io.matriarch.election.Node;
import io.matriarch.lab.LabPlan.Store;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("real")
@Tag("long")
class HungPrimaryOnEtcdTest extends HungPrimaryCases {
    @RegisterExtension
    static final HealthCluster CLUSTER = new HealthCluster(HungPrimaryOnEtcdTest::start);

    private static void start() throws Exception {
        CLUSTER.startOnDisks(HealthCluster.plan(Store.ETCD3, "failover"));
    }

    @Override
    HealthCluster cluster() {
        return CLUSTER;
    }

    @Test
    void failsOverIfTheDataDiskOfAnIdlePrimaryIsFrozen() throws Throwable {
        Node primary = CLUSTER.reset();
        failsOver(primary, Hang.DATA_DISK_FROZEN, CLUSTER.members().others(primary));
    }
}
