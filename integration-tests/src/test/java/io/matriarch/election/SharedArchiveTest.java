package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A restore test writes its timeline to the WAL archive of the production cluster. */
@Tag("real")
@Tag("long")
class SharedArchiveTest {
    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void commitsSurviveAPowerFailure() throws Exception {
        Node primary = cluster.start(Plans.withWalArchive(Plans.synchronous()));
        cluster.awaitSynchronous(primary, cluster.others(primary));
        promoteACopy(primary);
        String foreign = Files.readString(cluster.archived("00000002.history"));
        // Two promotions within one segment would both archive its .partial file.
        primary.execute("select pg_switch_wal()");
        primary.commitRows("acknowledged");
        cluster.awaitReplication(primary, cluster.others(primary));

        for (Node node : cluster.others(primary)) {
            node.kill();
        }
        primary.kill();
        for (Node node : cluster.nodes()) {
            node.start();
        }

        Node promoted = cluster.awaitPrimary(cluster.nodes());
        assertThat(promoted.rows("acknowledged")).isEqualTo(TestCluster.ROWS);
        promoted.commitRows("later");
        for (Node node : cluster.nodes()) {
            cluster.await("rows on " + node.name(), () -> node.rows("later") == TestCluster.ROWS);
            assertThat(node.rows("acknowledged")).as(node.name()).isEqualTo(TestCluster.ROWS);
        }
        String segment = promoted.value("select pg_walfile_name(pg_switch_wal())");
        assertThat(segment).startsWith("00000003");
        cluster.await("the archived segment", () -> Files.exists(cluster.archived(segment)));
        assertThat(cluster.archived("00000002.history")).hasContent(foreign);
        assertThat(promoted.logLines("skipping timeline 2, which is in the WAL archive"))
                .hasSize(1);
    }

    /** Restores a backup outside the cluster, with the archive_command that the backup contains. */
    private void promoteACopy(Node primary) throws Exception {
        Path programs =
                Path.of(primary.value("select setting from pg_config where name = 'BINDIR'"));
        String copy = cluster.lab().directory().resolve("restored").toString();
        cluster.run(
                "env",
                "PGPASSWORD=" + cluster.lab().password(),
                programs.resolve("pg_basebackup").toString(),
                "--dbname=postgres://replicator@" + primary.address(),
                "--pgdata=" + copy,
                "--checkpoint=fast",
                "--no-sync");
        cluster.run("touch", copy + "/standby.signal");
        String pgCtl = programs.resolve("pg_ctl").toString();
        String options = "-c listen_addresses= -c unix_socket_directories=" + copy;
        cluster.run(pgCtl, "start", "-D", copy, "-o", options);
        try {
            cluster.run(pgCtl, "promote", "-D", copy);
        } finally {
            // The shutdown archives the last segment.
            cluster.run(pgCtl, "stop", "-D", copy);
        }
    }
}
