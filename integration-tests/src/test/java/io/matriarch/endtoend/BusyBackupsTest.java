package io.matriarch.endtoend;

import static io.matriarch.endtoend.SshHosts.ADMIN;
import static io.matriarch.endtoend.SshHosts.APPLY;
import static io.matriarch.endtoend.SshHosts.CTL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The section {@code backup} under load and with faults. The admin host has the repository. */
class BusyBackupsTest {
    private static final String REPOSITORY = "/var/lib/pgbackrest";
    private static final String DATA = "/var/lib/postgresql/demo/";
    private static final String JOB = "systemctl start matriarch-demo-backup";
    private static final String JOB_LOG = "journalctl -u matriarch-demo-backup -o cat -n ";
    private static final String HEALTHY = "has no problems";
    private static final String PASSED = "The restore test has passed";

    /**
     * Makes all backups 10 days old. The file has a SHA-1 of its sections, as if they were JSON.
     */
    private static final String AGE_BACKUPS =
            """
            cd /var/lib/pgbackrest/backup/demo
            perl -MDigest::SHA=sha1_hex -0777 -i -pe '
                s/(backup-timestamp-\\w+":)(\\d+)/$1 . ($2 - 864000)/ge;
                my ($json, $comma) = ("", "");
                for my $line (grep { /./ } split /\\n/, s/\\[backrest]\\nbackrest-checksum=.*\\n//r) {
                    if ($line =~ /^\\[(.*)]$/) { $json .= ($json ? "}," : "") . qq("$1":{); $comma = "" }
                    else { $json .= $comma . $line =~ s/^(.*?)=/"$1":/r; $comma = "," }
                }
                my $sum = sha1_hex("{$json}}");
                s/backrest-checksum=".*"/backrest-checksum="$sum"/' backup.info backup.info.copy
            """;

    @TempDir private static Path root;
    @TempDir private Path directory;
    private SshHosts hosts;

    @BeforeAll
    static void installPackages() throws Exception {
        SshHosts.createRoot(root, "apt-get install -y pgbackrest\n");
    }

    @BeforeEach
    void createCluster() throws Exception {
        hosts = new SshHosts(directory, root);
        hosts.boot(3);
        hosts.admin(
                "mount -t tmpfs -o size=2g,mode=750,uid=postgres,gid=postgres tmpfs " + REPOSITORY);
        hosts.admin(SshHosts.installationWithDatabase().get(2).strip() + " --backup 192.168.1.20");
        assertThat(hosts.admin(APPLY))
                .containsOnlyOnce("Success")
                .containsOnlyOnce("Plan ")
                .contains(PASSED);
        hosts.admin("systemctl stop matriarch-demo-backup.timer");
        hosts.sql(hosts.primary(), "create table orders as select generate_series(1, 1000) id");
    }

    @AfterEach
    void stopHosts() throws IOException {
        hosts.close();
    }

    @Test
    @Tag("long")
    void eachFaultIsReportedAndEndsWithItsRemedy() throws Exception {
        aNewTablespaceMakesABackupDue();
        aDamagedPageIsNamed();
        theCauseOfAnUnreadableRepositoryIsNamed();
        aFailingBackupWaits();
        aSlowLinkIsReported();
        aFullRepositoryIsFreed();
        aFailedCheckRunsAgain();
    }

    private void aNewTablespaceMakesABackupDue() throws Exception {
        for (String node : List.of("node1", "node2", "node3")) {
            hosts.on(node, "install -d -m 700 -o postgres /var/lib/postgresql/space");
        }
        hosts.sql(hosts.primary(), "create tablespace space location '/var/lib/postgresql/space'");
        awaitExplain("a tablespace is newer than all backups", "Only a rebuild can restore");
        hosts.admin(JOB);
        awaitExplain(HEALTHY);
        hosts.admin(JOB);
        assertThat(hosts.admin("matriarchctl list-backups demo").lines())
                .filteredOn(it -> it.contains(" diff "))
                .hasSize(1);
        assertThat(hosts.admin(CTL + "restore demo --test")).contains(PASSED);
    }

    private void aDamagedPageIsNamed() throws Exception {
        String damaged = hosts.primary();
        String file = hosts.sql(damaged, "checkpoint; select pg_relation_filepath('orders')");
        hosts.on(damaged, "printf XXXXXXXX | dd bs=1 seek=9000 conv=notrunc of=" + DATA + file);
        assertThat(hosts.refused("matriarchctl backup demo")).contains("it has damaged pages");
        awaitExplain("backup_damaged", file, "can expire from", "do not rely on this");
        assertThat(hosts.admin("matriarchctl list-backups demo"))
                .containsOnlyOnce("has damaged pages");

        hosts.admin(CTL + "switchover demo --force");
        hosts.admin(CTL + "reinit demo --force --wait " + damaged);
        hosts.admin("matriarchctl backup demo");
        awaitExplain(HEALTHY);
    }

