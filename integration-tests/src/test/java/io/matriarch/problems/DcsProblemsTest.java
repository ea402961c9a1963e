package io.matriarch.problems;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.LabPlan.Store;
import io.matriarch.lab.ToolRun;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("real")
@Tag("long")
class DcsProblemsTest {
    @RegisterExtension final TestCluster cluster = new TestCluster();

    private final Operator operator = new Operator(cluster);

    @Test
    void embeddedRaftWithoutAMajoritySaysSoAndPromisesNoFailover() throws Exception {
        Node primary = cluster.start(LabPlan.three().on(Store.RAFT).timed(30, 2, 10));
        List<Node> lost = cluster.others(primary);
        operator.loseNode(lost.get(0));
        cluster.await("one lost member", () -> Operator.codes(primary).contains("member_down"));
        cluster.await(
                "no spare voter", () -> Operator.codes(primary).contains("raft_no_spare_voter"));
        assertThat(operator.explain())
                .contains("no spare voter")
                .doesNotContain("would take over when");

        operator.loseNode(lost.get(1));
        cluster.await("the demotion", () -> Operator.codes(primary).contains("no_primary"));
        assertThat(operator.awaitFirst(primary, "dcs_no_quorum"))
                .contains("embedded Raft has lost its quorum", "until a majority is running");
        assertThat(operator.check().code()).isEqualTo(2);

        for (Node node : lost) {
            node.start();
        }
        operator.awaitNoProblems();
    }

    @Test
    void anEtcdThatIsDownOrFullIsNamed() throws Exception {
        Node primary = cluster.start(LabPlan.three().withMembers(2).timed(30, 2, 10));
        for (Process server : cluster.lab().storeServers()) {
            server.destroyForcibly().waitFor();
        }
        assertThat(operator.awaitFirst(primary, "dcs_unreachable")).contains("start the DCS");
        cluster.lab().startStore();
        primary = operator.awaitNoProblems();

        setNoSpaceAlarm("ACTIVATE");
        Operator.switchWal(primary, 1);
        assertThat(operator.awaitFirst(primary, "dcs_refusing_writes")).contains("space exceeded");
        // Each member reports its own failed writes, and the primary may be the first.
        cluster.await(
                "the standby's failed write",
                () -> operator.explain().contains("no member would take over"));
        setNoSpaceAlarm("DEACTIVATE");
        operator.awaitNoProblems();
    }

    private void setNoSpaceAlarm(String action) throws Exception {
        String request =
                "{\"action\": \"" + action + "\", \"alarm\": \"NOSPACE\", \"memberID\": 1}";
        String url = cluster.lab().etcdUrl() + "/v3/maintenance/alarm";
        ToolRun run =
                cluster.lab()
                        .run(List.of("curl", "-fsS", "--noproxy", "*", "-d", request, url), "");
        assertThat(run.code()).as(run.output()).isZero();
    }
}
