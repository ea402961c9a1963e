package io.matriarch.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A restore to the end succeeds only with all commits, unless the operator accepts their loss. */
@Tag("long")
class EndOfArchiveTest {
    private static final String ORDERS = "select count(*) from orders";

    @RegisterExtension final RestoreLab lab = new RestoreLab();
    private final TestCluster cluster = lab.cluster;

    @Test
    void keepsAStandbyThatIsAheadOfTheArchive() throws Exception {
        Node leader = lab.start(LabBackupTool.COMMAND, 15, 2);
        Node standby = cluster.others(leader).get(0);
        standby.editConfiguration("nofailover: false", "nofailover: true");
        lab.members.ctl("reload", "demo", "--force").succeed();
        lab.archive(leader);
        lab.members.shell("chmod a-w backup/wal");
        leader.execute("insert into orders values (1001)");
        cluster.await("the row on the standby", () -> standby.value(ORDERS).equals("1001"));
        leader.kill();
        lab.members.shell("chmod u+w backup/wal");
        cluster.await(
                "the end of the former leader's key",
                () -> !standby.request("GET", "/cluster", "").body().contains(leader.name()));

        assertThat(lab.restore("--to-end", "--promote", "--member", standby.name()).fail())
                .contains("lacks commits", standby.name() + " has ", "--accept-data-loss");
        assertThat(lab.restore("--promote").fail()).contains("lacks commits");
        assertThat(standby.value(ORDERS)).isEqualTo("1001");

        assertThat(lab.restore("--promote", "--accept-data-loss").succeed())
                .contains("Warning: the restored data lacks commits");
        assertThat(standby.value(ORDERS)).isEqualTo("1000");
    }

    @Test
    void keepsAPrimaryThatCannotArchive() throws Exception {
        Node leader = lab.start(LabBackupTool.COMMAND, 15, 1);
        long postmaster = leader.postmaster();
        lab.archive(leader);
        leader.execute("alter function pg_switch_wal rename to hidden");
        leader.execute("insert into orders values (1001)");

        assertThat(lab.restore("--to-end").fail()).contains("lacks commits", "psql -h");
        assertThat(lab.queryRestored(ORDERS)).isEqualTo("1000");
        assertThat(lab.restore("--promote").fail()).contains("lacks commits");
        assertThat(leader.postmaster()).isEqualTo(postmaster);

        leader.execute("alter function pg_catalog.hidden rename to pg_switch_wal");
        assertThat(lab.restore("--to-end", "--promote").succeed())
                .contains("after the WAL replay has begun WILL BE LOST");
        assertThat(leader.value(ORDERS)).isEqualTo("1001");
    }

    @ParameterizedTest
    @EnumSource
    void doesNotTakeALongGapForTheEnd(LabBackupTool tool) throws Exception {
        Node node = lab.start(tool, 15, 1);
        // The restart begins a timeline that no backup has.
        node.stop();
        node.start();
        cluster.awaitPrimary(cluster.nodes());
        lab.archive(node);
        List<String> gap = new ArrayList<>();
        for (int segment = 0; segment < 10; segment++) {
            gap.add(lab.archive(node));
        }
        node.execute("insert into orders values (1001)");
        lab.archive(node);
        if (tool == LabBackupTool.BARMAN) {
            lab.on(node, "barman archive-wal demo");
        }
        lab.loseAllNodes();
        for (String name : gap) {
            lab.members.shell(
                    "mkdir -p pgbackrest; find backup barman pgbackrest -name '"
                            + name
                            + "*' -delete");
        }
        lab.startEmptyMembers();

        String output = lab.restore("--to-end", "--promote").fail();

        assertThat(output).contains(gap.getFirst() + " is missing", "although the archive has");
        assertThat(node.logLines("could not list the WAL archive")).isEmpty();
        Matcher offer = Pattern.compile("--to-lsn \\S+ --exclusive").matcher(output);
        assertThat(offer.find()).as(output).isTrue();
        lab.restore((offer.group() + " --promote").split(" ")).succeed();
        assertThat(node.value(ORDERS)).isEqualTo("1000");
    }

    @Test
    void doesNotRebuildOnTheTimelineOfATestCopy() throws Exception {
        Node node = lab.start(LabBackupTool.COMMAND, 15, 1);
        lab.on(
                node,
                """
                pg_basebackup -U replicator -c fast -N -D copy -T $PWD/node1-space=$PWD/copy-space
                touch copy/standby.signal
                trap 'pg_ctl stop -D copy' EXIT
                pg_ctl start -D copy -l copy.log -o "-c listen_addresses= -c unix_socket_directories=$PWD/copy"
                pg_ctl promote -D copy
                """);
        node.execute("insert into orders values (1001)");
        lab.archive(node);
        lab.loseAllNodes();
        lab.startEmptyMembers();

        assertThat(lab.restore("--to-end", "--promote").fail())
                .contains("timeline 2 can belong to a test copy", "does not contain: 1.");
        lab.restore("--to-end", "--timeline=1", "--promote").succeed();
        assertThat(node.value(ORDERS)).isEqualTo("1001");
    }

    @Test
    void doesNotPromoteAfterTheArchiveHasGrown() throws Exception {
        Node node = lab.start(LabBackupTool.COMMAND, 15, 1);
        lab.archive(node);
        node.execute("insert into orders values (1001)");
        String last = lab.archive(node);
        lab.loseAllNodes();
        lab.members.shell("mv backup/wal/" + last + " late");
        lab.startEmptyMembers();
        cluster.await(
                "the refusal to bootstrap",
                () -> !node.logLines("because restore.command may have backups").isEmpty());
        lab.restore("--to-end").succeed();
        lab.members.shell("mv late backup/wal/" + last);

        assertThat(lab.restore("--promote").fail()).contains("the archive has WAL file " + last);
        lab.restore("--to-end", "--promote").succeed();
        assertThat(node.value(ORDERS)).isEqualTo("1001");
    }
}
