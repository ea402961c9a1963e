package io.matriarch.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Wrong targets, damaged archives, and kills. */
@Tag("long")
class RestoreFailuresTest {
    @RegisterExtension final RestoreLab lab = new RestoreLab();
    private final TestCluster cluster = lab.cluster;

    @Test
    void leavesTheClusterUntouched() throws Exception {
        Node leader = lab.start(LabBackupTool.COMMAND, 18, 1);
        long postmaster = leader.postmaster();
        assertThat(lab.restore("--to-time", "2 days ago").fail())
                .contains("taken after the target");
        assertThat(lab.restore("--to-lsn", "7/0").fail()).contains("the archive ends at LSN");

        String name = "it's $(touch x) \\ %p";
        leader.value("select pg_create_restore_point($n$" + name + "$n$)");
        leader.execute("insert into orders values (1001)");
        lab.restore("--to-name", name).succeed();
        assertThat(lab.queryRestored("select count(*) from orders")).isEqualTo("1000");
        assertThat(lab.restore("--test").fail()).contains("is in use");
        lab.restore("--discard").succeed();

        Path segment = lab.file("backup/wal/" + lab.archive(leader));
        Path hidden = Files.move(segment, lab.file("hidden"));
        assertThat(lab.restore("--test").fail())
                .contains(segment.getFileName() + " is missing from the archive");
        cluster.await(
                "the problem",
                () ->
                        leader.request("GET", "/metrics", "")
                                .body()
                                .contains("code=\"restore_test_failed\""));
        Files.move(hidden, segment);
        lab.restore("--to-end").succeed();
        cluster.await(
                "the end of the problem",
                () ->
                        !leader.request("GET", "/metrics", "")
                                .body()
                                .contains("code=\"restore_test_failed\""));

        lab.members.shell("mkdir late");
        leader.execute("create tablespace late location '" + lab.file("late") + "'");
        leader.execute("create table late tablespace late as select 1 id");
        leader.execute("checkpoint");
        String listing = "find late/PG_* -type f -printf '%p %s %T@\\n'";
        String files = lab.members.shell(listing);
        assertThat(lab.restore("--to-end").fail())
                .contains("creates a tablespace after this backup");
        assertThat(lab.members.shell(listing)).isNotEmpty().isEqualTo(files);

        lab.restore("--discard").succeed();
        lab.verifyClean();
        assertThat(lab.verify().postmaster()).isEqualTo(postmaster);
    }

    @Test
    void archivesTheCurrentWalWhileTheStatusQueryFails() throws Exception {
        Node leader = lab.start(LabBackupTool.COMMAND, 15, 1);
        leader.execute("alter function pg_get_replication_slots rename to hidden");
        leader.execute(
                "select pg_terminate_backend(pid) from pg_stat_activity where application_name like 'Patroni%'");
        cluster.await(
                "a member key without a timeline",
                () -> !leader.request("GET", "/cluster", "").body().contains("\"timeline\""));
        leader.execute("insert into orders values (1001)");

        lab.restore("--to-end").succeed();
        assertThat(lab.queryRestored("select count(*) from orders")).isEqualTo("1001");
    }

    @Test
    void saysWhyTheCurrentWalWasNotArchived() throws Exception {
        Node leader = lab.start(LabBackupTool.COMMAND, 15, 1);
        lab.archive(leader);
        leader.execute("alter function pg_switch_wal rename to hidden");

        assertThat(lab.restore("--to-time", RestoreLab.now(leader)).fail())
                .contains("could not archive the primary's current WAL", "the archive ends");
        assertThat(leader.logLines("could not archive the primary's current WAL")).isNotEmpty();
    }

    @Test
    void passesRaisedLimitsAndOffersATargetBeforeALock() throws Exception {
        Node leader = lab.start(LabBackupTool.COMMAND, 13, 1);
        lab.members.configure(Map.of("parameters", Map.of("max_connections", 120)));
        lab.members.ctl("restart", "demo", "--force").succeed();
        leader.execute("alter role rewind_user password 'older'");
        String time;
        try (Connection connection = leader.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("begin; drop table orders");
            leader.execute("create table meanwhile ()");
            time = RestoreLab.now(leader);
            statement.execute("commit");
        }
        lab.restore(offer(lab.restore("--to-time", time).succeed())).succeed();
        assertThat(lab.queryRestored("select count(*) from orders")).isEqualTo("1000");

        lab.restore("--promote").succeed();
        assertThat(lab.on(leader, "psql -U rewind_user -Atc 'show max_connections' postgres"))
                .isEqualTo("120\n");
    }

    /** The options that a warning suggests. */
    private static String[] offer(String output) {
        Matcher offer = Pattern.compile("use: (--to-lsn \\S+ --exclusive)").matcher(output);
        assertThat(offer.find()).as(output).isTrue();
        return offer.group(1).split(" ");
    }

