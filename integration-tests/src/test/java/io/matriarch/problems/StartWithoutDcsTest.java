package io.matriarch.problems;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan;
import io.matriarch.statuspage.Browser;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("real")
@Tag("long")
class StartWithoutDcsTest {
    @RegisterExtension final TestCluster cluster = new TestCluster();
    @RegisterExtension final Browser browser = new Browser();
    private final Operator operator = new Operator(cluster);
    private final IncidentReport report = new IncidentReport(cluster, browser);

    @Test
    void theFirstMemberAfterAPowerFailureExplainsAndServesReads() throws Exception {
        Node first = cluster.start(LabPlan.three().on(LabPlan.Store.RAFT).timed(30, 2, 10));
        first.commitRows("before");
        for (Node node : cluster.nodes()) {
            node.kill();
        }
        long cutAt = System.nanoTime();
        first.start();
        cluster.await("the REST API", () -> first.status("/liveness") == 200);
        cluster.await("reads", () -> first.rows("before") == TestCluster.ROWS);
        assertThat(first.isPrimary()).isFalse();
        assertThat(first.value("show shared_buffers")).isEqualTo("32MB");
        assertThat(first.status("/replica")).isEqualTo(503);
        report.expect(
                "power-failure",
                first,
                "dcs_no_quorum",
                "no quorum",
                "until a majority is running",
                "has no primary");
        assertThat(browser.count(".member.absent")).isEqualTo(2);
        assertThat(browser.count(".lane .outage")).isEqualTo(3);
        assertThat(cluster.lab().tool("", "explain", "--history").output())
                .contains("power failure");

        for (Node node : cluster.others(first)) {
            node.start();
        }
        Node primary = cluster.awaitPrimary(cluster.nodes());
        long outage = Duration.ofNanos(System.nanoTime() - cutAt).toSeconds();
        assertThat(primary.rows("before")).isEqualTo(TestCluster.ROWS);
        operator.awaitNoProblems();
        browser.await("#summary", "2 of 2 replicas streaming");
        browser.await(".changes", "Write outage");
        browser.screenshot("after-power-failure");
        assertThat(Long.parseLong(browser.text(".figures strong").split(" ")[0]))
                .isBetween(outage - 3, outage + 12);
    }

    /** The copy has the name, the data and the published REST address of the original. */
    @Test
    void aCopyOfAMemberDoesNotReplicateAndExitsWhenItReachesTheDcs() throws Exception {
        Node primary = cluster.start(LabPlan.three().withProxies(true).timed(30, 2, 5));
        Node original = cluster.node("node2");
        Node copy = cluster.node("node3");
        LabMember host = cluster.lab().member(copy.name());
        copy.stop();
        original.stop();
        List<String> replace =
                List.of(
                        "sh",
                        "-c",
                        "rm -r \"$1\" && cp -a \"$0\" \"$1\"",
                        original.dataDirectory().toString(),
                        copy.dataDirectory().toString());
        assertThat(cluster.lab().run(replace, "").code()).isZero();
        original.start();
        cluster.await("the original", () -> original.status("/readiness") == 200);
        copy.editConfiguration("\nname: node3", "\nname: node2");
        copy.editConfiguration(
                ":" + host.publicRestPort(),
                ":" + cluster.lab().member(original.name()).publicRestPort());

        host.cutOff();
        copy.start();
        cluster.await("the copy's PostgreSQL", () -> copy.status("/health") == 200);
        assertThat(copy.value("show primary_conninfo")).isEmpty();
        host.reconnect();

        Process daemon = cluster.lab().daemon(copy.name());
        cluster.await("the exit", () -> !daemon.isAlive());
        assertThat(daemon.exitValue()).isEqualTo(1);
        assertThat(copy.logLines("there is already a node named 'node2'")).isNotEmpty();
        assertThat(copy.dataDirectory().resolve("postmaster.pid")).doesNotExist();
        assertThat(cluster.lab().standbysOf(primary.name())).isEqualTo(1);
    }
}
