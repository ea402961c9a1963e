package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabPlan;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The daemon of a standby restarts and connects to an empty etcd, while the leader keeps its lease
 * in the original one. Only their terms still tell the two members about each other.
 */
@Tag("real")
@Tag("long")
class SecondEtcdTest {
    private static final LabPlan PLAN = Plans.withTtl(Plans.asynchronous(), Plans.SHORT_TTL);
    private static final Duration REPORT_LIMIT = Duration.ofSeconds(30);

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void theStandbyIsNotPromotedBesideThePrimary() throws Throwable {
        Node primary = cluster.start(PLAN);
        Node standby = cluster.node("node2");

        restartOnEmptyEtcd(standby);

        cluster.assertPrimariesDuring(Plans.twoLeasesAfterStart(PLAN), primary);
        assertThat(String.join("\n", standby.logLines(primary.name())))
                .containsAnyOf("is running as a primary", "is still alive");
    }

    /** The standby stays in maintenance mode, so that its daemon accepts a manual promotion. */
    @Test
    void bothDaemonsReportSplitBrainAfterAManualPromotion() throws Exception {
        Node primary = cluster.start(PLAN.withMembers(2));
        Node standby = cluster.node("node2");
        cluster.setPaused(true, cluster.nodes());
        restartOnEmptyEtcd(standby);
        cluster.setPaused(false, List.of(primary));
        cluster.await(
                "the standby's key to expire in the original etcd",
                () -> cluster.dcs().get("members/" + standby.name()).isEmpty());

        assertThat(standby.value("select pg_promote()")).isEqualTo("t");

        for (Node node : cluster.nodes()) {
            cluster.awaitWithin(
                    REPORT_LIMIT,
                    "the problem multiple_primaries on " + node.name(),
                    () -> node.explainedProblems().contains("multiple_primaries"));
        }
    }

    private void restartOnEmptyEtcd(Node standby) throws Exception {
        Lab lab = cluster.lab();
        List<Integer> ports = LoopbackPorts.free(2);
        String address = "127.0.0.1:" + ports.get(0);
        lab.startBeside(
                lab.binaries()
                        .etcdCommand(
                                lab.directory().resolve("second-etcd"),
                                "http://" + address,
                                "http://127.0.0.1:" + ports.get(1)),
                "second-etcd.log");
        standby.stop();
        standby.editConfiguration(lab.etcdUrl().getAuthority(), address);
        standby.clearLog();
        standby.start();
        cluster.awaitStandby(standby);
    }
}