    @Test
    void bringsADroppedDatabaseBack() throws Exception {
        Node leader = lab.start(LabBackupTool.COMMAND, 18, 1);
        lab.on(leader, "createdb idle; createdb busy");
        lab.backUp(leader);
        String connect = "psql -h /var/lib/postgresql/demo.restore/run -p 5432 -Atc 'select 1' ";
        String time;
        try (Connection connection = leader.connect();
                Statement statement = connection.createStatement()) {
            // The commit of the drop is to be the first one after the target.
            statement.execute("begin; lock table commits in share mode");
            time = RestoreLab.now(leader);
            leader.execute("drop database idle");
        }
        assertThat(lab.restore("--to-time", time).succeed()).doesNotContain("Warning");
        assertThat(lab.on(leader, connect + "idle")).isEqualTo("1\n");

        // The drop waits for a checkpoint, and another transaction commits meanwhile.
        String drop =
                lab.on(
                        leader,
                        """
                        pid=$(psql -Atc "select pid from pg_stat_activity where backend_type = 'checkpointer'")
                        trap 'kill -CONT $pid' EXIT
                        kill -STOP $pid
                        dropdb busy &
                        until psql -Atc "select xmax from pg_database where datname = 'busy'" | grep -vx 0; do sleep 0.1; done
                        psql -qc 'create table meanwhile ()'
                        kill -CONT $pid
                        wait
                        """);
        String output = lab.restore("--to-xid", drop.strip(), "--exclusive").succeed();
        assertThat(output).contains("database \"busy\" is unusable");
        lab.restore(offer(output)).succeed();
        assertThat(lab.on(leader, connect + "busy")).isEqualTo("1\n");

        assertThat(lab.restore("--to-xid", drop.strip(), "--exclusive", "--promote").succeed())
                .contains("database \"busy\" is unusable");
    }

    @Test
    void showsTheProgressOfAStepOnlyForThatStep() throws Exception {
        lab.start(LabBackupTool.COMMAND, 15, 1);
        lab.members.script(
                "restore-backup", Files.readString(lab.file("restore-backup")) + "sleep 14");
        lab.members.configure(
                Map.of(
                        "parameters",
                        Map.of("archive_command", "sleep 3 && cp %p ../backup/wal/%f")));
        assertThat(lab.restore("--to-end").succeed())
                .containsPattern("restore a base backup.*: [\\d.]+ MB")
                .doesNotContainPattern("replay WAL.*: [\\d.]+ MB");
    }

    @Test
    void forksBeforeATimelineSwitchAndNamesTheOtherBranchesInARebuild() throws Exception {
        Node node = lab.start(LabBackupTool.COMMAND, 15, 1);
        String time = RestoreLab.now(node);
        lab.archive(node);
        lab.archive(node);
        // Timelines 2 and 4 fork from timeline 1, and timeline 3 continues it.
        assertThat(lab.restore("--to-time", time, "--promote").succeed())
                .doesNotContain("--timeline");
        lab.archive(node);
        lab.restore("--rollback").succeed();
        lab.restore("--finish").succeed();
        lab.archive(node);
        lab.restore("--to-time", time, "--promote").succeed();
        lab.restore("--finish").succeed();
        lab.archive(node);
        assertThat(lab.members.shell("grep . backup/wal/00000004.history | cut -f1"))
                .isEqualTo("1\n");
        lab.loseAllNodes();
        lab.startEmptyMembers();

        assertThat(lab.restore("--to-end").succeed())
                .contains("has followed timeline 4", "does not contain: 1, 2, 3.");
        assertThat(lab.restore("--to-end", "--timeline=3").succeed())
                .doesNotContain("has followed");
    }

    @Test
    void keepsThePrimaryRunningIfReplayIsPausedOnTheRestoringMember() throws Exception {
        Node leader = lab.start(LabBackupTool.COMMAND, 12, 2);
        Node host = cluster.node("node2");
        // Early releases of PostgreSQL 12 cannot restore beside a tablespace.
        leader.execute("drop table orders, spaced");
        leader.execute("drop tablespace extra");
        lab.backUp(leader);
        cluster.await(
                "the drop on the standby",
                () -> host.value("select count(*) from pg_tablespace").equals("2"));
        long postmaster = leader.postmaster();
        host.value("select pg_wal_replay_pause()");

        assertThat(lab.restore("--to-end", "--promote").fail()).contains("replay is paused");
        assertThat(leader.postmaster()).isEqualTo(postmaster);

        host.value("select pg_wal_replay_resume()");
        lab.restore("--promote").succeed();
        assertThat(lab.members.awaitSettled()).isSameAs(host);
    }

