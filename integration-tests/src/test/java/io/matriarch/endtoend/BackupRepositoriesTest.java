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

/**
 * The section {@code backup} with each kind of repository, on hosts with systemd. The admin host is
 * also the repository host and the S3 server. Each test has one cluster for many checks.
 */
class BackupRepositoriesTest {
    private static final List<String> NODES = List.of("node1", "node2", "node3");
    private static final String TOOL =
            "cd /; runuser -u postgres -- pgbackrest --config=/etc/matriarch/backup-demo/pgbackrest.conf --stanza=demo ";
    private static final String JOB = "systemctl start matriarch-demo-backup";
    private static final String PASSED = "The restore test has passed";

    /** The setup from the manual of the releases without the section. */
    private static final String BY_HAND =
            """
            nodes='192.168.1.11 192.168.1.12 192.168.1.13'
            keys=$(mktemp -d)
            ssh-keygen -q -t ed25519 -N '' -f $keys/id_ed25519
            cp $keys/id_ed25519.pub $keys/authorized_keys
            cp .ssh/known_hosts $keys
            for host in $nodes 192.168.1.20; do
                tar -cC $keys . | ssh $host "runuser -l postgres -c 'mkdir -p .ssh && tar -xC .ssh'"
            done
            printf '%s\\n' [global] repo1-path=/var/lib/pgbackrest repo1-retention-full=2 compress-type=zst start-fast=y [demo] >/etc/pgbackrest.conf
            for n in 1 2 3; do
                printf '%s\\n' [global] repo1-host=192.168.1.20 repo1-host-user=postgres [demo] pg1-path=/var/lib/postgresql/demo |
                    ssh 192.168.1.1$n 'cat >/etc/pgbackrest.conf'
                printf '%s\\n' pg$n-host=192.168.1.1$n pg$n-path=/var/lib/postgresql/demo >>/etc/pgbackrest.conf
            done
            runuser -l postgres -c 'pgbackrest --stanza=demo stanza-create'
            mkdir -p /etc/cron.d
            echo '30 2 * * 0 postgres pgbackrest --stanza=demo --type=full backup' >/etc/cron.d/pgbackrest
            echo '  restore: {tool: pgbackrest}' >>demo/cluster.yml
            matriarchctl apply demo --force
            matriarchctl -c demo/matriarchctl.yml edit-config demo --force --apply - <<END
            postgresql:
              parameters: {archive_mode: 'on', archive_timeout: 60s, archive_command: pgbackrest --stanza=demo archive-push %p}
              recovery_conf: {restore_command: pgbackrest --stanza=demo archive-get %f %p}
            END
            matriarchctl -c demo/matriarchctl.yml restart demo --rolling --pending --force
            runuser -l postgres -c 'pgbackrest --stanza=demo --type=full backup'
            """;

    private static final String START_S3 =
            """
            mkdir -p s3/demo-backups certs
            cp /etc/s3.key certs/private.key
            cp /etc/s3.crt certs/public.crt
            systemd-run --unit s3 -E MINIO_UPDATE=off -E MINIO_BROWSER=off -E MINIO_ROOT_USER=demo-user -E MINIO_ROOT_PASSWORD=right-secret \\
                minio server --address 192.168.1.20:9000 --certs-dir /root/certs /root/s3
            """;

    @TempDir private static Path root;
    private static String oldBinDir;

    @TempDir private Path directory;
    private SshHosts hosts;

    @BeforeAll
    static void installPackages() throws Exception {
        SshHosts.createRoot(
                root,
                """
                        apt-get install -y pgbackrest
                        openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=s3 -keyout /etc/s3.key -out /etc/s3.crt \\
                            -addext subjectAltName=DNS:192.168.1.20,IP:192.168.1.20
                        """);
        Release.shell("cp \"$(../dev/s3-server)\" \"$1/usr/local/bin\"", root);
        // Debian 12's pgBackRest knows no version after 15, so the upgrade begins with 14.
        oldBinDir = Release.shell("../dev/postgresql 14 2>/dev/null").strip();
        Release.shell(
                "tar -c --ignore-failed-read \"$1\" /usr/share/postgresql/14 | tar -xC \"$2\"",
                Path.of(oldBinDir).getParent(),
                root);
    }

    @BeforeEach
    void boot() throws Exception {
        hosts = new SshHosts(directory, root);
        hosts.boot(3);
    }

    @AfterEach
    void stopHosts() throws IOException {
        hosts.close();
    }

