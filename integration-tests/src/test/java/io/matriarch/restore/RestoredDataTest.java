package io.matriarch.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Single events of a {@link ClusterHistory} that decide which data a restore returns. */
@Tag("long")
class RestoredDataTest {
    private static final String ORDERS = "select count(*) from orders";

    @RegisterExtension final RestoreLab lab = new RestoreLab();
    private final ClusterHistory history = new ClusterHistory(lab);

    @Test
    void doesNotRebuildFromBeforeAMajorUpgrade() throws Exception {
        Node node = lab.start(LabBackupTool.PGBACKREST, ClusterHistory.OLD_VERSION, 1);
        String old = lab.members.shell("readlink pgbackrest/backup/demo/latest").strip();
        history.upgrade();
        lab.archive(node);
        lab.members.shell("cp -a pgbackrest without-backup");
        lab.on(node, "pgbackrest --stanza=demo --repo1-retention-full=2 backup");
        lab.loseAllNodes();
        lab.startEmptyMembers();

        assertThat(lab.restore("--to-end", "--promote").fail())
                .contains("set postgresql.bin_dir to version " + ClusterHistory.VERSION);
        assertThat(lab.restore("--to-end", "--backup", old, "--check").succeed())
                .contains("The newer backup", "No commit since that upgrade");
        lab.members.shell("rm -r pgbackrest; mv without-backup pgbackrest");
        assertThat(lab.restore("--to-end", "--promote").fail())
                .contains("To accept that, add --backup " + old);
    }

    @Test
    void findsAHistoryFileInAnotherRepository() throws Exception {
        Node node = lab.start(LabBackupTool.PGBACKREST, 15, 1);
        Path file = lab.file("node1-home/pgbackrest.conf");
        Files.writeString(file, Files.readString(file) + "repo2-path=" + lab.file("second") + "\n");
        lab.on(node, "pgbackrest --stanza=demo stanza-create");
        lab.restore("--to-end", "--promote").succeed();
        lab.restore("--rollback").succeed();
        assertThat(lab.restore("--promote", "--check").succeed()).contains("WILL BE LOST again");
        assertThat(lab.restore("--finish").succeed()).contains("deletes the restored data");
        lab.members.shell("rm pgbackrest/archive/demo/*/00000002.history");

        assertThat(lab.restore("--test", "--timeline=2").succeed())
                .contains("along timeline 2", "test has passed");

        lab.members.shell("echo damaged | tee second/backup/demo/backup.info*");
        assertThat(lab.restore("--to-time", "2 days ago").fail())
                .contains("no backup can reach", "could not read repo2");
    }

    @ParameterizedTest
    @ValueSource(ints = {13, 18})
    void recoversWithoutALogin(int version) throws Exception {
        Node node = lab.start(LabBackupTool.COMMAND, version, 1, ClusterHistory.PREPARED);
        Connection batch = history.beginBatch();
        lab.backUp(node);
        history.prepareTransaction();
        node.value("select pg_create_restore_point('first')");
        node.execute("insert into orders values (1001)");
        String time = RestoreLab.now(node);
        node.execute("insert into orders values (1002)");
        lab.archive(node);
        lab.loseAllNodes();
        batch.close();
        lab.startEmptyMembers();

        assertThat(lab.restore("--to-end").succeed())
                .contains("accepts no connections", "after a commit at");
        lab.killRestoredServer();
        assertThat(lab.restore("--promote").succeed())
                .contains("Could not check roles", ": payment.");
        assertThat(node.value(ORDERS)).isEqualTo("1002");
        lab.restore("--finish").succeed();

        lab.restore("--to-time", time, "--promote").succeed();
        assertThat(node.value(ORDERS)).isEqualTo("1001");
        lab.restore("--rollback").succeed();
        lab.restore("--finish").succeed();

        lab.restore("--to-name", "first").succeed();
        lab.killRestoredServer();
        lab.restore("--promote").succeed();
        assertThat(node.value(ORDERS)).isEqualTo("1000");
    }

    @Test
    void promotesWhileASystemCatalogIsLocked() throws Exception {
        Node node = lab.start(LabBackupTool.COMMAND, 15, 1);
        node.execute(
                "begin; lock pg_authid; select pg_create_restore_point('locked'); delete from orders; commit");

        assertThat(lab.restore("--to-name", "locked", "--promote").succeed())
                .contains("Could not check roles");
        assertThat(node.value(ORDERS)).isEqualTo("1000");
    }