    @Test
    void rebuildsWithSeparateDirectoriesForWalAndConfiguration() throws Exception {
        Node node = lab.start(LabBackupTool.COMMAND, 15, 1);
        node.stop();
        lab.members.shell(
                "mkdir conf; mv node1/pg_*.conf node1/postgresql.conf node1/postgresql.base.conf conf; echo \"shared_preload_libraries = 'auto_explain'\" >>conf/postgresql.base.conf");
        node.editConfiguration("\npostgresql:", "\npostgresql:\n  config_dir: " + lab.file("conf"));
        node.start();
        lab.backUp(cluster.awaitPrimary(cluster.nodes()));
        lab.archive(node);
        node.kill();
        lab.members.shell(
                "rm -r conf node1 node1-space/*; answer='demo\\nYes I am aware\\nnode1' matriarchctl remove demo");
        node.editConfiguration("\nbootstrap:", "\nunused:");
        lab.startEmptyMembers();

        lab.restore("--to-end").succeed();
        assertThat(lab.queryRestored("show shared_preload_libraries")).isEqualTo("auto_explain");
        lab.restore("--promote").succeed();

        assertThat(node.value("select count(*) from orders")).isEqualTo("1000");
        assertThat(Files.readSymbolicLink(lab.file("node1/pg_wal"))).hasFileName("node1-wal");
        assertThat(lab.members.shell("ls node1-wal.saved-*")).containsPattern("\\p{XDigit}{24}");
    }

    @Test
    void survivesAKillInEachStep() throws Exception {
        Node leader = lab.start(LabBackupTool.COMMAND, 17, 2);
        Node host = cluster.node("node2");
        String time = RestoreLab.now(leader);
        leader.execute("drop table orders");
        String script = Files.readString(lab.file("restore-backup"));
        lab.members.script("restore-backup", script + "kill -9 $$");
        assertThat(lab.restore("--to-time", time).fail()).contains("exit code 137");
        lab.members.script("restore-backup", script);
        host.clearLog();

        Process command = lab.restore("--to-time", time, "--promote").process();
        Set<Long> commits = Set.of();
        for (String step :
                List.of("fetch", "replay", "prepare", "stop", "switch", "start", "rejoin")) {
            Node node = step.equals("rejoin") ? leader : host;
            cluster.await(
                    "step " + step, () -> !node.logLines("began step \"" + step + "\"").isEmpty());
            node.killDaemon();
            command.destroyForcibly();
            commits = step.equals("stop") ? lab.members.commits() : commits;
            node.start();
        }
        cluster.await("the end of the run", () -> !lab.members.run(host).containsKey("owner"));
        assertThat(lab.members.awaitSettled().value("select count(*) from orders"))
                .isEqualTo("1000");

        lab.restore("--rollback").succeed();
        lab.members.expectOnly(commits);
        assertThat(lab.verify().value("select to_regclass('orders') is null")).isEqualTo("t");
        lab.restore("--finish").succeed();
        lab.verifyClean();
    }

    @Test
    void givesBackASmallDiskAndReplacesAnEmptyCluster() throws Exception {
        Assumptions.assumeTrue(
                System.getProperty("user.name").equals("root"), "mounting needs root");
        Node node = lab.start(LabBackupTool.COMMAND, 14, 1);
        String disk = Files.createDirectory(lab.file("node1.restore")).toString();
        assertThat(
                        new ProcessBuilder("mount", "-t", "tmpfs", "-o", "size=20M", "tmpfs", disk)
                                .start()
                                .waitFor())
                .isZero();
        try {
            assertThat(lab.restore("--to-end", "--promote", "--check").fail())
                    .contains("different mounts");
            assertThat(lab.restore("--to-end").fail())
                    .containsPattern("not enough disk space|No space left");
            assertThat(lab.file("node1.restore/restored")).doesNotExist();
            lab.restore("--discard").succeed();
        } finally {
            assertThat(new ProcessBuilder("umount", "--lazy", disk).start().waitFor()).isZero();
        }

        Files.delete(Path.of(disk));

        // The restart begins timeline 2, which the empty cluster does not know.
        node.stop();
        node.start();
        cluster.awaitPrimary(cluster.nodes()).execute("insert into orders values (1001)");
        assertThat(lab.archive(node)).startsWith("00000002");
        node.kill();
        lab.members.shell(
                "rm -r node1 node1-wal node1-space/*; touch node1.bootstrap; answer='demo\\nYes I am aware\\nnode1' matriarchctl remove demo");
        node.editConfiguration("archive_mode: 'on'", "archive_mode: 'off'");
        node.start();
        lab.members.awaitSettled();

        assertThat(lab.restore("--to-end").fail()).contains("another system identifier");
        lab.restore("--to-end", "--backup=latest", "--promote").succeed();
        assertThat(node.value("select count(*) from orders")).isEqualTo("1001");
        assertThat(lab.archive(node)).startsWith("00000003");

        lab.members.ctl("pause", "demo", "--wait").succeed();
        lab.on(node, "pg_ctl stop -D node1");
        cluster.await(
                "the release of the lease",
                () ->
                        !node.logLines("removed leader lock").isEmpty()
                                && node.status("/leader") != 200);
        assertThat(lab.restore("--finish").fail()).contains("--abandon");
        lab.restore("--abandon").succeed();
        lab.members.awaitSettled();
        assertThat(lab.restore("--to-end", "--promote").fail())
                .contains("is left from an earlier restore");
        lab.restore("--discard").succeed();
        assertThat(lab.file("node1.restore/previous/global/pg_control")).exists();
    }
}