    @Test
    @Tag("long")
    void onARepositoryHost() throws Exception {
        generate("--backup 192.168.1.20");
        hosts.on("node2", "mv /usr/bin/pgbackrest .");
        assertThat(hosts.refused(APPLY)).contains("node2: the package pgbackrest is not installed");
        hosts.on("node2", "test ! -e /etc/matriarch/backup-demo; mv pgbackrest /usr/bin");

        assertThat(apply("")).contains(PASSED).doesNotContain("restart");
        assertThat(backups(ADMIN)).hasSize(1);
        hosts.admin("! openssl verify -CAfile demo/ca.crt /etc/matriarch/backup-demo/tls.pem");
        hosts.sql(hosts.primary(), "create table orders as select generate_series(1, 1000) id");

        loseThePrimaryDuringABackup();
        failOverWhileTheRepositoryHangs();
        surviveAnOutageOfTheRepository();
        repairTimersAndFiles();

        String oldCa = hosts.on(ADMIN, "cat /etc/matriarch/backup-demo/tls-ca.crt");
        hosts.admin(APPLY + "--add-ca");
        apply("--switch-ca");
        assertThat(hosts.on(ADMIN, "cat /etc/matriarch/backup-demo/tls-ca.crt"))
                .isNotEqualTo(oldCa);
        // The newest backup is after the target, so it ends up on an abandoned timeline.
        String target = hosts.sql(hosts.primary(), "select pg_create_restore_point('target')");
        hosts.admin(TOOL + "--type=diff backup");
        hosts.admin(CTL + "restore demo --promote --force --to-lsn " + target);
        hosts.admin(CTL + "restore demo --finish --force");
        awaitBackups(ADMIN, 4);
        assertThat(hosts.on(ADMIN, "journalctl -u matriarch-demo-backup -n 3"))
                .contains("No backup is due")
                .doesNotContain("Warning");
        assertThat(hosts.sql(hosts.primary(), "select count(*) from orders")).isEqualTo("1000");
    }

    /** The backup waits for the archive while the archiver is frozen. */
    private void loseThePrimaryDuringABackup() throws Exception {
        String primary = hosts.primary();
        hosts.admin(
                "systemctl stop matriarch-demo-backup.timer; rm -r /var/lib/pgbackrest/backup/demo/2*");
        awaitExplain(text -> text.contains("backup_missing"));
        hosts.on(
                primary,
                "kill -STOP "
                        + hosts.sql(
                                primary,
                                "select pid from pg_stat_activity where backend_type = 'archiver'"));
        hosts.admin(JOB + " --no-block");
        until(
                () -> hosts.on(ADMIN, "journalctl -u matriarch-demo-backup -n 1"),
                text -> text.contains("check archive for"));
        hosts.lose(primary);
        until(
                () -> hosts.on(ADMIN, "systemctl is-failed matriarch-demo-backup || true"),
                "failed"::equals);

        hosts.add("node4", SshHosts.address(4));
        hosts.edit(text -> text.replace("192.168.1.1" + primary.substring(4), SshHosts.address(4)));
        apply("");
        assertThat(backups(ADMIN)).filteredOn(it -> it.contains("full backup")).hasSize(1);
        awaitExplain(text -> text.contains("has no problems"));
    }

    private void failOverWhileTheRepositoryHangs() throws Exception {
        String former = hosts.primary();
        hosts.admin("systemctl kill --signal=STOP matriarch-demo-pgbackrest");
        hosts.on(former, "systemctl stop matriarch");
        hosts.sql(hosts.awaitSuccessorOf(former), "update orders set id = id");
        hosts.on(former, "systemctl start matriarch");
        awaitExplain(text -> text.contains("archiver_failing"));
        hosts.admin("systemctl kill --signal=CONT matriarch-demo-pgbackrest");
        awaitExplain(text -> text.contains("has no problems"));
    }

    private void surviveAnOutageOfTheRepository() throws Exception {
        hosts.admin(
                "systemctl stop matriarch-demo-{pgbackrest,backup.timer}; rm -r /var/lib/pgbackrest/backup/demo/2*");
        hosts.sql(hosts.primary(), "select pg_switch_wal()");
        hosts.admin(CTL + "switchover demo --force");
        awaitExplain(text -> text.contains("backup_repository_unreadable"));
        hosts.admin("systemctl start matriarch-demo-pgbackrest");
        awaitBackups(ADMIN, 1);
        awaitExplain(text -> text.contains("has no problems"));
    }

