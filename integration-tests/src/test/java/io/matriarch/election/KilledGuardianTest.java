package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabMember;
import io.matriarch.lab.Signals;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The leader's daemon and its guardian are killed together, and the daemon is started again. */
@Tag("real")
@Tag("long")
class KilledGuardianTest {
    /** Seconds. A daemon must be able to start within the lease on a busy machine. */
    private static final int TTL = 60;

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void aGoodStartKeepsThePrimaryAndAFailedStartCausesNoSplitBrain() throws Throwable {
        Node primary = cluster.start(Plans.withTtl(Plans.asynchronous(), TTL));
        LabMember member = cluster.lab().member(primary.name());
        long postmaster = cluster.lab().postmaster(member);
        try (Workload workload = Workload.start(cluster)) {
            killDaemonAndGuardian(primary);
            primary.start();
            cluster.during(
                    Duration.ofSeconds(TTL),
                    () -> assertThat(cluster.lab().postmaster(member)).isEqualTo(postmaster));
            assertThat(primary.status("/primary")).isEqualTo(200);

            killDaemonAndGuardian(primary);
            try (ServerSocket busy =
                    new ServerSocket(member.restPort(), 1, InetAddress.getLoopbackAddress())) {
                primary.start();
                assertThat(primary.daemon().waitFor()).isEqualTo(1);
                assertThat(primary.logLines("127.0.0.1:" + busy.getLocalPort())).isNotEmpty();
            }
            assertThat(primary.isPrimary()).as("the lease has not expired yet").isTrue();

            Node successor = cluster.awaitPrimary(cluster.others(primary));
            workload.awaitCommits(successor);
            workload.assertNoSplitBrain();
            assertThat(primary.isPrimary()).isFalse();
            cluster.await(
                    "the metric",
                    () ->
                            successor
                                    .request("GET", "/metrics", "")
                                    .body()
                                    .lines()
                                    .anyMatch(
                                            line ->
                                                    line.matches(
                                                            "matriarch_guardian_armed\\{.*} 1")));
        }
    }

    /** The daemon is frozen first, so that it cannot replace the guardian. */
    private static void killDaemonAndGuardian(Node node) throws Exception {
        Signals.freeze(node.daemon().pid());
        node.daemon().children().forEach(ProcessHandle::destroyForcibly);
        node.killDaemon();
    }
}
