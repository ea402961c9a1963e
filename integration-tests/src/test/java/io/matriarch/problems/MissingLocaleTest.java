package io.matriarch.problems;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabPlan;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each member has a directory of locales, and that of the standby lacks one. */
@Tag("real")
@Tag("long")
class MissingLocaleTest {
    private static final String LOCALE = "xx_XX.UTF-8";

    @RegisterExtension final TestCluster cluster = new TestCluster();

    private final Operator operator = new Operator(cluster);

    @Test
    void theSwitchoverIsRefusedAndTheOverrideAndTheRemedyWork() throws Exception {
        cluster.prepare(LabPlan.three().withMembers(2).timed(30, 2, 10));
        Node primary = cluster.node("node1");
        Node standby = cluster.node("node2");
        installLocale(primary);
        start(primary);
        cluster.awaitPrimary(List.of(primary));
        start(standby);
        cluster.awaitHealthy();
        primary.execute("create database app template template0 locale '" + LOCALE + "'");
        primary.execute("alter system set work_mem = '64MB'");

        assertThat(operator.awaitOnly(primary, "locale_missing")).contains("WARNING", LOCALE);
        String refusal = "logins would fail on node2: database \"app\" needs the locale";
        cluster.await(
                "the refusal", () -> promoteStandby("switchover", "--dry-run").contains(refusal));
        assertThat(promoteStandby("switchover", "--force"))
                .contains(refusal, "matriarchctl failover --candidate node2");
        assertThat(primary.isPrimary()).isTrue();
        assertThat(promoteStandby("failover", "--dry-run"))
                .contains("is possible", LOCALE, "work_mem (64MB -> not set)", "unlogged tables");

        assertThat(promoteStandby("failover", "--force")).contains("Successfully failed over");
        cluster.awaitHealthy();
        String explanation = operator.awaitOnly(standby, "locale_missing");
        assertThat(explanation).contains("CRITICAL");

        installLocale(standby);
        operator.runFirstCommand(explanation.replace("ctl restart", "ctl restart --force"));
        operator.awaitNoProblems();
        String url =
                "jdbc:postgresql://127.0.0.1:%d/app"
                        .formatted(cluster.lab().member("node2").publicPostgresPort());
        try (Connection app =
                        DriverManager.getConnection(url, "postgres", cluster.lab().password());
                Statement statement = app.createStatement()) {
            assertThat(statement.executeUpdate("create table t as select 1")).isOne();
        }
    }

    private String promoteStandby(String command, String option) throws Exception {
        return cluster.lab()
                .tool("", command, "--candidate", "node2", option)
                .output()
                .replaceAll("\\s+", " ");
    }

    private void start(Node node) throws Exception {
        cluster.lab()
                .startDaemon(
                        cluster.lab().member(node.name()),
                        List.of("env", "LOCPATH=" + locales(node)));
    }

    private void installLocale(Node node) throws Exception {
        Path target = Files.createDirectories(locales(node)).resolve(LOCALE);
        Process localedef =
                new ProcessBuilder("localedef", "-i", "de_DE", "-f", "UTF-8", target.toString())
                        .redirectErrorStream(true)
                        .start();
        String output =
                new String(localedef.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(localedef.waitFor()).as(output).isZero();
    }

    private Path locales(Node node) {
        return cluster.lab().directory().resolve("locales-" + node.name());
    }
}
