package io.matriarch.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.Opening;
import io.matriarch.conformance.tls.LoopbackCertificates;
import io.matriarch.servers.ConsulBinary;
import io.matriarch.servers.ConsulServers;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.Snapshot;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Consul agent at {@code ::1}. */
@Tag("real")
@Tag("long")
class ConsulIpv6Test {
    @TempDir Path folder;

    private static void assertWorks(Map<String, Object> section) {
        try (Dcs dcs = Opened.member(section, "a", Duration.ofSeconds(20))) {
            Snapshot seen = dcs.read(Opening.SCOPE, Opening.within(60));
            assertThat(dcs.acquire(seen, Opening.within(15)).isApplied()).isTrue();
            assertThat(dcs.touch(Opening.replica("a", "{}"), Opening.within(15)).isApplied())
                    .isTrue();
            dcs.purge(Opening.within(15));
        }
    }

    @Test
    void everySettingAcceptsAnAddress() {
        LoopbackCertificates made = new LoopbackCertificates(folder);
        try (ConsulServers consul = ConsulServers.startOnIpv6(ConsulBinary.newest(), made)) {
            int port = consul.address(0).getPort();
            assertWorks(Map.of("host", "[::1]:" + port));
            assertWorks(Map.of("host", "::1", "port", port));
            assertWorks(Map.of("url", "http://[::1]:" + port));
            assertWorks(
                    Map.of(
                            "url", "https://[::1]:" + consul.tlsPort(),
                            "cacert", made.authority().toString(),
                            "cert", made.client().toString(),
                            "key", made.clientKey().toString()));
            assertWorks(Map.of("host", "::1:" + port));
        }
    }
}
