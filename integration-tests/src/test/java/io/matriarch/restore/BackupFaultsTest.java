package io.matriarch.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabPlan;
import io.matriarch.problems.Operator;
import io.matriarch.upgrade.UpgradeLab;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Each fault of the backups raises a problem, which ends after the repair. Scheduled tests yield.
 */
@Tag("long")
class BackupFaultsTest {
    private static final String WINDOW = "You can restore ";
    private static final String SKIPPED = "No restore test was run";

    @RegisterExtension final RestoreLab lab = new RestoreLab();
    private final TestCluster cluster = lab.cluster;
    private final Operator operator = new Operator(cluster);
    private String settings = "tool:";

    @Test
    void withPgBackRest() throws Exception {
        Node leader = lab.start(LabBackupTool.PGBACKREST, 15, 1);
        injectFaults(
                leader,
                "pgbackrest/backup/demo/2*F",
                () -> lab.members.shell("chmod 0 pgbackrest"),
                () -> lab.members.shell("chmod 750 pgbackrest"));

        assertThat(leader.request("GET", "/patroni", "").body())
                .contains("\"full_backup_due\": false");
        lab.on(leader, "pgbackrest --stanza=demo --type=full --repo1-retention-full=2 backup");
        lab.members.shell("rm -r $(ls -d pgbackrest/backup/demo/2* | tail -n 1)");
        assertThat(lab.restore("--to-end", "--promote").succeed()).contains("files were deleted");
        cluster.await(
                "a due backup",
                () ->
                        leader.request("GET", "/patroni", "")
                                .body()
                                .contains("\"full_backup_due\": true"));
        lab.backUp(leader);
        cluster.await(
                "no due backup",
                () ->
                        leader.request("GET", "/patroni", "")
                                .body()
                                .contains("\"full_backup_due\": false"));
    }

    @Test
    void walThatAnOverrideHasSkippedMakesABackupDue() throws Exception {
        Node leader = lab.start(LabBackupTool.PGBACKREST, 15, 1);
        awaitWindow(leader);
        assertThat(runBackupJob(leader)).contains("No backup is due");

        leader.execute("alter system set archive_command = '/bin/true'");
        leader.execute("select pg_reload_conf()");
        awaitOnly(leader, "archiving_overridden");
        leader.execute("insert into orders values (0)");
        String skipped = leader.value("select pg_walfile_name(pg_switch_wal())");
        cluster.await(
                "a listing with the gap",
                () -> leader.request("GET", "/explain", "").body().contains("archive_gap"));
        assertThat(Operator.unwrapped(awaitOnly(leader, "archiving_overridden", "archive_gap")))
                .contains("Later commits cannot be restored", skipped)
                .doesNotContain("any time");
        assertThat(runBackupJob(leader)).contains("A backup is due, but ALTER SYSTEM");

        // Without the segment, no member can close the gap.
        Files.delete(leader.dataDirectory().resolve("pg_wal").resolve(skipped));
        leader.execute("alter system reset archive_command");
        lab.members.ctl("reload", "demo", "--force").succeed();
        awaitOnly(leader, "archive_gap");
        assertThat(runBackupJob(leader)).doesNotContain("is due");
        assertThat(Operator.unwrapped(awaitOnly(leader)))
                .containsPattern("you can restore only from .*, and from ");
        assertThat(runBackupJob(leader)).contains("No backup is due");
    }

    /** The daily backup is half a day away. */
    private String runBackupJob(Node leader) throws Exception {
        return lab.on(
                leader,
                "matriarchctl --members 127.0.0.1:"
                        + cluster.lab().member(leader.name()).restPort()
                        + " backup-if-due demo --pgbackrest-config $PGBACKREST_CONFIG --hour $((($(date +%-H) + 12) % 24)) 2>&1 || true");
    }

    @Test
    void withBarman() throws Exception {
        injectFaults(
                lab.start(LabBackupTool.BARMAN, 15, 1),
                "barman/demo/base/2*",
                () -> Files.move(lab.file("node1-home/.barman.conf"), lab.file("hidden")),
                () -> Files.move(lab.file("hidden"), lab.file("node1-home/.barman.conf")));
    }

