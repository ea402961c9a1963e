package io.matriarch.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A scheduled restore test, and one short restore with a dump and a cutover. */
@Tag("real")
class DroppedTableTest {
    @RegisterExtension final RestoreLab lab = new RestoreLab();

    @Test
    void bringsADroppedTableBack() throws Exception {
        Node leader = lab.start(LabBackupTool.PGBACKREST, 15, 1);
        leader.editConfiguration("restore: {", "restore: {test_interval: 7d, ");
        lab.members.ctl("reload", "demo", "--force").succeed();
        assertThat(lab.restore("--test", "--if-due").succeed())
                .contains("test has passed")
                .doesNotContain("psql");
        assertThat(leader.request("GET", "/explain", "").body())
                .contains("restorable_from", "tested_at");
        Path history = lab.file("pgbackrest/archive/demo/15-1/00000002.history");
        Set<Long> commits = lab.members.commits();
        String time = RestoreLab.now(leader);
        leader.execute("drop table orders");

        assertThat(lab.restore("--to-time", time).succeed())
                .contains("The restored server is paused")
                .doesNotContain("Warning");
        assertThat(lab.queryRestored("select count(*) from orders")).isEqualTo("1000");
        assertThat(history).doesNotExist();

        lab.restore("--promote").succeed();
        lab.members.expectOnly(commits);
        assertThat(lab.verify().value("select count(*) from orders")).isEqualTo("1000");
        assertThat(history).exists();
    }
}
