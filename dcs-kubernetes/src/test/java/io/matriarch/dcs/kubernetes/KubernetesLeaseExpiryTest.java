package io.matriarch.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.LeaseExpiry;
import io.matriarch.spi.Dcs;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader that stops writing must lose the lease, although it stays connected. */
@Tag("real")
@Tag("long")
class KubernetesLeaseExpiryTest {
    @Test
    void neitherAReadNorATouchExtendsTheLease() {
        try (ApiCluster cluster = ApiCluster.start()) {
            Tenant tenant = new Tenant(cluster, "expiry", "rbac-configmaps");
            tenant.pod("batman", "a");
            tenant.pod("batman", "b");
            Surroundings around = tenant.surroundings(cluster.address(0), tenant.token());
            Map<String, Object> section = Map.of("namespace", tenant.namespace());
            try (Dcs holder = Opened.open(around, section, Optional.of("a"), hint -> {});
                    Dcs rival = Opened.open(around, section, Optional.of("b"), hint -> {})) {
                LeaseExpiry expiry = new LeaseExpiry(holder, rival, Duration.ofSeconds(2));
                assertThat(expiry.isPreventedByReading()).isFalse();
                assertThat(expiry.isPreventedByTouching()).isFalse();
            }
        }
    }
}
