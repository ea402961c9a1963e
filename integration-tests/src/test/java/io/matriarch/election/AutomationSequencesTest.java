package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan;
import io.matriarch.lab.MemberFile;
import io.matriarch.lab.ToolRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The steps with which playbooks for Patroni restore a cluster, or deploy it again. */
@Tag("real")
@Tag("long")
class AutomationSequencesTest {
    private static final LabPlan PLAN = Plans.synchronous();

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void aRestoredMemberWarnsWithTheFailoverThatEndsItsWait() throws Exception {
        Node restored = restoreAndRemoveTheCluster();

        restored.start();

        String failover = "failover %s --candidate %s".formatted(MemberFile.SCOPE, restored.name());
        awaitWarning(restored, "matriarchctl " + failover);
        assertThat(restored.isPrimary()).isFalse();
        ToolRun run = cluster.lab().tool("", (failover + " --force").split(" "));
        assertThat(run.code()).as(run.output()).isZero();
        assertRestored(restored);
    }

    @Test
    void aRestoredMemberWithoutItsTermLeadsByItself() throws Exception {
        Node restored = restoreAndRemoveTheCluster();
        Files.delete(restored.dataDirectory().resolve("matriarch.term"));

        restored.start();

        assertRestored(restored);
    }

    @Test
    void anEmptiedMemberWarnsWithTheCommandThatAllowsItsBootstrap() throws Exception {
        Node first = emptyAndRemoveTheCluster();

        first.start();

        String command = "touch " + first.dataDirectory() + ".bootstrap";
        awaitWarning(first, command);
        cluster.run("sh", "-c", command);
        cluster.awaitPrimary(List.of(first));
    }

    @Test
    void anEmptiedMemberWithoutItsFileOfMembersBootstrapsByItself() throws Exception {
        Node first = emptyAndRemoveTheCluster();
        Files.delete(Path.of(first.dataDirectory() + ".members"));

        first.start();

        cluster.awaitPrimary(List.of(first));
    }

    @Test
    void theKeysOfAnEmptiedClusterWarnWithTheirRemoval() throws Exception {
        Node first = cluster.start(PLAN);
        stop(first);
        Shell.remove(first.dataDirectory());

        first.start();

        awaitWarning(first, "matriarchctl remove " + MemberFile.SCOPE);
    }

    private Node emptyAndRemoveTheCluster() throws Exception {
        Node leader = cluster.start(PLAN);
        stop(leader);
        removeWithTwoAnswers();
        for (Node node : cluster.nodes()) {
            Shell.remove(node.dataDirectory());
        }
        return leader;
    }

    /** The playbook itself runs the recovery, which ends on a new timeline. */
    private Node restoreAndRemoveTheCluster() throws Exception {
        Node leader = cluster.start(PLAN);
        cluster.awaitSynchronous(leader, cluster.others(leader));
        leader.commitRows("before");
        OldBackup backup = OldBackup.take(cluster, leader);
        leader.commitRows("after");
        stop(leader);
        removeWithTwoAnswers();

        Path data = leader.dataDirectory();
        backup.restoreInto(data);
        cluster.run("touch", data.resolve("standby.signal").toString());
        String pgCtl = cluster.lab().binaries().postgres().resolve("pg_ctl").toString();
        for (String verb : List.of("start", "promote", "stop")) {
            cluster.run(pgCtl, verb, "--wait", "-D", data.toString(), "-l", data + ".recovery");
        }
        return leader;
    }

    private void stop(Node leader) throws Exception {
        for (Node standby : cluster.others(leader)) {
            standby.stop();
        }
        leader.stop();
        leader.clearLog();
    }

    private void removeWithTwoAnswers() throws Exception {
        String answers = MemberFile.SCOPE + "\nYes I am aware\n";
        ToolRun run = cluster.lab().tool(answers, "remove", MemberFile.SCOPE);
        assertThat(run.code()).as(run.output()).isZero();
    }

    private void awaitWarning(Node node, String command) {
        cluster.await(
                "a warning with " + command,
                () -> node.logLines(command).stream().anyMatch(line -> line.contains("WARNING")));
    }

    private void assertRestored(Node primary) throws Exception {
        cluster.awaitPrimary(List.of(primary));
        for (Node standby : cluster.others(primary)) {
            Shell.remove(standby.dataDirectory());
            standby.start();
        }
        assertThat(cluster.awaitHealthy().name()).isEqualTo(primary.name());
        primary.commitRows("new");
        assertThat(primary.rows("before")).isEqualTo(TestCluster.ROWS);
        assertThat(primary.rows("after")).isZero();
    }
}