    private void repairTimersAndFiles() throws Exception {
        hosts.admin("echo process-max=2 >>/etc/matriarch/backup-demo/pgbackrest.conf");
        assertThat(hosts.refused(APPLY)).contains("pgbackrest.conf on 192.168.1.20 was edited");
        assertThat(apply("--overwrite")).contains("start the backup timers on 192.168.1.20");
        assertThat(backups(ADMIN)).hasSize(2);
    }

    @Test
    @Tag("long")
    void fromAHandWrittenSetupToASharedDirectory() throws Exception {
        // This build of PostgreSQL has another default than Debian's pgBackRest.
        hosts.admin(
                "echo 'postgresql: {parameters: {unix_socket_directories: /run/postgresql}}' >socket.yml");
        generate("--settings socket.yml --bin-dir " + oldBinDir);
        hosts.admin(APPLY);
        hosts.admin(BY_HAND);
        assertThat(hosts.admin(APPLY)).contains("Nothing to do");
        String own = hosts.on("node1", "cat /etc/pgbackrest.conf");

        setSection("{host: 192.168.1.20}");
        assertThat(hosts.refused(APPLY)).contains("its own postgresql.parameters.archive_command");
        assertThat(apply("--overwrite"))
                .contains("/etc/cron.d/pgbackrest", PASSED)
                .doesNotContain("create the stanza");
        assertThat(backups(ADMIN)).isNotEmpty();

        hosts.on("node1", "chown postgres /mnt/shared");
        setSection("{path: /mnt/shared}");
        assertThat(hosts.refused(APPLY))
                .contains("node1 could not use the repository /mnt/shared: it is on a local disk");
        setSection("{path: /var/lib/pgbackrest, allow_local_disk: true}");
        assertThat(hosts.refused(APPLY)).contains("is not the same directory as on node1");
        setSection("{path: /mnt/shared, allow_local_disk: true}");
        assertThat(apply("")).contains("192.168.1.20:/var/lib/pgbackrest is kept", PASSED);
        hosts.admin(
                "test ! -e /etc/matriarch/backup-demo; ls -d /var/lib/pgbackrest/backup/demo/*F");

        upgradeAndLetTheTimersBackUp();

        hosts.edit(text -> text.replaceFirst("(?m)^backup:.*\n", ""));
        apply("");
        assertThat(hosts.on("node1", "ls /etc/matriarch /etc/systemd/system"))
                .doesNotContain("demo");
        assertThat(hosts.on("node1", "cat /etc/pgbackrest.conf")).isEqualTo(own);
        assertThat(hosts.on("node1", "ls -d /mnt/shared/backup/demo/*F").lines()).hasSize(2);
    }

    private void upgradeAndLetTheTimersBackUp() throws Exception {
        String binDir = "/usr/lib/postgresql/15/bin";
        hosts.admin(CTL + "upgrade demo --force --bin-dir " + binDir);
        hosts.admin(CTL + "upgrade demo --force --finish");
        for (String node : NODES) {
            hosts.on(
                    node,
                    """
                    mkdir /run/systemd/system/matriarch-demo-backup.timer.d
                    printf '%s\\n' [Timer] 'OnCalendar=*:*:0/20' AccuracySec=1 >/run/systemd/system/matriarch-demo-backup.timer.d/often.conf
                    systemctl daemon-reload
                    """);
        }
        until(() -> backups("node1").size(), count -> count == 2);
        hosts.edit(text -> text.replace(oldBinDir, binDir));
        apply("");
        assertThat(hosts.admin(CTL + "restore demo --test")).contains(PASSED);
    }

    @Test
    @Tag("long")
    void inS3WithEncryption() throws Exception {
        generate("");
        hosts.admin(START_S3);
        until(() -> hosts.on(ADMIN, "journalctl -u s3"), text -> text.contains("API: https://"));
        setSection(
                "{s3: {endpoint: '192.168.1.20:9000', bucket: demo-backups, access_key: demo-user, secret_key: wrong-secret},"
                        + " options: {repo1-storage-ca-file: /etc/s3.crt}}");
        assertThat(hosts.refused(APPLY))
                .contains("could not use the repository", "403")
                .doesNotContain("wrong-secret");
        hosts.edit(text -> text.replace("wrong-secret", "right-secret"));
        String output = apply("");
        String key = hosts.admin("cat demo/backup-encryption.key").strip();
        assertThat(output)
                .contains(PASSED, "demo/secrets/backup-encryption.key")
                .doesNotContain("right-secret", key);
        hosts.sql(hosts.primary(), "create table orders as select generate_series(1, 1000) id");

        hosts.edit(
                text ->
                        text.replace(
                                " options: {repo1", " encryption_key: wrong-key, options: {repo1"));
        assertThat(hosts.refused(APPLY)).contains("check the encryption key");
        hosts.edit(text -> text.replace(" encryption_key: wrong-key,", ""));

        String former = hosts.primary();
        hosts.on(former, "systemctl stop matriarch; systemctl start matriarch");
        awaitExplain(text -> text.contains("has no problems"));
        assertThat(hosts.primary()).isNotEqualTo(former);
        findAndReplaceADamagedBackup(key);
        rebuild();
    }

