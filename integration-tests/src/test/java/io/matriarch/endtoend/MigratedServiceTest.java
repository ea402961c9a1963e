package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the migration page on a host with a real systemd. */
@Tag("real")
@Tag("long")
class MigratedServiceTest {
    private static final String HOST = "node1";
    private static final String PSQL = "PGPASSWORD=secret psql -h 192.168.1.11 -U postgres -Atc ";
    private static final String START_TIME = PSQL + "'select pg_postmaster_start_time()'";
    private static final String KEEP_NAMES = "Keep Patroni's names";

    private static final String PACKAGES =
            """
            mkdir -p /etc/postgresql-common/createcluster.d
            echo create_main_cluster = false >/etc/postgresql-common/createcluster.d/test.conf
            apt-get install -y --no-install-recommends postgresql-15 etcd-server curl python3-systemd ./*.deb
            """;

    /** The host has no network, so the package must be in the cache for the way back. */
    private static final String PATRONI_PACKAGE =
            """
            echo 'APT::Install-Recommends false;' >/etc/apt/apt.conf.d/no-recommends
            apt-get install -y patroni python3-etcd python3-dnspython
            apt-get install -y --download-only --reinstall patroni
            """;

    private static final String PATRONI_FROM_PYPI =
            """
            for program in patroni patronictl; do
                echo -e "#!/bin/sh\\nPYTHONPATH=/opt/patroni exec python3 /opt/patroni/bin/$program"' "$@"' >/usr/bin/$program
                chmod 755 /usr/bin/$program
            done
            """;

    /**
     * PostgreSQL needs the unit's environment, its ExecStartPre, and a volume that is mounted only
     * on demand.
     */
    private static final String PATRONI =
            """
            install -d -o postgres /volume /srv/pg /etc/patroni
            echo '/volume /srv/pg none bind,noauto' >>/etc/fstab
            mount /srv/pg
            echo PATRONI_SUPERUSER_PASSWORD=secret >/etc/patroni_env.conf
            cat >/etc/patroni/config.yml <<END
            scope: demo
            name: node1
            restapi: {listen: '192.168.1.11:8008', connect_address: '192.168.1.11:8008'}
            etcd3: {host: '127.0.0.1:2379'}
            bootstrap: {dcs: {loop_wait: 2}}
            postgresql:
              listen: 192.168.1.11:5432
              connect_address: 192.168.1.11:5432
              data_dir: /srv/pg/data
              bin_dir: /usr/lib/postgresql/15/bin
              parameters: {unix_socket_directories: /run/sockets}
              pg_hba: [host all all all scram-sha-256, host replication all all scram-sha-256]
              authentication:
                superuser: {username: postgres}
                replication: {username: replicator, password: second}
            END
            cat >/etc/systemd/system/patroni.service <<END
            [Unit]
            After=etcd.service
            [Service]
            Type=%s
            Restart=no
            User=postgres
            EnvironmentFile=-/etc/patroni_env.conf
            ExecStartPre=+install -d -o postgres /run/sockets
            ExecStart=/usr/bin/patroni /etc/patroni/config.yml
            KillMode=process
            TimeoutSec=90
            [Install]
            WantedBy=multi-user.target
            END
            systemctl daemon-reload
            systemctl enable --now patroni
            """;

    private static final String ONLY_EXEC_START =
            """
            systemctl disable --now matriarch
            sed -i s,/usr/bin/patroni,/usr/bin/matriarch, /etc/systemd/system/patroni.service
            systemctl daemon-reload
            systemctl start patroni
            """;

    /** From now on the host has only the unit of the package, and mounts the volume at boot. */
    private static final String PACKAGED_UNIT =
            """
            rm /etc/systemd/system/patroni.service
            sed -i s/,noauto// /etc/fstab
            echo 'd /run/sockets - postgres' >/etc/tmpfiles.d/sockets.conf
            systemctl daemon-reload
            systemctl reenable patroni
            """;

    /** Debian's layout, as its pg_createconfig_patroni would configure it. */
    private static final String SECOND_CLUSTER =
            """
            sed 's/scope: demo/scope: 15-second/; s/8008/8009/g; s/5432/5433/; s,/run/sockets,/run/postgresql,
                s,data_dir: .*,data_dir: /var/lib/postgresql/15/second\\n  config_dir: /etc/postgresql/15/second\\n  use_unix_socket: true,
                s,pg_hba: .,&local all all peer\\, ,
                s,^bootstrap: {,&method: debian\\, debian: {command: /usr/share/patroni/pg_createcluster_patroni}\\, ,' \\
                /etc/patroni/config.yml >/etc/patroni/15-second.yml
            systemctl start patroni@15-second
            """;

    private static final String CLONE =
            "runuser -u postgres -- env -C / PGPASSWORD=second /usr/share/patroni/pg_clonecluster_patroni"
                    + " --scope=15-copy --role=replica --datadir=/var/lib/postgresql/15/copy"
                    + " '--connstring=host=192.168.1.11 port=5433 user=replicator'";

    @TempDir private Path root;
    @TempDir private Path changes;
    private BareMachines machines;

