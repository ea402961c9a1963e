package io.matriarch.endtoend;

import static io.matriarch.endtoend.SshHosts.APPLY;
import static io.matriarch.endtoend.SshHosts.CTL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.election.OldRelease;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that release 0.4.0 has generated is upgraded with {@code apply}, under writes. */
class ApplyUpgradeTest {
    private static final List<String> NODES = List.of("node1", "node2", "node3");
    private static final String UPGRADE = "dpkg -i matriarch_*.deb";
    private static final String VIRTUAL_IP = "192.168.1.100";
    private static final String INSTALL =
            """
            for n in 1 2 3; do
                scp -r demo/node$n 192.168.1.1$n:
                ssh 192.168.1.1$n "sh node$n/install.sh && systemctl enable --now --no-block matriarch"
            done
            """;

    @TempDir private Path root;
    @TempDir private Path directory;

    @Test
    @Tag("long")
    void keepsPostgresRunningWithItsSettings() throws Exception {
        createRootWith("");
        try (SshHosts hosts = new SshHosts(directory, root)) {
            hosts.boot(3);
            hosts.admin(SshHosts.installation().get(2) + INSTALL + UPGRADE);
            assertThat(hosts.refused(APPLY)).contains("it has another release", "Moved the keys");
            await().atMost(Duration.ofMinutes(3))
                    .untilAsserted(
                            () ->
                                    assertThat(hosts.admin(CTL + "list || :"))
                                            .contains("Sync Standby", "Replica")
                                            .doesNotContain("creating", "starting", "stopped"));
            Chores chores = new Chores(hosts);
            List<String> before = state(hosts);
            upgradePackages(hosts);

            chores.killIn("restart the daemon", "");
            assertThat(chores.apply(""))
                    .contains("restart the daemon of " + hosts.primary())
                    .doesNotContain("install the files", "Change on");

            assertThat(state(hosts)).isEqualTo(before);
            hosts.editPasswords(text -> text.replaceAll("_password: .*", "_password: new"));
            assertThat(chores.apply("")).contains("change the password of postgres");
            chores.failOver();
        }
    }

    @Test
    @Tag("long")
    void keepsTheAddressAndTheBackups() throws Exception {
        createRootWith("keepalived pgbackrest");
        try (SshHosts hosts = new SshHosts(directory, root)) {
            hosts.boot(3);
            VirtualIpLog address = new VirtualIpLog(hosts, VIRTUAL_IP, NODES);
            hosts.admin(
                    SshHosts.installation().get(2).strip()
                            + " --database shop --backup 192.168.1.20 --virtual-ip "
                            + VIRTUAL_IP);
            hosts.admin(APPLY);
            String oldBackup = hosts.admin("readlink /var/lib/pgbackrest/backup/demo/latest");
            hosts.admin(shop("create table orders as select generate_series(1, 1000) id"));
            String primary = hosts.primary();
            hosts.sql(primary, "select pg_create_restore_point('before')");
            address.isOn(primary);
            Chores chores = new Chores(hosts);
            List<String> before = servers(hosts);
            hosts.admin(UPGRADE);
            upgradePackages(hosts);

            assertThat(chores.apply("")).contains("restart the daemon of " + primary);

            assertThat(servers(hosts)).isEqualTo(before);
            address.isOn(primary);
            hosts.admin(shop("delete from orders"));
            assertThat(restoredOrders(hosts, oldBackup)).isEqualTo("1000");
            chores.failOver();
            address.isOn(hosts.primary());
            hosts.admin(shop("insert into orders values (1)"));
            assertThat(hosts.admin(CTL + "restore demo --test --backup " + oldBackup))
                    .contains("The restore test has passed");
        }
    }

    private static void upgradePackages(SshHosts hosts) throws Exception {
        for (String name : NODES) {
            hosts.on(name, UPGRADE);
        }
    }

    /** Runs a statement with the connection string that {@code apply} has saved. */
    private static String shop(String statement) {
        return "grep -F @%s: demo/shop.uri && psql \"$(<demo/shop.uri)\" -c '%s'"
                .formatted(VIRTUAL_IP, statement);
    }

    private static String restoredOrders(SshHosts hosts, String backup) throws Exception {
        String primary = hosts.primary();
        String standby = NODES.stream().filter(it -> !it.equals(primary)).findFirst().orElseThrow();
        hosts.admin(
                CTL
                        + "restore demo --force --to-name before --backup %s --member %s"
                                .formatted(backup, standby));
        String count =
                hosts.on(
                        standby,
                        "cd /; runuser -u postgres -- psql -At -h /var/lib/postgresql/demo.restore/run -c 'select count(*) from orders' shop");
        hosts.admin(CTL + "restore demo --discard --force");
        return count;
    }

    private void createRootWith(String packages) throws Exception {
        Files.copy(
                new Release(OldRelease.SEVENTH.packages()).file(".deb"), root.resolve("old.deb"));
        BareMachines.createRoot(
                root,
                SshHosts.SSH
                        + SshHosts.installation().get(0)
                        + "apt-get install -y /old.deb "
                        + packages);
    }

    /** What the servers and the members' files say. */
    private static List<String> state(SshHosts hosts) throws Exception {
        List<String> state = servers(hosts);
        for (String name : NODES) {
            state.add(hosts.on(name, "cat /etc/matriarch/{matriarch.yml,member.pem}"));
        }
        return state;
    }

    private static List<String> servers(SshHosts hosts) throws Exception {
        List<String> state =
                new ArrayList<>(List.of(hosts.admin(CTL + "show-config; cat demo/ca.crt")));
        for (String name : NODES) {
            state.add(
                    hosts.sql(
                            name,
                            "select pg_postmaster_start_time(), pg_is_in_recovery(); show effective_cache_size; select rolpassword from pg_authid order by oid"));
        }
        return state;
    }
}
