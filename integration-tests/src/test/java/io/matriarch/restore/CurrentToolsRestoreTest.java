package io.matriarch.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same tasks with the versions from dev/backup-tools, which its suite selects. */
@Tag("long")
class CurrentToolsRestoreTest extends RestoreWithHistoryTest {
    /** Current versions overwrite the checkpoint in the pg_control of a restored backup. */
    @Test
    void recognizesABackupOfAnAbandonedTimeline() throws Exception {
        Node node = lab.start(LabBackupTool.PGBACKREST, ClusterHistory.VERSION, 2);
        Set<Long> commits = lab.members.commits();
        String time = RestoreLab.now(node);
        lab.archive(node);
        lab.on(node, LabBackupTool.PGBACKREST.partialBackup());
        assertThat(lab.restore("--to-time", time, "--promote").succeed())
                .contains("D is not used: it was finished after the target");
        lab.restore("--finish").succeed();
        lab.members.expectOnly(commits);
        lab.members.configure(Map.of("remove_data_directory_on_rewind_failure", true));
        node.stop();
        node.clearLog();
        assertThat(
                        lab.on(
                                node,
                                "pgbackrest --stanza=demo --target-timeline=current restore; pg_controldata node1"))
                .contains("0/DEAD");

        node.start();

        lab.verify();
        assertThat(node.logLines("Local timeline=1"))
                .isNotEmpty()
                .noneMatch(line -> line.contains("DEAD"));
    }
}