    @Test
    void survivesAReboot() throws Exception {
        BareMachines.createRoot(root, PACKAGES);
        Release.shell(
                "cp -rT \"$(../dev/patroni)\" \"$1\"; chmod -R a+rX \"$1\"",
                root.resolve("opt/patroni"));
        try (BareMachines started = new BareMachines(changes, root, List.of("192.168.1.11"))) {
            machines = started;
            machines.add(HOST);
            Assumptions.assumeTrue(machines.areBooted(), "systemd-nspawn boots no machine here");
            run(PATRONI_FROM_PYPI + PATRONI.formatted("notify"));
            awaitWrite();
            follow("Prepare the systemd service", UnaryOperator.identity());
            follow("Switch to Matriarch", UnaryOperator.identity());

            // A playbook cannot start Patroni, and neither can the next boot.
            assertThat(run("! systemctl enable --now patroni")).contains("Assertion failed");
            machines.reboot(HOST);
            assertThat(awaitWrite()).isEqualTo("2");
            assertThat(run("systemctl show -p MainPID patroni")).isEqualTo("MainPID=0");

            // An upgrade of systemd must not interrupt the keep-alives.
            String keepAlive = "systemctl show -p WatchdogTimestampMonotonic matriarch";
            String before = run("systemctl daemon-reexec; " + keepAlive);
            patiently().until(() -> !run(keepAlive).equals(before));
            assertThat(run("systemctl show -p NRestarts matriarch")).isEqualTo("NRestarts=0");

            run(ONLY_EXEC_START);
            assertThat(awaitWrite()).isEqualTo("3");
        }
    }

    @Test
    void keepsPatronisNames() throws Exception {
        BareMachines.createRoot(root, PACKAGES + PATRONI_PACKAGE);
        try (BareMachines started = new BareMachines(changes, root, List.of("192.168.1.11"))) {
            machines = started;
            machines.add(HOST);
            Assumptions.assumeTrue(machines.areBooted(), "systemd-nspawn boots no machine here");
            run(PATRONI.formatted("simple"));
            awaitWrite();
            String startTime = run(START_TIME);

            follow(KEEP_NAMES, UnaryOperator.identity());
            assertThat(run("patroni --version; patronictl version"))
                    .matches("patroni 4[.0-9]+\npatronictl version 4[.0-9]+");
            assertThat(run("patronictl -c /etc/patroni/config.yml list")).contains("Leader");
            assertThat(run("! apt-get install -y patroni")).contains("cannot remove the package");

            String pid = "systemctl show --value -p MainPID patroni";
            String killed = run(pid);
            run("kill -KILL " + killed);
            patiently().until(() -> !List.of("0", killed).contains(run(pid)));
            assertThat(awaitWrite()).isEqualTo("2");
            assertThat(run(START_TIME)).isEqualTo(startTime);

            usesDebiansUnitsAndScripts();

            startTime = run(START_TIME);
            follow(
                    KEEP_NAMES,
                    text ->
                            text.replaceAll("\\./optional/\\S+", "patroni")
                                    .replace("grep -o", "grep -v"));
            assertThat(awaitWrite()).isEqualTo("4");
            assertThat(run(START_TIME)).isEqualTo(startTime);
        }
    }

    private void usesDebiansUnitsAndScripts() throws Exception {
        run(PACKAGED_UNIT);
        machines.reboot(HOST);
        assertThat(awaitWrite()).isEqualTo("3");

        run(SECOND_CLUSTER);
        patiently().untilAsserted(() -> run("curl -fsS 192.168.1.11:8009/primary"));
        run(CLONE);
        assertThat(run("pg_lsclusters"))
                .containsPattern("15 +second ")
                .containsPattern("15 +copy ");
        assertThat(run("ls /var/lib/postgresql/15/copy")).contains("backup_label");
        assertThat(run("! " + CLONE)).contains("because it is not empty");
        String startMode = "/etc/postgresql/15/copy/start.conf";
        run("rm -r /var/lib/postgresql/15/copy; echo auto >" + startMode + "; " + CLONE);
        assertThat(run("cat " + startMode)).isEqualTo("manual");
        run("systemctl stop patroni@15-second");
    }

    private void follow(String chapter, UnaryOperator<String> change) throws Exception {
        for (Manual.Block block : Manual.chapter("migrating.md", chapter)) {
            run(change.apply(block.text()));
        }
    }

    /** Inserts a row when the member is the primary, and returns the number of rows. */
    private String awaitWrite() throws Exception {
        patiently()
                .untilAsserted(
                        () ->
                                run(
                                        "curl -fsS 192.168.1.11:8008/primary || ! journalctl -n 40 -u matriarch -u patroni"));
        run(PSQL + "'create table if not exists t (); insert into t default values'");
        return run(PSQL + "'select count(*) from t'");
    }

    private static ConditionFactory patiently() {
        return Awaitility.await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofSeconds(1));
    }

    private String run(String command) throws Exception {
        return Release.succeeded(machines.type(HOST, command)).strip();
    }
}
