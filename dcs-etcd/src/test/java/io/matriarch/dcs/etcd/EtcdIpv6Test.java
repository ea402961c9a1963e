package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.conformance.Opening;
import io.matriarch.conformance.tls.LoopbackCertificates;
import io.matriarch.conformance.tls.TestAuthority;
import io.matriarch.servers.EtcdCluster;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Section;
import io.matriarch.spi.Snapshot;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** etcd servers that listen only on {@code ::1}. */
@Tag("real")
@Tag("long")
class EtcdIpv6Test {
    private static final Duration TTL = Duration.ofSeconds(20);

    @TempDir Path folder;

    private static void assertWorks(Map<String, Object> section) {
        try (Dcs dcs = Opened.member(section, "a", TTL, hint -> {})) {
            Snapshot seen = dcs.read(Opening.SCOPE, Opening.within(60));
            assertThat(dcs.acquire(seen, Opening.within(15)).isApplied()).isTrue();
            assertThat(dcs.touch(Opening.replica("a", "{}"), Opening.within(15)).isApplied())
                    .isTrue();
            dcs.purge(Opening.within(15));
        }
    }

    @Test
    void everySettingAcceptsAnAddress() {
        try (EtcdCluster etcd = EtcdCluster.start(List.of(EtcdCluster.Member.IPV6_LOOPBACK))) {
            int port = etcd.address(0).getPort();
            assertWorks(Map.of("hosts", "[::1]:" + port));
            assertWorks(Map.of("hosts", List.of("::1:" + port)));
            assertWorks(Map.of("host", "[0:0:0:0:0:0:0:1]:" + port));
            assertWorks(Map.of("host", "::1", "port", port));
            assertWorks(Map.of("url", etcd.url(0)));
            assertWorks(Map.of("proxy", etcd.url(0)));
            Section section = new Section("etcd3", Map.of("url", etcd.url(0)));
            assertThat(
                            new EtcdProvider()
                                    .rerouted(section, same -> same)
                                    .orElseThrow()
                                    .list("hosts"))
                    .containsExactly("[0:0:0:0:0:0:0:1]:" + port);
        }
    }

    @Test
    void discoveredServersAreUsedWhenTheConfiguredOneFails() throws InterruptedException {
        EtcdCluster.Member ipv6 = EtcdCluster.Member.IPV6_LOOPBACK;
        try (EtcdCluster etcd =
                EtcdCluster.start(List.of(EtcdCluster.Member.LOOPBACK, ipv6, ipv6))) {
            etcd.awaitMember(1);
            etcd.awaitMember(2);
            try (Dcs dcs = Opened.member(etcd.host(0), "a", hint -> {})) {
                Deadline patience = Opening.within(60);
                while (dcs.report(Opening.within(5)).servers().size() < 3 && !patience.passed()) {
                    TimeUnit.MILLISECONDS.sleep(100);
                }
                etcd.kill(0);
                Snapshot seen = dcs.read(Opening.SCOPE, Opening.within(60));
                assertThat(dcs.acquire(seen, Opening.within(15)).isApplied()).isTrue();
            }
        }
    }

    @Test
    void theCertificateMustContainTheAddress() {
        LoopbackCertificates made = new LoopbackCertificates(folder);
        try (EtcdCluster etcd = startTls(made.server(), made.serverKey())) {
            assertWorks(Map.of("url", etcd.url(0), "cacert", made.authority().toString()));
        }
        TestAuthority authority = new TestAuthority(folder);
        authority.issue("ipv4", "server", "serverAuth", "IP:127.0.0.1");
        try (EtcdCluster etcd = startTls(authority.file("ipv4.pem"), authority.file("ipv4.key"))) {
            Map<String, Object> section =
                    Map.of("url", etcd.url(0), "cacert", authority.file("ca.pem").toString());
            assertThatThrownBy(() -> assertWorks(section))
                    .isInstanceOf(DcsException.Misconfigured.class)
                    .hasMessageContaining("TLS");
        }
    }

    private static EtcdCluster startTls(Path certificate, Path key) {
        return EtcdCluster.start(
                "https",
                List.of(EtcdCluster.Member.IPV6_LOOPBACK),
                List.of("--cert-file=" + certificate, "--key-file=" + key));
    }
}
