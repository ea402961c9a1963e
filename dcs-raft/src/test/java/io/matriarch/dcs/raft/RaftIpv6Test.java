package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.Opening;
import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.Section;
import io.matriarch.spi.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Raft members that listen only on {@code ::1}. */
@Tag("real")
@Tag("long")
class RaftIpv6Test {
    @TempDir Path folder;

    private static void assertWorks(Section section) {
        try (Dcs dcs = Opened.patientMember(section, "a")) {
            Snapshot seen = dcs.read(Opening.SCOPE, Opening.within(60));
            assertThat(dcs.acquire(seen, Opening.within(15)).isApplied()).isTrue();
            assertThat(dcs.touch(Opening.replica("a", "{}"), Opening.within(15)).isApplied())
                    .isTrue();
            dcs.purge(Opening.within(15));
        }
    }

    @Test
    void twoMembersWithCertificatesReplicate() throws IOException {
        Map<String, String> tls = new Certificates(folder).settings("ca", "member");
        try (RaftCluster cluster = RaftCluster.startOnIpv6(2, tls)) {
            assertWorks(cluster.section());
        }
    }

    @Test
    void aMemberHasItsOwnBindAddress() {
        int port = LoopbackPorts.free(1).get(0);
        assertWorks(
                new Section(
                        "raft",
                        Map.of(
                                "self_addr", "[::1]:" + port,
                                "bind_addr", "0:0:0:0:0:0:0:1:" + port,
                                "data_dir", folder.toString())));
    }
}
