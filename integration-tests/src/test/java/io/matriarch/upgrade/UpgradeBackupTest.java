package io.matriarch.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabPlan;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * pgBackRest with and without the manual's script. Debian 12's pgBackRest knows PostgreSQL 14, but
 * not 17.
 */
@Tag("long")
class UpgradeBackupTest {
    @RegisterExtension final UpgradeLab lab = new UpgradeLab().withMembers(2);
    private final TestCluster cluster = lab.cluster;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void triesTheBackupToolAndSwitchesItsArchive(boolean withCallback) throws Exception {
        Node leader =
                lab.start(
                        LabPlan.Store.ETCD3,
                        13,
                        "archive_mode: 'on'",
                        "archive_command: /bin/true");
        Files.writeString(
                lab.directory().resolve("pgbackrest.conf"),
                """
    [global]
    repo1-path=%1$s/repo
    lock-path=%1$s/lock
    log-level-file=off
    compress-type=none
    start-fast=y
    [demo]
    pg1-path=%1$s/node1
    pg1-socket-path=%1$s
    pg1-port=%2$d
    """
                        .formatted(lab.directory(), cluster.lab().member("node1").postgresPort()));
        String environment = "env PGBACKREST_CONFIG=" + lab.directory() + "/pgbackrest.conf ";
        String tool =
                environment
                        + "PGPASSWORD="
                        + cluster.lab().password()
                        + " pgbackrest --stanza=demo ";
        String callback =
                environment
                        + lab.script(
                                "switch-archive",
                                MajorUpgradeTest.runbook("WAL archive and backups").get(0));
        lab.shell(tool + "stanza-create");
        if (withCallback) {
            lab.configure(
                    Map.of(
                            "callbacks",
                            Map.of(
                                    "on_major_upgrade",
                                    callback,
                                    "on_major_upgrade_check",
                                    callback)));
        } else {
            for (Node node : cluster.nodes()) {
                node.editConfiguration(
                        "\nrestapi:",
                        "\nrestore: {tool: pgbackrest, command: pgbackrest --config="
                                + lab.directory()
                                + "/pgbackrest.conf}\nrestapi:");
            }
            lab.ctl("reload", "demo", "--force").succeed();
        }
        lab.configure(Map.of("parameters", Map.of("archive_command", tool + "archive-push %p")));
        lab.shell(tool + "backup");

        assertThat(lab.upgrade("--bin-dir", UpgradeLab.binDir(17), "--check").fail())
                .contains(
                        withCallback
                                ? "callback on_major_upgrade_check failed"
                                : "pgbackrest stanza-create failed",
                        "unexpected control version");
        assertThat(leader.logLines("on_major_upgrade_check: ").size() > 1).isEqualTo(withCallback);

        // Like a backup that has not yet noticed that PostgreSQL has stopped.
        String holdLock =
                "setsid flock %s/lock/demo-backup.lock sh -c \"tail --pid=$$ -f /dev/null; sleep 15\" >/dev/null 2>&1 &"
                        .formatted(lab.directory());
        String binDir = withCallback ? UpgradeLab.binDir(14) : lab.binDirWith(14, holdLock);
        // Before version 15, pg_upgrade gives the tablespace another OID.
        assertThat(lab.upgrade("--bin-dir", binDir, "--spare=node2").succeed())
                .doesNotContain("needs a new base backup");
        lab.upgrade("--finish").succeed();
        lab.verify(14, cluster.nodes());
        if (!withCallback) {
            cluster.await(
                    "the problem",
                    () ->
                            leader.request("GET", "/problems", "")
                                    .body()
                                    .contains("it is from PostgreSQL 13"));
        }
        assertThat(lab.shell(tool + "check; " + tool + "--type=full backup; " + tool + "info"))
                .contains("wal archive min/max (13)", "wal archive min/max (14)");
    }

    @Test
    void aBackupOfTheOldVersionIsAFailedMethod() throws Exception {
        lab.start(LabPlan.Store.ETCD3, 15);
        Node standby = cluster.node("node2");
        lab.shell(
                "PGPASSWORD=%s %s/pg_basebackup -h 127.0.0.1 -p %d -U replicator -c fast -N -D backup -T $PWD/node1-space=$PWD/backup-space"
                        .formatted(
                                cluster.lab().password(),
                                UpgradeLab.binDir(15),
                                cluster.lab().member("node1").postgresPort()));
        lab.upgrade("--bin-dir", UpgradeLab.binDir(17)).succeed();
        lab.upgrade("--finish").succeed();
        lab.configure(
                Map.of(
                        "create_replica_methods",
                        List.of("old_backup", "basebackup"),
                        "old_backup",
                        Map.of(
                                "command",
                                "cp -aT " + lab.directory() + "/backup " + standby.dataDirectory(),
                                "no_params",
                                true)));

        lab.ctl("reinit", "demo", "node2", "--force").succeed();

        cluster.await(
                "the failed method",
                () ->
                        !standby.logLines("the restored backup has system identifier").isEmpty()
                                || !cluster.lab().daemon("node2").isAlive());
        cluster.lab().checkDaemons();
        lab.verify(17, cluster.nodes());
    }
}
