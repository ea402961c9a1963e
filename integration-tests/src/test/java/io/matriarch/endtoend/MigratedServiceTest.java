package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the migration page on a host with a real systemd, and then reboots the host. */
@Tag("real")
@Tag("long")
class MigratedServiceTest {
    private static final String HOST = "node1";
    private static final String PSQL = "PGPASSWORD=secret psql -h 192.168.1.11 -U postgres -Atc ";

    private static final String PACKAGES =
            """
            mkdir -p /etc/postgresql-common/createcluster.d
            echo create_main_cluster = false >/etc/postgresql-common/createcluster.d/test.conf
            apt-get install -y --no-install-recommends postgresql-15 etcd-server curl python3-systemd ./*.deb
            """;

    /**
     * PostgreSQL needs the unit's environment, its ExecStartPre, and a volume that is mounted only
     * on demand.
     */
    private static final String PATRONI =
            """
            for program in patroni patronictl; do
                echo -e "#!/bin/sh\\nPYTHONPATH=/opt/patroni exec python3 /opt/patroni/bin/$program"' "$@"' >/usr/bin/$program
                chmod 755 /usr/bin/$program
            done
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
            Type=notify
            User=postgres
            EnvironmentFile=-/etc/patroni_env.conf
            ExecStartPre=+install -d -o postgres /run/sockets
            ExecStart=/usr/bin/patroni /etc/patroni/config.yml
            KillMode=process
            TimeoutSec=90
            [Install]
            WantedBy=multi-user.target
            END
            systemctl enable --now patroni
            """;

    private static final String ONLY_EXEC_START =
            """
            systemctl disable --now matriarch
            sed -i s,/usr/bin/patroni,/usr/bin/matriarch, /etc/systemd/system/patroni.service
            systemctl daemon-reload
            systemctl start patroni
            """;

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
            run(PATRONI);
            awaitWrite();
            for (String chapter : List.of("Prepare the systemd service", "Switch to Matriarch")) {
                for (Manual.Block block : Manual.chapter("migrating.md", chapter)) {
                    run(block.text());
                }
            }

            machines.reboot(HOST);
            assertThat(awaitWrite()).isEqualTo("2");

            // An upgrade of systemd must not interrupt the keep-alives.
            String keepAlive = "systemctl show -p WatchdogTimestampMonotonic matriarch";
            String before = run("systemctl daemon-reexec; " + keepAlive);
            patiently().until(() -> !run(keepAlive).equals(before));
            assertThat(run("systemctl show -p NRestarts matriarch")).isEqualTo("NRestarts=0");

            run(ONLY_EXEC_START);
            assertThat(awaitWrite()).isEqualTo("3");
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