    private void theCauseOfAnUnreadableRepositoryIsNamed() throws Exception {
        hosts.admin("chown root: " + REPOSITORY + "/backup/demo/backup.info*");
        assertThat(hosts.refused("matriarchctl list-backups demo")).contains("Permission denied");
        awaitExplain("Permission denied");
        hosts.admin("chown postgres: " + REPOSITORY + "/backup/demo/backup.info*");
        awaitExplain(HEALTHY);
    }

    private void aFailingBackupWaits() throws Exception {
        String primary = hosts.primary();
        hosts.on(primary, "install -m 600 /dev/null " + DATA + "unreadable");
        hosts.on(primary, "echo text >" + DATA + "unreadable");
        hosts.admin("rm -r " + REPOSITORY + "/backup/demo/*D");
        hosts.refused(JOB);
        hosts.refused(JOB);
        String checkpoints = "select checkpoints_req from pg_stat_bgwriter";
        String before = hosts.sql(primary, checkpoints);
        hosts.refused(JOB);
        assertThat(hosts.admin(JOB_LOG + 8)).contains("the next one waits until");
        assertThat(hosts.sql(primary, checkpoints)).isEqualTo(before);
        hosts.on(primary, "rm " + DATA + "unreadable");
        hosts.admin("matriarchctl backup demo --diff");
        awaitExplain(HEALTHY);
    }

    /** The test does not wait for three minutes, but changes the times of the status files. */
    private void aSlowLinkIsReported() throws Exception {
        String primary = hosts.primary();
        limitLink(primary, 1000);
        writeWal(primary, 3_000_000);
        hosts.on(primary, "touch -c -d '-4 minutes' " + DATA + "pg_wal/archive_status/*.ready");
        awaitExplain("archive_lagging", "the archive lacks the latest WAL");
        assertThat(hosts.on(primary, "ls /run/postgresql/pgbackrest/archive/demo"))
                .isEqualTo("out");
        limitLink(primary, 0);
        awaitExplain(HEALTHY);
    }

    private void aFullRepositoryIsFreed() throws Exception {
        // The first of these expires, and makes room for the backup that apply takes.
        hosts.admin("matriarchctl backup demo; matriarchctl backup demo");
        hosts.admin(AGE_BACKUPS);
        hosts.admin("! cat /dev/zero >" + REPOSITORY + "/filler");
        writeWal(hosts.primary(), 1000);
        hosts.admin(JOB + " || true");
        awaitExplain("backup_repository_full", "lower keep_days", "archiver_failing");
        hosts.edit(text -> text.replace("keep_days: 14", "keep_days: 7"));
        assertThat(hosts.admin(APPLY))
                .contains("delete the backups that keep_days no longer keeps");
        hosts.admin(
                "rm " + REPOSITORY + "/filler; systemctl stop matriarch-demo-backup.timer; " + JOB);
        awaitExplain(HEALTHY);
    }

    private void aFailedCheckRunsAgain() throws Exception {
        hosts.edit(
                text ->
                        text.replace(
                                "keep_days: 7", "keep_days: 7\n  options: {compress-level: 30}"));
        assertThat(hosts.refused(APPLY))
                .contains("pgBackRest rejects an option: '30' is out of range");

        hosts.edit(text -> text.replace("compress-level: 30", "archive-timeout: 5"));
        hosts.admin("chmod -R a-w " + REPOSITORY + "/archive");
        assertThat(hosts.refused(APPLY)).contains("Failed: ");
        assertThat(hosts.refused(APPLY)).contains("check that the primary archives its WAL");
        hosts.admin("chmod -R u+w " + REPOSITORY + "/archive");
        hosts.admin(APPLY);
        assertThat(hosts.admin(APPLY)).contains("Nothing to do");
    }

    @Test
    @Tag("long")
    void aFailoverUnderWritesLeavesNoGap() throws Exception {
        aRunningBackupSurvivesNewFiles();
        String target = loseThePrimaryWithABacklog();
        String rows =
                hosts.sql(hosts.primary(), "select count(*), sum(hashtext(text)) from history");
        hosts.admin(APPLY + "--new-password app");
        assertThat(hosts.admin(CTL + "restore demo --promote --force --to-lsn " + target))
                .contains("--reset-password");
        assertThat(hosts.sql(hosts.primary(), "select count(*), sum(hashtext(text)) from history"))
                .isEqualTo(rows);
        hosts.admin(CTL + "restore demo --finish --force");
        assertThat(hosts.admin(APPLY + "--reset-password app"))
                .contains("login verified")
                .doesNotContain("not verified");
        hosts.admin("matriarchctl backup demo");
        copyForStaging();
    }