    private void injectFaults(
            Node leader, String backups, Callable<?> cutOff, Callable<?> reconnect)
            throws Exception {
        awaitWindow(leader);
        assertThat(ifDue().succeed()).contains("test_interval is not set");

        // A stopped timer, for backups and for tests.
        configure("backup_max_age: 1, test_interval: 1");
        assertThat(awaitOnly(leader, "backup_too_old", "restore_test_overdue")).contains(WINDOW);
        configure("backup_max_age: 1h, test_interval: 1h");
        assertThat(ifDue().succeed()).contains("test has passed");
        assertThat(ifDue().succeed()).contains("none is due");
        awaitWindow(leader);

        // No WAL record touches the table pg_proc of template0, so replay would not notice.
        lab.members.shell(
                "printf damage | dd of=$(find %s -path '*/base/4/1255' -o -path '*/base/4/1255.lz4' | tail -1) bs=1 seek=9000 conv=notrunc"
                        .formatted(backups));
        configure("test_interval: 1");
        assertThat(ifDue().fail()).containsPattern("base/4/1255|lz4 error");
        assertThat(awaitOnly(leader, "restore_test_failed").replaceAll("\\s+", " "))
                .contains("do not rely");
        lab.verifyClean();
        configure("test_interval: 1h");
        lab.backUp(leader);
        assertThat(ifDue().succeed()).contains("test has passed");
        awaitWindow(leader);

        lab.members.shell("rm -r " + backups);
        assertThat(ifDue().succeed()).contains("no backup yet");
        assertThat(awaitOnly(leader, "backup_missing")).contains("Nothing can be restored");
        assertThat(leader.request("GET", "/metrics", "").body())
                .containsPattern("matriarch_backup_newest_timestamp_seconds\\S+ 0(\\.0+)?\n");
        takeASlowFirstBackup(leader);
        awaitWindow(leader);

        cutOff.call();
        cluster.await(
                "the problem",
                () ->
                        leader.request("GET", "/explain", "")
                                .body()
                                .contains("backup_repository_unreadable"));
        assertThat(leader.request("GET", "/metrics", "").body())
                .containsPattern("matriarch_backup_repository_readable\\S+ 0\n");
        reconnect.call();
        awaitWindow(leader);
    }

    /** The backup waits for its checkpoint. */
    private void takeASlowFirstBackup(Node leader) throws Exception {
        String checkpointer =
                leader.value(
                        "select pid from pg_stat_activity where backend_type = 'checkpointer'");
        lab.members.shell("kill -STOP " + checkpointer);
        try {
            lab.on(
                    leader,
                    "("
                            + (lab.tool() == LabBackupTool.BARMAN
                                    ? "barman backup demo --wait"
                                    : lab.tool().backup)
                            + ") >slow-backup.log 2>&1 &");
            cluster.await(
                    "the backup",
                    () ->
                            leader.request("GET", "/explain", "")
                                    .body()
                                    .contains("first_backup_running"));
            assertThat(awaitOnly(leader)).contains("the first backup is running");
        } finally {
            lab.members.shell("kill -CONT " + checkpointer);
        }
    }

    @Test
    void aToolThatHangsIsEndedAndDelaysNoSwitchover() throws Exception {
        Node first = lab.start(LabBackupTool.PGBACKREST, 15, 2);
        Node second = cluster.others(first).get(0);
        useToolThatWaitsFor("info");
        cluster.await("the backup tool", () -> Files.exists(lab.file("waiting")));

        lab.members.ctl("switchover", "demo", "--force").succeed();
        assertThat(awaitOnly(second)).doesNotContain(WINDOW);
        cluster.await(
                "the deadline",
                () ->
                        second.request("GET", "/explain", "")
                                .body()
                                .contains("did not finish within"));
        awaitOnly(first, "backup_repository_unreadable");

        Files.delete(lab.file("hold"));
        awaitWindow(second);
        assertThat(first.request("GET", "/overview", "").body()).contains("restorable_from");
    }

