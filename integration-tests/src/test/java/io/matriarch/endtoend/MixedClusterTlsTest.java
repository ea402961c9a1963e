package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.faults.Product;
import io.matriarch.lab.ClusterPicture;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.MemberFile;
import io.matriarch.lab.Peer;
import io.matriarch.lab.ToolRun;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Patroni's responses have no length. Over TLS 1.3 it ends them with close_notify, and keeps the
 * connection open until the client has sent its own.
 */
@Tag("real")
@Tag("long")
class MixedClusterTlsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String MATRIARCH = "node1";
    private static final String PATRONI = "node2";

    @Test
    void aSwitchoverFromPatroniAndBackWorksOverHttps() throws Exception {
        assumeTrue(Peer.find().isPresent(), "no Patroni on this machine; dev/patroni installs one");
        try (Lab lab = Lab.prepareWithTls(LabPlan.Product.PEER, Product.home())) {
            lab.startStoreOnly();
            lab.startDaemon(lab.member(PATRONI), LabPlan.Product.PEER);
            lab.await("a leader", TIMEOUT, it -> it.leader().isPresent());
            lab.startDaemon(lab.member(MATRIARCH), LabPlan.Product.MATRIARCH);

            switchOver(lab, MATRIARCH);
            switchOver(lab, PATRONI);
        }
    }

    private static void switchOver(Lab lab, String candidate) throws Exception {
        lab.await(
                "a synchronous standby",
                TIMEOUT,
                it -> it.synchronousStandby().filter(candidate::equals).isPresent());

        ToolRun run =
                lab.tool("", "switchover", MemberFile.SCOPE, "--candidate", candidate, "--force");

        assertThat(run.output()).contains("Successfully switched over to \"" + candidate + "\"");
        ClusterPicture after = lab.await("a leader", TIMEOUT, it -> it.leader().isPresent());
        assertThat(after.leader()).contains(candidate);
    }
}
