package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A running server becomes a cluster as the manual says, under writes, and its hosts are patched.
 */
@Tag("long")
class ApplyTakeoverTest {
    private static final String ADDRESS = "192.168.1.100";
    private static final String DEBIAN_SERVER =
            """
            pg_createcluster 15 main
            printf '%s\\n' "listen_addresses = '*'" 'max_connections = 150' >/etc/postgresql/15/main/conf.d/own.conf
            echo 'host postgres app 192.168.1.0/24 scram-sha-256' >>/etc/postgresql/15/main/pg_hba.conf
            systemctl daemon-reload; systemctl start postgresql@15-main
            """;

    /**
     * Laid out like the PGDG's RPM, with a unit that would stop and restart the daemon's server.
     */
    private static final String RPM_SERVER =
            """
            data=/var/lib/pgsql/15/data bin=/usr/lib/postgresql/15/bin; cd /
            runuser -u postgres -- $bin/initdb -D $data --auth-local=peer --auth-host=scram-sha-256
            printf '%s\\n' "listen_addresses = '*'" 'max_connections = 150' >>$data/postgresql.conf
            echo 'host all all 192.168.1.0/24 scram-sha-256' >>$data/pg_hba.conf
            printf '%s\\n' [Service] Type=notify User=postgres Environment=PGDATA=$data "ExecStart=$bin/postgres -D $data" \\
                "ExecStop=$bin/pg_ctl stop" Restart=always KillMode=mixed KillSignal=SIGINT [Install] WantedBy=multi-user.target >/usr/lib/systemd/system/postgresql-15.service
            systemctl enable --now postgresql-15
            """;

    @TempDir private static Path root;
    @TempDir private Path directory;
    private SshHosts hosts;

    @BeforeAll
    static void installPackages() throws Exception {
        SshHosts.createRoot(
                root,
                "apt-get install -y --no-install-recommends keepalived pgbackrest; install -d -o postgres /var/lib/pgsql");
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

    private static List<String> manual() throws IOException {
        return Manual.chapter("existing-servers.md", "With apply")
                .getFirst()
                .text()
                .lines()
                .toList();
    }

    @Test
    void takesOverADebianServerAndPatchesTheHosts() throws Exception {
        hosts.on("node1", DEBIAN_SERVER + "install -d -o postgres /srv/fast/space");
        hosts.sql(
                "node1",
                "create tablespace fast location '/srv/fast/space'; create table kept tablespace fast as select 1 id; alter system set work_mem = '7MB'; select pg_reload_conf()");
        hosts.admin(manual().getFirst());
        Chores chores = new Chores(hosts, "PGSSLMODE=prefer");

        chores.killIn("install the files on node1", "");
        reboot(1);
        chores.failures();
        assertThat(hosts.on("node1", "pg_lsclusters")).contains("online");
        String started = hosts.sql("node1", "select pg_postmaster_start_time()");
        chores.killIn("start the daemon", "");
        assertThat(hosts.sql("node1", "select pg_postmaster_start_time()")).isEqualTo(started);

        assertThat(hosts.admin(manual().getLast()))
                .contains(
                        "wal_log_hints: off -> on",
                        "restart PostgreSQL on node1",
                        "The restore test has passed")
                .doesNotContain("max_connections:", "shared_buffers:");
        chores.failures();
        assertThat(hosts.admin(SshHosts.APPLY)).contains("cluster demo matches cluster.yml");
        assertThat(hosts.admin(SshHosts.CTL + "show-config"))
                .contains("synchronous_mode_strict: true");

        patch(chores);
        for (String name : List.of("node1", "node2", "node3")) {
            assertThat(
                            hosts.sql(
                                    name,
                                    "select id from kept; show max_connections; show shared_buffers; show work_mem"))
                    .isEqualTo("1\n150\n128MB\n7MB");
        }
        assertThat(
                        hosts.admin(
                                "PGPASSWORD=app psql -h %s -U app postgres -Atc 'select pg_is_in_recovery()'"
                                        .formatted(ADDRESS)))
                .isEqualTo("f");
    }

    @Test
    void takesOverAServerWithItsOwnUnitAndPassword() throws Exception {
        hosts.on("node1", RPM_SERVER);
        hosts.sql("node1", "alter role postgres password 'known'");
        hosts.admin("echo known | " + manual().getFirst().replaceFirst(" --backup.*", ""));
        Chores chores = new Chores(hosts, "PGSSLMODE=prefer");

        assertThat(hosts.admin(manual().getLast())).contains("Success");
        chores.failures();
        assertThat(hosts.on("node1", "journalctl -u postgresql-15 -u matriarch"))
                .containsOnlyOnce("received fast shutdown request");
        assertThat(hosts.on("node1", "systemctl is-enabled postgresql-15 || :"))
                .isEqualTo("disabled");
        chores.failOver();
        hosts.admin("PGPASSWORD=known psql -h 192.168.1.12 -U postgres -l");
    }

    private void reboot(int host) throws Exception {
        hosts.machines.type("node" + host, "systemctl reboot");
        await().pollInSameThread()
                .atMost(Duration.ofMinutes(2))
                .until(() -> hosts.machines.bootIfOff("node" + host, SshHosts.address(host)));
    }

    /** At first, the rebooted host stays off. */
    private void patch(Chores chores) throws Exception {
        String patch = "matriarchctl patch demo --force --reboot --run 'echo >>/root/patched' ";
        assertThat(hosts.refused(patch + "--timeout 15")).contains("has not come back within 15 s");
        assertThat(hosts.refused(patch)).contains("Cannot run the rolling update");
        assertThat(chores.failures()).isEmpty();

        AtomicInteger reboots = new AtomicInteger(bootAll());
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(
                        () ->
                                assertThat(hosts.admin(patch + "--dry-run || :"))
                                        .contains("Plan for"));
        hosts.on(
                SshHosts.ADMIN,
                "setsid bash -c \"%s; echo exit code \\$?\" >patch.log 2>&1 </dev/null &"
                        .formatted(patch));
        await().pollInSameThread()
                .pollInterval(Duration.ofSeconds(2))
                .atMost(Duration.ofMinutes(8))
                .until(
                        () -> {
                            reboots.addAndGet(bootAll());
                            return hosts.on(SshHosts.ADMIN, "cat patch.log").contains("exit code");
                        });
        assertThat(hosts.admin("cat patch.log")).endsWith("exit code 0");
        assertThat(reboots).hasValue(4);
        assertThat(
                        hosts.sql(
                                hosts.primary(),
                                "select substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8)"))
                .isEqualTo("00000002");
        chores.failures();
    }

    private int bootAll() throws Exception {
        int booted = 0;
        for (int host = 1; host <= 3; host++) {
            booted += hosts.machines.bootIfOff("node" + host, SshHosts.address(host)) ? 1 : 0;
        }
        return booted;
    }
}
