package io.matriarch.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.LeaseExpiry;
import io.matriarch.servers.ConsulBinary;
import io.matriarch.servers.ConsulServers;
import io.matriarch.spi.Dcs;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader that stops writing must lose the lease, although it stays connected. */
@Tag("real")
@Tag("long")
class ConsulLeaseExpiryTest {
    private static final Duration TTL = Duration.ofSeconds(6);

    @Test
    void aTouchExtendsTheLeaseButAReadDoesNot() {
        try (ConsulServers consul = ConsulServers.start(ConsulBinary.newest(), 1)) {
            try (Dcs holder = Opened.member(Map.of("host", consul.host(0)), "a", TTL);
                    Dcs rival = Opened.member(Map.of("host", consul.host(0)), "b", TTL)) {
                LeaseExpiry expiry = new LeaseExpiry(holder, rival, Duration.ofSeconds(2));
                assertThat(expiry.isPreventedByReading()).isFalse();
                assertThat(expiry.isPreventedByTouching()).isTrue();
            }
        }
    }
}
