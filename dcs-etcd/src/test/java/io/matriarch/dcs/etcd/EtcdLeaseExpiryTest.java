package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.LeaseExpiry;
import io.matriarch.servers.EtcdCluster;
import io.matriarch.spi.Dcs;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader that stops writing must lose the lease, although it stays connected. */
@Tag("real")
@Tag("long")
class EtcdLeaseExpiryTest {
    private static final Duration TTL = Duration.ofSeconds(6);

    @Test
    void aTouchExtendsTheLeaseButAReadDoesNot() {
        try (EtcdCluster etcd = EtcdCluster.start(1)) {
            try (Dcs holder = Opened.member(Map.of("hosts", etcd.hosts()), "a", TTL, hint -> {});
                    Dcs rival =
                            Opened.member(Map.of("hosts", etcd.hosts()), "b", TTL, hint -> {})) {
                LeaseExpiry expiry = new LeaseExpiry(holder, rival, Duration.ofSeconds(2));
                assertThat(expiry.isPreventedByReading()).isFalse();
                assertThat(expiry.isPreventedByTouching()).isTrue();
            }
        }
    }
}
