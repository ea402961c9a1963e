package io.matriarch.dcs.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.LeaseExpiry;
import io.matriarch.servers.Ensemble;
import io.matriarch.spi.Dcs;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader that stops writing must lose the lease, although it stays connected. */
@Tag("real")
@Tag("long")
class ZooKeeperLeaseExpiryTest {
    @Test
    void neitherAReadNorATouchExtendsTheLease() {
        try (Ensemble ensemble = Ensemble.start(1)) {
            try (Dcs holder = Opened.member(ensemble.hosts(), "a", hint -> {});
                    Dcs rival = Opened.member(ensemble.hosts(), "b", hint -> {})) {
                LeaseExpiry expiry = new LeaseExpiry(holder, rival, Duration.ofSeconds(2));
                assertThat(expiry.isPreventedByReading()).isFalse();
                assertThat(expiry.isPreventedByTouching()).isFalse();
            }
        }
    }
}
