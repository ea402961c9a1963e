package io.matriarch.endtoend;

import static io.matriarch.endtoend.SshHosts.APPLY;
import static io.matriarch.endtoend.SshHosts.CTL;
import static io.matriarch.endtoend.SshHosts.address;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first start with {@code apply}, and each change of the members. */
@Tag("long")
class ApplyMembersTest extends ApplyFixture {
    @Test
    void changesTheMembersUnderWrites() throws Exception {
        refusesHostsThatAreNotReady();
        hosts.edit(text -> text + "ssh: {user: deploy}\n");
        hosts.admin(APPLY);
        assertThat(hosts.on("node1", "journalctl -u ssh"))
                .containsOnlyOnce("Accepted publickey for deploy");
        hosts.edit(text -> text.replace("ssh: {user: deploy}\n", ""));
        chores = new Chores(hosts);

        hosts.add("node4", address(4));
        add("name: node4, host: " + address(4));
        refusesAHostWithoutTheLocale();
        chores.apply("");
        chores.failOver();

        String removed = hosts.primary();
        remove(removed);
        assertThat(chores.apply("")).contains("switch over from " + removed);
        hosts.on(
                removed,
                "test -e /var/lib/postgresql/demo/PG_VERSION; ! systemctl is-enabled matriarch");
        String password = hosts.admin("sed -n 's/.*_password: //p' demo/secrets/passwords.yml");
        assertThat(
                        hosts.on(
                                removed,
                                "ls /var/lib/postgresql; find /etc/matriarch -type f -exec cat {} +"))
                .doesNotContain("PRIVATE KEY", "pgpass")
                .doesNotContain(password.lines().toArray(String[]::new));
        hosts.admin(CTL + "restart demo --rolling --dry-run");
        assertThat(hosts.admin(CTL + "explain")).doesNotContain("member_down");
        chores.failOver();

        replacesALostPrimary();
        changesAnAddress();
        turnsAWitnessIntoAMember();
    }

    private void refusesAHostWithoutTheLocale() throws Exception {
        String install = "cp -r /usr/lib/locale/C.utf8 /usr/lib/locale/de_DE.utf8";
        for (String name : List.of("node1", "node2", "node3")) {
            hosts.on(name, install);
        }
        hosts.sql(
                hosts.primary(), "create database german template template0 locale 'de_DE.UTF-8'");
        assertThat(hosts.refused(APPLY))
                .containsOnlyOnce("lacks the cluster's locale \"de_DE.UTF-8\"");
        hosts.sql(hosts.primary(), "drop database german");
    }

    private void refusesHostsThatAreNotReady() throws Exception {
        hosts.on("node1", "systemctl stop ssh");
        hosts.on(
                "node2",
                "chown root: /var/lib/postgresql; mv /usr/bin/matriarch /usr/lib/postgresql/15/bin/postgres .");
        hosts.on(
                "node3",
                "cp -a /etc/ssh .; rm /etc/ssh/ssh_host_*; cp .ssh/id_ed25519 /etc/ssh/ssh_host_ed25519_key; systemctl restart ssh");
        assertThat(hosts.refused(APPLY))
                .contains(
                        "Connection refused", "matriarch is not installed", "host key has changed");
        hosts.on("node2", "mv matriarch /usr/bin");
        assertThat(hosts.refused(APPLY)).contains("install PostgreSQL", "cannot write to");
        hosts.on("node1", "systemctl start ssh");
        hosts.on(
                "node2",
                "chown postgres: /var/lib/postgresql; mv postgres /usr/lib/postgresql/15/bin");
        hosts.on("node3", "cp -a ssh /etc; systemctl restart ssh");
        assertThat(hosts.admin(APPLY + "--dry-run")).contains("start node1, node2, node3");
        assertThat(hosts.on("node2", "ls -A /etc/matriarch")).isEqualTo("matriarch.yml");
    }

    /** First at the same address, and then at another one. */
    private void replacesALostPrimary() throws Exception {
        for (boolean moves : List.of(false, true)) {
            String lost = hosts.primary();
            String address = addressOf(lost);
            hosts.lose(lost);
            chores.failures();
            hosts.add(lost, moves ? address(5) : address);
            if (moves) {
                hosts.edit(text -> text.replace(address, address(5)));
            }
            chores.apply("");
        }
        chores.failOver();
    }

    /** First on the leader while it has both addresses, and then when the old one is gone. */
    private void changesAnAddress() throws Exception {
        String name = hosts.primary();
        String old = addressOf(name);
        Release.succeeded(
                hosts.machines.inNetworkOf(name, "ip address add " + address(6) + "/24 dev eth0"));
        hosts.edit(text -> text.replace(old, address(6)));
        assertThat(chores.apply("")).contains("switch over from " + name);

        Release.succeeded(
                hosts.machines.inNetworkOf(
                        name,
                        "ip address flush dev eth0; ip address add "
                                + address(7)
                                + "/24 dev eth0"));
        hosts.edit(text -> text.replace(address(6), address(7)));
        chores.failures();
        chores.apply("");
        chores.failOver();
    }

    private void turnsAWitnessIntoAMember() throws Exception {
        String lost = hosts.primary();
        hosts.lose(lost);
        chores.failures();
        remove(lost);
        assertThat(chores.apply(""))
                .contains("add a witness", "set synchronous_mode_strict: false");
        hosts.edit(text -> text.replace("_strict: true", "_strict: false"));
        hosts.add("node8", address(8));
        add("name: node8, witness: true, host: " + address(8));
        // A witness has Type=simple, so systemd reports its start before this delay.
        hosts.on(
                "node8",
                "sed -i --follow-symlinks '1a [ $1 != witness ] || sleep 20' /usr/bin/matriarch");
        chores.apply("");
        chores.failOver();

        hosts.edit(text -> text.replace("witness: true", "witness: false"));
        assertThat(chores.apply("")).contains("set synchronous_mode_strict: true");
        assertThat(hosts.sql("node8", "select status from pg_stat_wal_receiver"))
                .isEqualTo("streaming");
        chores.failOver();
    }

    private String addressOf(String name) throws Exception {
        return hosts.sql(name, "show listen_addresses");
    }

    private void add(String fields) throws Exception {
        hosts.edit(text -> text.replace("members:\n", "members:\n- {" + fields + "}\n"));
    }

    private void remove(String name) throws Exception {
        hosts.edit(text -> text.replaceFirst("- \\{?name: " + name + ".*\n(  .*\n)*", ""));
    }
}
