package io.matriarch.endtoend;

import static io.matriarch.endtoend.SshHosts.APPLY;
import static io.matriarch.endtoend.SshHosts.address;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** New passwords, certificates and CA, with {@code apply} killed in each step. */
@Tag("long")
class ApplySecretsTest extends ApplyFixture {
    private static final List<String> LAST_STEPS = List.of("wait for", "check that");

    @Test
    void replacesSecretsUnderWrites() throws Exception {
        hosts.edit(
                text ->
                        text.replace(
                                "      ssl_ca_file:",
                                "      shared_preload_libraries: pg_stat_statements\n      ssl_ca_file:"));
        hosts.admin(SshHosts.installation().get(3) + "cp -a demo outdated");
        chores = new Chores(hosts);
        rotatesPasswords();
        assertThat(hosts.refused("matriarchctl apply outdated --force")).contains("another copy");
        rotatesWhileAHostIsDown();
        chores.failOver();
        String certificate = hosts.on("node2", "cat /etc/matriarch/member.pem");
        chores.apply("--renew-certificates");
        assertThat(hosts.on("node2", "cat /etc/matriarch/member.pem")).isNotEqualTo(certificate);
        for (String last : LAST_STEPS) {
            replacesTheCa(last);
        }
        chores.failOver();
    }

    private void rotatesPasswords() throws Exception {
        for (String step :
                Stream.concat(
                                Stream.of("record this", "update the", "change the", "install the"),
                                LAST_STEPS.stream())
                        .toList()) {
            String password = "#s3cret '' \" \\ : é $(touch /injected) `id` " + step;
            hosts.editPasswords(
                    text ->
                            text.replaceAll(
                                    "_password: .*",
                                    Matcher.quoteReplacement("_password: '" + password + "'")));
            chores.killIn(step, "");
            assertThat(chores.apply("")).doesNotContain("s3cret");
            for (String role : List.of("postgres", "replicator", "rewind_user")) {
                hosts.on(
                        "node1",
                        "PGSSLCERT=/etc/matriarch/member.pem PGSSLKEY=/etc/matriarch/member.pem PGPASSWORD='%s' psql -h %s -U %s -l"
                                .formatted(password.replace("''", "'\\''"), address(1), role));
            }
        }
        assertThat(hosts.on(hosts.primary(), "test ! -e /injected; journalctl"))
                .doesNotContain("s3cret", "SCRAM-SHA-256$");
        assertThat(
                        hosts.sql(
                                hosts.primary(),
                                "create extension pg_stat_statements; select query from pg_stat_statements"))
                .contains("pg_authid")
                .doesNotContain("SCRAM-SHA-256$");
    }

    private void rotatesWhileAHostIsDown() throws Exception {
        String down =
                hosts.sql(
                        hosts.primary(),
                        "select application_name from pg_stat_replication where sync_state = 'async'");
        hosts.on(down, "systemctl stop matriarch ssh");
        hosts.editPasswords(text -> text.replace("#s3cret", "#s3cret again"));
        assertThat(hosts.refused(APPLY)).contains("--skip " + down);
        assertThat(hosts.admin(APPLY + "--skip " + down))
                .contains("change the password", "Success");
        hosts.on(down, "systemctl start matriarch ssh");
        assertThat(hosts.admin(APPLY))
                .contains("install the files on " + down + ", and", "Success");
        assertThat(chores.failures()).isEmpty();
    }

    private void replacesTheCa(String lastStep) throws Exception {
        boolean eachStep = lastStep.equals(LAST_STEPS.get(0));
        String old = hosts.on(SshHosts.ADMIN, "cat demo/ca.crt");
        for (String step : eachStep ? List.of("update the", "install the") : List.of(lastStep)) {
            chores.killIn(step, "--add-ca");
        }
        assertThat(chores.apply("--add-ca")).contains(old, "--switch-ca");
        hosts.on(SshHosts.ADMIN, "cp demo/ca.crt bundle; mv bundle client-ca.crt");
        for (String step :
                eachStep
                        ? List.of("update the", "install the", "stop trusting", lastStep)
                        : List.of(lastStep)) {
            chores.killIn(step, "--switch-ca");
        }
        chores.apply("--switch-ca");
        String ca =
                hosts.on(
                        SshHosts.ADMIN,
                        "cp demo/ca.crt bundle; mv bundle client-ca.crt; cat demo/ca.crt");
        assertThat(hosts.on("node3", "cat /etc/matriarch/ca.crt"))
                .isEqualTo(ca)
                .doesNotContain(old);
        assertThat(chores.failures()).isEmpty();
    }
}