    private void findAndReplaceADamagedBackup(String key) throws Exception {
        hosts.admin("rm -r s3/demo-backups/pgbackrest/backup/demo/*F/bundle");
        hosts.refused(CTL + "restore demo --test");
        awaitExplain(text -> text.contains("restore_test_failed"));
        hosts.on(hosts.primary(), TOOL + "--type=full backup");
        // A new backup makes the failed test due again.
        hosts.on("node2", "systemctl start matriarch-demo-restore-test");
        awaitExplain(text -> text.contains("has no problems"));
        for (String node : NODES) {
            assertThat(hosts.on(node, "journalctl")).doesNotContain("right-secret", key);
        }
    }

    private void rebuild() throws Exception {
        hosts.sql(hosts.primary(), "insert into orders values (1001)");
        hosts.on(hosts.primary(), TOOL + "check");
        hosts.admin(CTL + "edit-config --force --pg max_connections=123; " + APPLY);
        for (String node : NODES) {
            hosts.lose(node);
        }
        String files = "find s3/demo-backups -type f -printf '%p %T@\\n' | sort";
        String before = hosts.on(ADMIN, files);
        for (int host = 4; host <= 6; host++) {
            hosts.add("node" + host, SshHosts.address(host));
        }
        hosts.edit(
                text ->
                        text.replace(".1.11", ".1.14")
                                .replace(".1.12", ".1.15")
                                .replace(".1.13", ".1.16"));
        List<String> output = apply("").lines().toList();
        assertThat(hosts.on(ADMIN, files)).isEqualTo(before);

        hosts.admin(output.get(output.size() - 1));
        assertThat(hosts.sql(hosts.primary(), "select count(*) from orders")).isEqualTo("1001");
        assertThat(hosts.sql(hosts.primary(), "show max_connections"))
                .as("a setting that is newer than the backup")
                .isEqualTo("123");
        hosts.admin(CTL + "restore demo --finish --force");
        hosts.on(hosts.primary(), TOOL + "--type=diff backup");
        awaitBackups(hosts.primary(), 3);
        // The new hosts are not checked yet, and the result of the last restore test was lost.
        assertThat(apply("")).contains("[3/3] test a restore", PASSED);
    }

    private void generate(String options) throws Exception {
        hosts.admin(SshHosts.installation().get(2).strip() + " " + options);
    }

    private void setSection(String value) throws Exception {
        hosts.edit(text -> text.replaceFirst("(?m)^backup:.*\n", "") + "backup: " + value + "\n");
    }

    /** Also checks that nothing is left for a second run. */
    private String apply(String options) throws Exception {
        String output = hosts.admin(APPLY + options);
        // A busy Raft voter can look unhealthy for a moment. The run may then only wait and check.
        assertThat(hosts.admin(APPLY)).containsPattern("Nothing to do|\\[1/2] wait for");
        return output;
    }

    private List<String> backups(String host) throws Exception {
        return hosts.on(host, TOOL + "info")
                .lines()
                .filter(line -> line.contains(" backup: "))
                .toList();
    }

    /** Runs the timer's job until there are that many backups. One more run must add none. */
    private void awaitBackups(String host, int count) throws Exception {
        until(
                () -> {
                    hosts.on(host, JOB);
                    return backups(host).size();
                },
                found -> found >= count);
        hosts.on(host, JOB);
        assertThat(backups(host)).hasSize(count);
    }

    private void awaitExplain(Predicate<String> condition) {
        until(() -> hosts.machines.type(ADMIN, CTL + "explain").text(), condition);
    }

    private static <T> void until(Callable<T> probe, Predicate<T> condition) {
        await().atMost(Duration.ofMinutes(4))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(4))
                .until(probe, condition);
    }
}
