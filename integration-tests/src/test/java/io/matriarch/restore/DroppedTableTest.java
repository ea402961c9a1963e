package io.matriarch.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One short restore, with a dump and a cutover. */
@Tag("real")
class DroppedTableTest {
    @RegisterExtension final RestoreLab lab = new RestoreLab();

    @Test
    void bringsADroppedTableBack() throws Exception {
        Node leader = lab.start(LabBackupTool.COMMAND, 15, 1);
        Set<Long> commits = lab.members.commits();
        String time = RestoreLab.now(leader);
        leader.execute("drop table orders");

        assertThat(lab.restore("--to-time", time).succeed())
                .contains("The restored server is paused")
                .doesNotContain("Warning");
        assertThat(lab.queryRestored("select count(*) from orders")).isEqualTo("1000");
        assertThat(lab.file("backup/wal/00000002.history")).doesNotExist();

        lab.restore("--promote").succeed();
        lab.members.expectOnly(commits);
        assertThat(lab.verify().value("select count(*) from orders")).isEqualTo("1000");
        assertThat(lab.file("backup/wal/00000002.history")).exists();
    }
}