    @Test
    void aScheduledTestRunsOnceAndYields() throws Exception {
        Node leader = lab.start(LabBackupTool.PGBACKREST, 15, 2);
        useToolThatWaitsFor("restore");

        List<UpgradeLab.Command> timers = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            String log = "timer-" + i + ".log";
            timers.add(
                    new UpgradeLab.Command(
                            cluster.lab()
                                    .startBeside(
                                            cluster.lab()
                                                    .toolOf(
                                                            LabPlan.Product.MATRIARCH,
                                                            "restore",
                                                            "demo",
                                                            "--test",
                                                            "--if-due"),
                                            log),
                            lab.file(log)));
        }
        awaitTool();
        cluster.await(
                "the timer that has lost",
                () -> timers.stream().filter(it -> it.process().isAlive()).count() == 1);
        assertThat(lab.host()).isNotEqualTo(leader);
        assertThat(lab.members.ctl("restart", "demo", "--rolling", "--dry-run").succeed())
                .contains("would be cancelled");
        assertThat(lab.members.ctl("restart", "demo", "--rolling", "--force").succeed())
                .contains("is cancelled first");
        assertThat(timers.get(0).succeed() + timers.get(1).succeed())
                .containsOnlyOnce("cancelled by another command");
        lab.verifyClean();

        UpgradeLab.Command timer = ifDue();
        awaitTool();
        UpgradeLab.Command real = lab.restore("--to-end");
        assertThat(timer.succeed()).contains("cancelled by another command");
        Files.delete(lab.file("hold"));
        real.succeed();
        assertThat(ifDue().succeed()).contains(SKIPPED);
        assertThat(lab.queryRestored("select count(*) from orders")).isEqualTo("1000");
        lab.restore("--discard").succeed();

        survivesKillsAndASwitchover();
    }

    private void survivesKillsAndASwitchover() throws Exception {
        Node leader = lab.members.awaitSettled();
        Node standby = cluster.others(leader).get(0);
        Files.createFile(lab.file("hold"));
        Files.deleteIfExists(lab.file("waiting"));
        UpgradeLab.Command timer = ifDue();
        awaitTool();
        timer.process().descendants().forEach(ProcessHandle::destroyForcibly);
        timer.process().destroyForcibly();
        standby.killDaemon();
        lab.members.restart(standby);
        awaitTool();
        lab.members.awaitSettled();
        lab.members.ctl("switchover", "demo", "--force").succeed();
        Files.delete(lab.file("hold"));
        cluster.await(
                "the end of the test",
                () ->
                        String.valueOf(lab.members.run(standby).get("hint"))
                                .contains("test has passed"));

        configure("test_interval: 1h");
        assertThat(ifDue().succeed()).contains("is discarded", "none is due");
        lab.verifyClean();
        lab.verify();
    }

    /**
     * That command of pgBackRest creates the file "waiting", and waits while the file "hold"
     * exists.
     */
    private void useToolThatWaitsFor(String command) throws Exception {
        Files.createFile(lab.file("hold"));
        String script =
                "case $2 in %1$s) touch %2$s/waiting; while [ -e %2$s/hold ]; do sleep 0.2; done;; esac; exec pgbackrest \"$@\""
                        .formatted(command, lab.members.directory());
        configure(
                "command: "
                        + lab.members.script("slow-tool", script)
                        + (command.equals("restore") ? ", test_interval: 1" : ""));
    }

    private void awaitTool() {
        cluster.await("the backup tool", () -> Files.deleteIfExists(lab.file("waiting")));
    }

    /** Replaces the earlier call's settings in the section "restore" of all members. */
    private void configure(String next) throws Exception {
        for (Node node : cluster.nodes()) {
            node.editConfiguration("restore: {" + settings, "restore: {" + next + ", tool:");
        }
        settings = next + ", tool:";
        lab.members.ctl("reload", "demo", "--force").succeed();
    }

    private UpgradeLab.Command ifDue() throws Exception {
        return lab.restore("--test", "--if-due");
    }

    private String awaitOnly(Node node, String... codes) throws Exception {
        Stream<String> always =
                cluster.nodes().size() == 1 ? Stream.of("no_failover_candidate") : Stream.empty();
        return operator.awaitOnly(
                node, Stream.concat(always, Stream.of(codes)).toArray(String[]::new));
    }

    private void awaitWindow(Node leader) throws Exception {
        cluster.await(
                "the window",
                () -> leader.request("GET", "/explain", "").body().contains("restorable_from"));
        assertThat(awaitOnly(leader)).contains(WINDOW).doesNotContain("Hint");
    }
}