    private void aRunningBackupSurvivesNewFiles() throws Exception {
        String primary = hosts.primary();
        writeWal(primary, 1_000_000);
        limitLink(primary, 1000);
        hosts.admin(
                "systemd-run --unit manual --remain-after-exit --working-directory /root matriarchctl backup demo");
        until(
                () -> hosts.admin("matriarchctl list-backups demo"),
                text -> text.contains("A backup is running"));
        hosts.edit(
                text ->
                        text.replace(
                                "keep_days: 14", "keep_days: 14\n  options: {compress-level: 2}"));
        hosts.admin(
                "systemd-run --unit apply --remain-after-exit --working-directory /root " + APPLY);
        until(
                () -> hosts.on(ADMIN, "journalctl -u apply"),
                text -> text.contains("] check that the primary archives"));
        assertThat(hosts.on(ADMIN, "systemctl show -P SubState manual")).isEqualTo("running");
        limitLink(primary, 0);
        for (String unit : List.of("manual", "apply")) {
            until(
                    () -> hosts.on(ADMIN, "systemctl show -P SubState " + unit),
                    state -> !state.equals("running"));
            hosts.admin("journalctl -u %s; systemctl is-active %<s".formatted(unit));
        }
        hosts.admin("systemctl stop matriarch-demo-backup.timer");
    }

    /** Returns the position after the last write. Only the standbys have the WAL of the backlog. */
    private String loseThePrimaryWithABacklog() throws Exception {
        String former = hosts.primary();
        limitLink(former, 1000);
        writeWal(former, 2_000_000);
        assertThat(hosts.on(former, "ls " + DATA + "pg_wal/archive_status/*.ready").lines())
                .hasSizeGreaterThan(4);
        hosts.on(
                former,
                "runuser -u postgres -- setsid -f psql -qc 'insert into history select * from history' >/dev/null 2>&1");
        hosts.lose(former);
        writeWal(hosts.awaitSuccessorOf(former), 1000);
        hosts.add("node4", SshHosts.address(4));
        hosts.edit(text -> text.replace("192.168.1.1" + former.substring(4), SshHosts.address(4)));
        String target = hosts.sql(hosts.primary(), "select pg_create_restore_point('after')");
        hosts.admin(APPLY);
        hosts.admin("systemctl stop matriarch-demo-backup.timer");
        String primary = hosts.primary();
        until(
                () -> hosts.on(primary, "journalctl -u matriarch -o cat"),
                log -> log.contains("checked the WAL archive"));
        awaitExplain(HEALTHY);
        return target;
    }

    private void copyForStaging() throws Exception {
        hosts.add("staging", "192.168.1.21");
        String files =
                "find "
                        + REPOSITORY
                        + " -type f -printf '%p %T@\\n' | grep -v /archive/demo/15 | sort";
        String before = hosts.on(ADMIN, files);
        for (Manual.Block block : Manual.chapter("custom-bootstrap.md", "A copy for staging")) {
            hosts.admin(block.text());
        }
        assertThat(hosts.sql("staging", "select count(*) from orders")).isEqualTo("1000");
        assertThat(hosts.on(ADMIN, files)).isEqualTo(before);
        assertThat(hosts.on("staging", "cat /etc/matriarch/*.yml /etc/matriarch/backup-*/*"))
                .doesNotContain("192.168.1.20");
        awaitExplain(HEALTHY);
    }

    /** Limits what a member sends to the repository; 0 ends the limit. */
    private void limitLink(String node, int kilobytes) throws Exception {
        Release.succeeded(
                hosts.machines.inNetworkOf(
                        node,
                        kilobytes == 0
                                ? "nft delete table ip slow"
                                : "nft 'table ip slow { chain out { type filter hook output priority 0; ip daddr 192.168.1.20 tcp dport != { 22, 5432, 8008, 2222 } tcp sport != { 22, 5432, 8008, 2222 } limit rate over %d kbytes/second drop; }; }'"
                                        .formatted(kilobytes)));
    }

    private void writeWal(String primary, int rows) throws Exception {
        hosts.sql(
                primary,
                """
                set client_min_messages = warning;
                create table if not exists history (text text);
                insert into history select md5(random()::text) from generate_series(1, %d);
                select pg_switch_wal()"""
                        .formatted(rows));
    }

    private void awaitExplain(String... texts) {
        until(
                () -> hosts.machines.type(ADMIN, CTL + "explain").text().replaceAll("\\s+", " "),
                output -> List.of(texts).stream().allMatch(output::contains));
    }

    private static <T> void until(Callable<T> probe, Predicate<T> condition) {
        await().atMost(Duration.ofMinutes(3))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(2))
                .until(probe, condition);
    }
}
