package io.matriarch.endtoend;

import static io.matriarch.endtoend.SshHosts.APPLY;
import static io.matriarch.endtoend.SshHosts.CTL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The settings of a generated cluster, and changes that would break its next failover. */
@Tag("long")
class ApplySettingsTest extends ApplyFixture {
    /** Succeeds when Prometheus has scraped all three members. */
    private static final String SCRAPE =
            """
            work=$(mktemp -d)
            cd "$work"
            cp $ROOT/root/demo/{prometheus.yml,ca.crt} $ROOT/usr/lib/matriarch/docs/grafana/alarms.yml .
            prometheus --config.file prometheus.yml --storage.tsdb.path data --web.listen-address 127.0.0.1:9090 &
            trap 'kill $!; wait; rm -r "$work"' EXIT
            timeout 120 sh -c 'until promtool query instant http://127.0.0.1:9090 "sum(up)" | grep "=> 3 "; do sleep 2; done'
            """;

    @Test
    void changesSettingsUnderWrites() throws Exception {
        hosts.admin(SshHosts.installation().get(3));
        chores = new Chores(hosts);
        isFitForProduction();
        changesLocalSettings();
        keepsAnEditedFile();
        keepsAPauseThatBeganAtThePrompt();
        keepsWrongLocalRulesFromThePrimary();
        reportsRulesThatLockOutReplication();
        refusesARestartThatWouldFail();
        chores.failOver();
        startsAStoppedCluster();
    }

    private void isFitForProduction() throws Exception {
        assertThat(hosts.on("node2", "systemctl show -p RequiresMountsFor matriarch"))
                .contains("/var/lib/postgresql/demo", "/var/lib/matriarch/raft");
        assertThat(
                        hosts.sql(
                                        "node2",
                                        "show shared_buffers; show max_slot_wal_keep_size; show log_lock_waits")
                                .lines())
                .hasSize(3)
                .doesNotContain("128MB", "-1", "off");
        assertThat(hosts.admin(CTL + "explain")).contains("Hint: WAL archiving is off");
        String query = CTL + "query demo -U postgres -c 'select 40 + 2'";
        assertThat(hosts.admin(SecureClusterChecks.PASSWORD + "! " + query))
                .contains("client certificate");
        assertThat(
                        hosts.admin(
                                SecureClusterChecks.PASSWORD
                                        + Manual.chapter("generated-settings.md", "Access")
                                                .get(0)
                                                .text()
                                        + query))
                .contains("42");
        assertThat(
                        hosts.admin(
                                CTL
                                        + "query demo --member node2 --superuser --command 'select 40 + 2'"))
                .contains("42");
        Release.succeeded(hosts.machines.inNetworkOf(SshHosts.ADMIN, SCRAPE));
    }

    private void changesLocalSettings() throws Exception {
        hosts.edit(
                text ->
                        text.replace(
                                "      ssl_ca_file:", "      work_mem: 8mb\n      ssl_ca_file:"));
        assertThat(hosts.refused(APPLY)).contains("work_mem", "8mb");
        hosts.edit(text -> text.replace("work_mem: 8mb", "shared_preload_libraries: lacking"));
        assertThat(hosts.refused(APPLY)).contains("lacking.so is not installed");
        hosts.edit(
                text ->
                        text.replace("shared_preload_libraries: lacking", "work_mem: 8MB")
                                .replace("short_ttl: 10", "short_ttl: 12"));
        assertThat(chores.apply("")).doesNotContain("rolling restart");
        assertThat(hosts.sql("node3", "show work_mem")).isEqualTo("8MB");
        assertThat(hosts.admin(CTL + "show-config")).contains("short_ttl: 12");

        hosts.edit(text -> text.replace("work_mem: 8MB", "shared_buffers: 200MB"));
        chores.killIn("wait for", "");
        assertThat(chores.apply(""))
                .contains("writes fail during its switchover", "empties unlogged tables");
        assertThat(hosts.sql(hosts.primary(), "show shared_buffers")).isEqualTo("200MB");
    }

    private void keepsAnEditedFile() throws Exception {
        hosts.on("node2", "echo 'tags: {clonefrom: true}' >>/etc/matriarch/matriarch.yml");
        assertThat(hosts.refused(APPLY)).contains("tags.clonefrom: true -> (not set)");
        chores.apply("--overwrite");
        hosts.on("node2", "grep clonefrom /etc/matriarch/matriarch.yml.edited");
    }

