package io.matriarch.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LabPlanTest {
    /**
     * The benchmark takes its failover target from the plan, but the daemons use the generator's
     * lease.
     */
    @Test
    void thePlanOfAGeneratedClusterHasTheGeneratedLease() {
        ClusterNode.Ports ports = new ClusterNode.Ports(5432, 8008, 2222);
        ClusterNode node =
                new ClusterNode("node1", "127.0.0.1", Optional.empty(), false, ports, Map.of());
        ClusterSpec cluster =
                new ClusterSpec(
                        "demo",
                        List.of(node),
                        List.of(),
                        Path.of("/etc/matriarch"),
                        ClusterSpec.RAFT,
                        Map.of());

        assertThat(cluster.withDefaults(true).settings())
                .extractingByKey("bootstrap", MAP)
                .extractingByKey("dcs", MAP)
                .containsEntry("short_ttl", LabPlan.generated(LabPlan.Product.MATRIARCH).ttl());
    }
}
