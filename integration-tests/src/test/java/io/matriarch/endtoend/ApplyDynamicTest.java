package io.matriarch.endtoend;

import static io.matriarch.endtoend.SshHosts.APPLY;
import static io.matriarch.endtoend.SshHosts.CTL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each edit of {@code cluster.yml} takes one {@code apply}, and is then in effect on all members.
 */
@Tag("long")
class ApplyDynamicTest extends ApplyFixture {
    private static final String LOCAL_PARAMETER = "      ssl_ca_file:";

    @Test
    void changesTheDynamicConfigurationUnderWrites() throws Exception {
        hosts.admin(SshHosts.installation().get(3));
        chores = new Chores(hosts);
        changesSeveralSettings();
        keepsWrongRulesFromThePrimary();
        changesParametersThatNeedARestart();
        keepsAnEditConfig();
        chores.failOver();
    }

    private void addRule(String rule) throws Exception {
        hosts.edit(text -> text.replaceFirst("( *- )local all all peer", "$1" + rule + "\n$0"));
    }

    private void removeLines(String pattern) throws Exception {
        hosts.edit(text -> text.replaceAll("(?m)^.*(" + pattern + ").*\n", ""));
    }

    private void assertEverywhere(String query, String expected) throws Exception {
        for (String name : List.of("node1", "node2", "node3")) {
            assertThat(hosts.sql(name, query)).as(name).isEqualTo(expected);
        }
    }

    private void changesSeveralSettings() throws Exception {
        hosts.sql(hosts.primary(), "create role intern login password 'intern'");
        String login =
                "PGPASSWORD=intern /usr/lib/postgresql/15/bin/psql -h 192.168.1.1%d -U intern postgres -c ''";
        hosts.admin(login.formatted(1));
        addRule("host all intern all reject");
        assertThat(hosts.admin(CTL + "show-config")).contains("synchronous_mode_strict: true");
        hosts.edit(text -> text.replace("_strict: true", "_strict: false"));
        hosts.edit(
                text ->
                        text.replaceFirst(
                                "( *)short_ttl: 10",
                                "$1short_ttl: 12\n$1slots: {standby: {type: physical}}"));
        chores.killIn("try the new access rules", "");
        assertThat(chores.apply("")).contains("short_ttl: 10 -> 12");
        for (int host = 1; host <= 3; host++) {
            assertThat(hosts.refused(login.formatted(host))).contains("pg_hba.conf rejects");
        }
        assertThat(hosts.admin(CTL + "show-config"))
                .contains("short_ttl: 12", "synchronous_mode_strict: false");
        awaitSlots("1");

        removeLines("intern|synchronous_mode_strict|slots:");
        chores.apply("");
        hosts.admin(login.formatted(1));
        assertThat(hosts.admin(CTL + "show-config")).doesNotContain("strict", "standby");
        awaitSlots("0");
        assertThat(hosts.admin(APPLY)).contains("matches cluster.yml");
    }

    private void awaitSlots(String count) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () ->
                                assertEverywhere(
                                        "select count(*) from pg_replication_slots where slot_name = 'standby'",
                                        count));
    }

    private void keepsWrongRulesFromThePrimary() throws Exception {
        String loaded = "select pg_conf_load_time()";
        String before = hosts.sql(hosts.primary(), loaded);
        addRule("host all all 10.0.0.0/8 guess");
        assertThat(hosts.refused(APPLY)).contains("Cannot apply", "guess");
        removeLines("guess");
        assertThat(hosts.sql(hosts.primary(), loaded)).isEqualTo(before);
        for (String rule :
                List.of("host replication all all reject", "host all postgres all reject")) {
            addRule(rule);
            assertThat(hosts.refused(APPLY))
                    .contains("was not changed, because with the new rules");
            removeLines("all reject");
        }
        assertEverywhere(
                "select count(*) from pg_hba_file_rules where auth_method = 'reject'", "0");
        assertThat(chores.apply("")).doesNotContain("Change in the dynamic");
    }

    private void changesParametersThatNeedARestart() throws Exception {
        hosts.edit(
                text ->
                        text.replaceFirst(
                                "( *)log_checkpoints:", "$1shared_preload_libraries: lacking\n$0"));
        assertThat(hosts.refused(APPLY)).contains("lacking.so is not installed");
        removeLines("lacking");

        hosts.edit(
                text ->
                        text.replace(
                                LOCAL_PARAMETER,
                                "      shared_preload_libraries: pg_stat_statements\n      max_connections: 150\n"
                                        + LOCAL_PARAMETER));
        chores.killIn("wait for", "");
        chores.apply("");
        assertEverywhere(
                "show max_connections; show shared_preload_libraries", "150\npg_stat_statements");

        hosts.edit(text -> text.replace("max_connections: 150", "max_connections: 80"));
        assertThat(hosts.admin(APPLY)).contains("restarts the primary in place");
        chores.failures();
        assertEverywhere("show max_connections", "80");
        assertThat(hosts.admin(APPLY)).contains("matches cluster.yml");
    }

    private void keepsAnEditConfig() throws Exception {
        assertThat(hosts.admin(CTL + "edit-config --force --pg work_mem=9MB -s short_ttl=14"))
                .contains("demo/cluster.yml");
        assertThat(hosts.admin(CTL + "explain")).contains("Instead of edit-config, edit");
        hosts.edit(text -> text.replace("log_temp_files: 10MB", "log_temp_files: 20MB"));
        assertThat(chores.apply("")).contains("work_mem is 9MB in the cluster");
        assertEverywhere("show work_mem; show log_temp_files", "9MB\n20MB");

        hosts.edit(text -> text.replace("short_ttl: 12", "short_ttl: 13"));
        assertThat(hosts.refused(APPLY)).contains("short_ttl is 14 in the cluster, but 13");
        chores.apply("--overwrite-dynamic");
        assertEverywhere("show work_mem", "4MB");
        assertThat(hosts.admin(APPLY)).contains("matches cluster.yml");

        hosts.sql("node2", "alter system set log_temp_files = 0");
        assertThat(hosts.admin(APPLY))
                .contains("differs from", "ALTER SYSTEM overrides log_temp_files on node2");
    }
}