    /** Also, the SSH connection is lost at the prompt, and new ones are refused for a while. */
    private void keepsAPauseThatBeganAtThePrompt() throws Exception {
        hosts.edit(text -> text.replaceAll("- name: node.\n", "$0  site: east\n"));
        String output =
                hosts.admin(
                        """
                {
                    until grep -qs 'Are you sure' output; do sleep 0.2; done
                    %s pause >&2
                    ssh 192.168.1.12 "systemd-run sh -c 'sleep 1; systemctl kill ssh; systemctl stop ssh; sleep 10; systemctl start ssh'" >&2
                    sleep 2
                    echo y; echo y
                } | matriarchctl apply demo >output 2>&1 || :
                cat output
                """
                                .formatted(CTL));
        assertThat(output).contains("has changed since this plan was made", "Success: all steps");
        assertThat(hosts.admin(CTL + "resume --wait")).contains("resumed");
        hosts.on("node2", "test ! -e /etc/matriarch/.restart-due");
    }

    private void reportsRulesThatLockOutReplication() throws Exception {
        hosts.admin(
                CTL
                        + "show-config >before.yml; grep -v 'hostssl replication' before.yml | "
                        + CTL
                        + "edit-config --force --replace -");
        awaitExplanation(text -> text.contains("member_login_rejected"));
        assertThat(hosts.refused(CTL + "switchover --dry-run"))
                .contains("rejects the replication login");
        assertThat(hosts.refused(CTL + "restart demo --rolling --dry-run"))
                .contains("no pg_hba.conf entry");
        assertThat(hosts.admin(APPLY + "--dry-run")).contains("no pg_hba.conf entry");
        hosts.admin(CTL + "edit-config --force --replace before.yml");
        awaitExplanation(text -> !text.contains("member_login_rejected"));
        hosts.admin(CTL + "switchover --dry-run");
    }

    private void keepsWrongLocalRulesFromThePrimary() throws Exception {
        String rules = "    pg_hba: [hostssl app app all scram-sha-256]\n";
        hosts.edit(text -> text.replace("    auto_tune:", rules + "    auto_tune:"));
        assertThat(hosts.refused(APPLY)).contains("rejects", "has its former rules again");
        for (String name : List.of("node1", "node2", "node3")) {
            assertThat(hosts.sql(name, "select count(*) > 1 from pg_hba_file_rules"))
                    .isEqualTo("t");
        }
        hosts.edit(text -> text.replace(rules, ""));
        assertThat(chores.failures()).isEmpty();
        hosts.admin(APPLY);
    }

    private void awaitExplanation(Predicate<String> condition) {
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(8))
                .until(() -> hosts.admin(CTL + "explain"), condition);
    }

    private void refusesARestartThatWouldFail() throws Exception {
        String library = "/usr/lib/postgresql/15/lib/pg_stat_statements.so";
        hosts.on("node3", "mv " + library + " .");
        hosts.admin(CTL + "edit-config --force --pg shared_preload_libraries=pg_stat_statements");
        assertThat(hosts.refused(CTL + "restart demo --rolling --force"))
                .containsOnlyOnce("would not start again")
                .contains("node3", "pg_stat_statements");
        assertThat(hosts.refused(CTL + "restart demo node3 --force"))
                .contains("pg_stat_statements");
        assertThat(hosts.sql("node3", "select 1")).isEqualTo("1");
        hosts.on("node3", "mv pg_stat_statements.so " + library);
        assertThat(hosts.admin(APPLY)).contains("Nothing to do", "a restart is pending");
    }

    private void startsAStoppedCluster() throws Exception {
        for (String name : List.of("node1", "node2", "node3")) {
            hosts.on(name, "systemctl stop matriarch");
        }
        hosts.edit(text -> text.replace("postgresql/demo", "postgresql/typo"));
        assertThat(hosts.refused(APPLY)).contains("cannot change postgresql.data_dir");
        hosts.edit(text -> text.replace("postgresql/typo", "postgresql/demo"));
        assertThat(hosts.admin(APPLY))
                .contains("start node1, node2, node3")
                .doesNotContain("empty database");
        chores.failures();
    }
}