    @Test
    void rebuildsBesideTheSameDcsDuringABatchJob() throws Exception {
        Node node = lab.start(LabBackupTool.COMMAND, 15, 1, ClusterHistory.PREPARED);
        history.prepareTransaction();
        Connection batch = history.beginBatch();
        lab.archive(node);
        node.kill();
        batch.close();
        lab.members.shell("rm -r node1 node1-wal node1-space");
        lab.startEmptyMembers();

        assertThat(lab.restore("--to-end", "--promote").succeed())
                .contains(": payment.")
                .doesNotContain("Could not", "Warning");
        assertThat(node.value(ORDERS)).isEqualTo("1000");
    }

    @Test
    void dumpsWithTheLocaleOfTheCluster() throws Exception {
        Node node = lab.start(LabBackupTool.COMMAND, 15, 1);
        history.useSpanishLocale();
        String time = RestoreLab.now(node);
        node.execute("drop table prices");

        lab.restore("--to-time", time).succeed();
        lab.copyTable("prices", node);

        assertThat(node.value("select price::numeric from prices")).isEqualTo("12.34");
        assertThat(lab.queryRestored("show timezone")).endsWith("Buenos_Aires");
    }

    @Test
    void namesTheTimelineThatWasInService() throws Exception {
        Node node = lab.start(LabBackupTool.COMMAND, 15, 1);
        String early = RestoreLab.now(node);
        node.execute("insert into orders values (1001)");
        String late = RestoreLab.now(node);
        node.execute("insert into orders values (1002)");
        lab.restore("--to-time", early, "--promote").succeed();
        lab.restore("--finish").succeed();

        assertThat(lab.restore("--to-time", late).fail()).contains("add --timeline 1.");
        lab.restore("--to-time", late, "--timeline=1", "--promote").succeed();
        assertThat(node.value(ORDERS)).isEqualTo("1001");
        String promoted = RestoreLab.now(node);
        lab.restore("--rollback").succeed();
        lab.loseAllNodes();
        lab.startEmptyMembers();

        assertThat(lab.restore("--to-time", promoted).fail()).contains("add --timeline 3.");
        assertThat(lab.restore("--to-time", late).fail()).contains("add --timeline 1.");
        lab.restore("--to-time", early, "--check").succeed();
        assertThat(lab.restore("--to-xid", "900", "--check").succeed())
                .contains("add --timeline 3.");
    }

    @Test
    void listsWhatTheDataWillDo() throws Exception {
        Node node = lab.start(LabBackupTool.COMMAND, 15, 1, ClusterHistory.PREPARED);
        restartWith(
                Map.of("shared_preload_libraries", "pg_cron", "cron.use_background_workers", "on"));
        node.execute(
                "create extension pg_cron; select cron.schedule('0 3 29 2 *', 'delete from orders')");
        history.subscribe();
        history.prepareTransaction();
        String time = RestoreLab.now(node);
        node.execute("commit prepared 'payment'");
        restartWith(Map.of("max_prepared_transactions", 0));
        long postmaster = node.postmaster();

        lab.restore("--to-time", time).succeed();
        assertThat(lab.restore("--promote", "--check").succeed())
                .contains(
                        "after a commit at",
                        ": payment.",
                        ": postgres.feed.",
                        ": postgres.public.scratch.",
                        ": 1 (0 3 29 2 *).");
        assertThat(lab.restore("--promote").fail())
                .contains("raise max_prepared_transactions from 0 to 1");
        assertThat(node.postmaster()).isEqualTo(postmaster);
        lab.members.configure(Map.of("parameters", Map.of("max_prepared_transactions", 1)));
        assertThat(lab.restore("--promote").succeed())
                .contains("UPDATE cron.job SET active = true WHERE jobid IN (1)");
        assertThat(node.value("select subenabled from pg_subscription")).isEqualTo("f");
        assertThat(node.value("select active from cron.job")).isEqualTo("f");
        // The election reads this mark, to keep out a member that has missed the cutover.
        assertThat(node.request("GET", "/history", "").body()).contains("; restore at ");

        // The PREPARE record is now in the WAL file with the switchpoint, and so is this target.
        lab.restore("--finish").succeed();
        lab.restore("--to-end").succeed();
        lab.restore(
                        "--to-lsn",
                        lab.members.shell("cut -f2 backup/wal/00000002.history").strip(),
                        "--exclusive",
                        "--promote")
                .succeed();
        assertThat(node.column("select gid from pg_prepared_xacts")).containsExactly("payment");
    }

    private void restartWith(Map<String, Object> parameters) throws Exception {
        lab.members.configure(Map.of("parameters", parameters));
        lab.members.ctl("restart", "demo", "--force").succeed();
    }
}
