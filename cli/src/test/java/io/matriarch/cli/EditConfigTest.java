package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.memory.MemoryGate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of the dynamic configuration, pause and resume. */
class EditConfigTest {
    private static final String CONFIG =
            "{\"loop_wait\":10,\"postgresql\":{\"parameters\":{\"max_connections\":100},"
                    + "\"use_pg_rewind\":true},\"retry_timeout\":10,\"ttl\":30}";

    @TempDir private Path folder;
    private CtlRun ctl;

    @BeforeEach
    void open() throws IOException {
        ctl = new CtlRun().threeMembers().key("config", CONFIG);
    }

    @AfterEach
    void close() {
        ctl.close();
    }

    @Test
    void showsSortedYaml() {
        assertThat(ctl.run("", "show-config").out())
                .isEqualTo(
                        """
                        loop_wait: 10
                        postgresql:
                          parameters:
                            max_connections: 100
                          use_pg_rewind: true
                        retry_timeout: 10
                        ttl: 30

                        """);
    }

    @Test
    void valuesAreReadAsInAConfigurationFile() {
        ctl.run(
                "",
                "edit-config",
                "--force",
                "-s",
                "slots.backup=0",
                "-p",
                "app.build=12e3",
                "-p",
                "app.path=\"\\/a\"");
        assertThat(ctl.stored("config").orElseThrow())
                .contains("\"backup\":0", "\"app.build\":\"12e3\"", "\"app.path\":\"/a\"");
    }

    @Test
    void showsTheDiffAndAsks() {
        CtlRun.Result result =
                ctl.run("y\n", "edit-config", "demo", "-s", "ttl=40", "-p", "work_mem=8MB");
        assertThat(result.out())
                .isEqualTo(
                        """
                        ---\s
                        +++\s
                        @@ -2,6 +2,7 @@
                         postgresql:
                           parameters:
                             max_connections: 100
                        +    work_mem: 8MB
                           use_pg_rewind: true
                         retry_timeout: 10
                        -ttl: 30
                        +ttl: 40
                        Apply these changes? [y/N]: Configuration changed
                        """);
        assertThat(ctl.stored("config").orElseThrow())
                .contains("\"work_mem\":\"8MB\"", "\"ttl\":40", "\"max_connections\":100");
    }

    @Test
    void whatTheLeadersPostgresDoesNotTakeIsRefused() {
        ctl.answers("POST /config-check", 422, "[{\"problem\": \"work_mem is refused: no\"}]");
        CtlRun.Result result = ctl.run("", "edit-config", "--force", "-p", "work_mem=8gb");
        assertThat(result.err()).isEqualTo("Error: work_mem is refused: no\n");
        assertThat(result.code()).isEqualTo(1);
        assertThat(ctl.stored("config")).contains(CONFIG);
    }

    @Test
    void aValueThatMembersWillNotTakeAsItIsGivesAWarning() {
        CtlRun.Result result = ctl.run("", "edit-config", "--force", "-s", "ttl=5");
        assertThat(result.out()).endsWith("Configuration changed\n");
        assertThat(result.err()).startsWith("2026-11-23 12:00:00,123 - WARNING - ").contains("ttl");
        assertThat(ctl.run("", "edit-config", "--force", "-s", "maximum_lag_on_failover=1").err())
                .isEmpty();
    }

    @Test
    void anotherSiteThatNobodyCouldFindIsRefused() {
        CtlRun.Result result =
                ctl.run("", "edit-config", "--force", "-s", "standby_cluster.host=a:5432");
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.err())
                .startsWith(
                        "Error: standby_cluster.host: \"a:5432\" is not a valid host name or address")
                .hasLineCount(1);
        assertThat(ctl.stored("config")).hasValue(CONFIG);
        ctl.key("config", "{\"standby_cluster\":{\"host\":\"a:5432\"}}");
        assertThat(ctl.run("", "edit-config", "--force", "-s", "ttl=40").code()).isZero();
        assertThat(ctl.run("", "edit-config", "--force", "-s", "standby_cluster=null").code())
                .isZero();
        assertThat(ctl.stored("config")).hasValue("{\"ttl\":40}");
    }

    /** The way out of a bad document leads through the tool. */
    @Test
    void unusableTimingEndsNoCommand() {
        assertThat(ctl.run("", "edit-config", "--force", "-s", "ttl=abc").err())
                .startsWith("Error: ttl must be a whole number of seconds");
        ctl.key("config", "{\"loop_wait\":10,\"ttl\":\"abc\"}");
        assertThat(ctl.run("", "list", "demo").out()).contains("pg1", "Leader");
        assertThat(ctl.run("", "show-config").out()).contains("ttl: abc");
        assertThat(ctl.run("", "edit-config", "--force", "-s", "note=1").code()).isZero();
        assertThat(ctl.run("", "edit-config", "--force", "-s", "ttl=30").code()).isZero();
        assertThat(ctl.stored("config")).hasValue("{\"loop_wait\":10,\"ttl\":30,\"note\":1}");
    }

    @Test
    void aNameThatPostgresqlsFileCannotHoldIsRefused() {
        assertThat(ctl.run("", "edit-config", "--force", "-p", "work mem=8MB").err())
                .startsWith(
                        "Error: postgresql.parameters: \"work mem\" is not a valid parameter name")
                .hasLineCount(1);
        assertThat(ctl.stored("config")).hasValue(CONFIG);
        ctl.run("", "edit-config", "--force", "-p", "postgresql.parameters.search_path=a");
        assertThat(ctl.stored("config").orElseThrow()).contains("\"search_path\":\"a\"");
    }

    @Test
    void noWritesNothing() {
        CtlRun.Result result = ctl.run("\n", "edit-config", "-s", "ttl=40");
        assertThat(result.out()).endsWith("Apply these changes? [y/N]: ");
        assertThat(result.code()).isZero();
        assertThat(ctl.stored("config")).hasValue(CONFIG);
    }

    @Test
    void quietAndForceAsScriptsUseIt() {
        assertThat(ctl.run("", "edit-config", "-q", "--force", "-s", "ttl=40").out())
                .isEqualTo("Configuration changed\n");
        assertThat(ctl.run("", "edit-config", "-q", "--force", "-s", "ttl=40").out()).isEmpty();
        assertThat(ctl.run("", "edit-config", "--force", "-s", "ttl=40").out())
                .isEqualTo("Not changed\n");
    }

    @Test
    void nullRemovesAndEmptyParentsGo() {
        ctl.run(
                "",
                "edit-config",
                "--force",
                "-p",
                "max_connections=null",
                "-s",
                "postgresql.use_pg_rewind=null");
        assertThat(ctl.stored("config"))
                .hasValue("{\"loop_wait\":10,\"retry_timeout\":10,\"ttl\":30}");
    }

    @Test
    void theNameOfAParameterMayHoldDots() {
        ctl.run("", "edit-config", "--force", "-p", "pg_stat_statements.max=500");
        ctl.run("", "edit-config", "--force", "-s", "postgresql.parameters.auto_explain.x=on");
        assertThat(ctl.stored("config").orElseThrow())
                .contains("\"pg_stat_statements.max\":500", "\"auto_explain.x\":true");
    }

    @Test
    void aPairWithoutAValueIsAnError() {
        CtlRun.Result result = ctl.run("", "edit-config", "-s", "ttl");
        assertThat(result.err()).isEqualTo("Error: Invalid parameter setting ttl\n");
        assertThat(result.code()).isEqualTo(1);
    }

    @Test
    void aDateStaysText() {
        ctl.run("", "edit-config", "--force", "-s", "tag=2026-11-23");
        assertThat(ctl.stored("config").orElseThrow()).contains("\"tag\":\"2026-11-23\"");
    }

    @Test
    void aFileIsMergedInOrTakenInstead() throws IOException {
        Path file = folder.resolve("patch.yaml");
        Files.writeString(file, "ttl: null\npostgresql:\n  parameters:\n    wal_keep_size: 64MB\n");
        ctl.run("", "edit-config", "--force", "--apply", file.toString());
        assertThat(ctl.stored("config").orElseThrow())
                .contains("\"wal_keep_size\":\"64MB\"", "\"max_connections\":100")
                .doesNotContain("ttl");
        Files.writeString(file, "ttl: 25\n");
        ctl.run("", "edit-config", "--force", "--replace", file.toString());
        assertThat(ctl.stored("config")).hasValue("{\"ttl\":25}");
    }

    @Test
    void standardInputNeedsForce() {
        CtlRun.Result asked = ctl.run("ttl: 25\n", "edit-config", "--apply", "-");
        assertThat(asked.out()).endsWith("+ttl: 25\nUse --force option to apply changes\n");
        assertThat(asked.code()).isZero();
        assertThat(ctl.stored("config")).hasValue(CONFIG);
        assertThat(ctl.run("ttl: 25\n", "edit-config", "--force", "--apply", "-").code()).isZero();
        assertThat(ctl.stored("config").orElseThrow()).contains("\"ttl\":25");
    }

    @Test
    void unusableInputIsOneSentence() throws IOException {
        assertThat(ctl.run("a: [", "edit-config", "--apply", "-").err())
                .startsWith("Error: Standard input is not valid YAML: ")
                .hasLineCount(1);
        assertThat(ctl.run("- a\n", "edit-config", "--apply", "-").err())
                .isEqualTo("Error: Standard input must be a YAML mapping\n");
        assertThat(ctl.run("", "edit-config", "--apply", folder.resolve("none").toString()).err())
                .startsWith("Error: Could not read file ")
                .hasLineCount(1);
        ctl.store.delete(CtlRun.scope("demo"), "config");
        assertThat(ctl.run("", "edit-config", "-s", "ttl=40").err())
                .isEqualTo("Error: The config key does not exist in the cluster demo\n");
        assertThat(ctl.run("", "show-config").out()).isEmpty();
    }

    @Test
    void theEditorsTextIsTaken() throws IOException {
        Path editor = folder.resolve("editor.sh");
        Files.writeString(editor, "#!/bin/sh\necho 'ttl: 40' > \"$1\"\n");
        Files.setPosixFilePermissions(editor, PosixFilePermissions.fromString("rwx------"));
        ctl.environment.put("EDITOR", editor.toString());
        assertThat(ctl.run("y\n", "edit-config").out()).endsWith("Configuration changed\n");
        assertThat(ctl.stored("config")).hasValue("{\"ttl\":40}");
        Files.writeString(editor, "#!/bin/sh\nexit 1\n");
        assertThat(ctl.run("y\n", "edit-config").err())
                .isEqualTo("Error: Editor exited with return code 1\n");
    }

    @Test
    void withoutAnEditorTheErrorNamesTheVariable() {
        ctl.environment.put("PATH", folder.toString());
        assertThat(ctl.run("", "edit-config").err()).contains("EDITOR").hasLineCount(1);
    }

    @Test
    void pauseAsksTheLeaderFirst() {
        ctl.answers("PATCH /config", 200, "{}");
        CtlRun.Result result = ctl.run("", "pause");
        assertThat(result.out()).isEqualTo("Success: cluster management is paused\n");
        assertThat(ctl.requests).containsExactly("PATCH /config {\"pause\": true}");
        assertThat(ctl.run("", "resume").err()).isEqualTo("Error: Cluster is not paused\n");
    }

    @Test
    void pauseWaitsForAllMembers() {
        ctl.answers("PATCH /config", 200, "{}");
        ctl.naps.add(() -> {});
        ctl.naps.add(
                () -> {
                    for (String name : new String[] {"pg1", "pg2", "pg3"}) {
                        ctl.member(name, 5432, "\"state\":\"running\",\"pause\":true");
                    }
                });
        assertThat(ctl.run("", "pause", "--wait").out())
                .isEqualTo(
                        "'pause' request sent, waiting until it is recognized by all nodes\n"
                                + "Success: cluster management is paused\n");
    }

    /** A second try would say that the cluster is paused already, and never "Success". */
    @Test
    void aLookThatTheStoreDoesNotAnswerDoesNotEndTheWaiting() {
        ctl.answers("PATCH /config", 200, "{}");
        Iterator<MemoryGate.State> states =
                List.of(MemoryGate.State.OPEN, MemoryGate.State.SILENT, MemoryGate.State.OPEN)
                        .iterator();
        ctl.beforeCall = () -> ctl.dcs(states.next());
        ctl.naps.add(
                () -> {
                    for (String name : new String[] {"pg1", "pg2", "pg3"}) {
                        ctl.member(name, 5432, "\"state\":\"running\",\"pause\":true");
                    }
                });
        CtlRun.Result result = ctl.run("", "pause", "--wait");
        assertThat(result.err()).isEmpty();
        assertThat(result.out()).endsWith("Success: cluster management is paused\n");
    }

    @Test
    void membersThatDoNotFollowAreNamed() {
        ctl.calledAs("matriarchctl").answers("PATCH /config", 200, "{}");
        for (int look = 0; look < 20; look++) {
            ctl.naps.add(() -> {});
        }
        CtlRun.Result result = ctl.run("", "pause", "--wait");
        assertThat(result.out())
                .endsWith("pg1, pg2, pg3 members didn't recognized pause state after 10 seconds\n");
        assertThat(result.code()).isEqualTo(4);
        assertThat(ctl.waits)
                .map(Duration::toMillis)
                .startsWith(50L, 100L, 200L, 400L, 800L, 1000L);
        assertThat(ctl.waits.stream().reduce(Duration::plus)).contains(Duration.ofSeconds(11));
    }

    @Test
    void anOperatorTakesOverThePauseOfApply() {
        ctl.key("config", "{\"pause\":\"on\"}").answers("PATCH /config", 200, "{}");
        assertThat(ctl.run("", "pause").code()).isZero();
        assertThat(ctl.requests).containsExactly("PATCH /config {\"pause\": true}");
    }

    @Test
    void resumeClearsThePause() {
        ctl.key("config", "{\"pause\":true}").answers("PATCH /config", 200, "{}");
        assertThat(ctl.run("", "pause").err()).isEqualTo("Error: Cluster is already paused\n");
        assertThat(ctl.run("", "resume").out())
                .isEqualTo("Success: cluster management is resumed\n");
        assertThat(ctl.requests).containsExactly("PATCH /config {\"pause\": null}");
    }

    @Test
    void resumeWarnsIfTheLeadersDaemonDoesNotRespond() {
        ctl.key("config", "{\"pause\":true}").stopApi();

        assertThat(ctl.run("", "resume").err())
                .contains("the leader pg1. If it is not running, nothing fences");
    }

    @Test
    void aRefusedPauseIsToldAndNobodyReachableIsAnError() {
        ctl.answers("PATCH /config", 401, "no auth header received");
        CtlRun.Result refused = ctl.run("", "--strict-exit", "pause");
        assertThat(refused.out())
                .isEqualTo(
                        "Failed: pause cluster management status code=401, (no auth header"
                                + " received)\n");
        assertThat(refused.code()).isEqualTo(3);
        ctl.stopApi();
        CtlRun.Result nobody = ctl.run("", "pause");
        assertThat(nobody.err()).endsWith("Error: Can not find accessible cluster member\n");
        assertThat(nobody.code()).isEqualTo(1);
    }

    @Test
    void historyIsAPlainBox() {
        ctl.key(
                "history",
                "[[1,67393352,\"no recovery target specified\","
                        + "\"2026-11-23T02:26:52.655435+00:00\",\"pg2\"]]");
        assertThat(ctl.run("", "history").out())
                .isEqualTo(
                        """
                        +----+----------+------------------------------+----------------------------------+------------+
                        | TL |      LSN | Reason                       | Timestamp                        | New Leader |
                        +----+----------+------------------------------+----------------------------------+------------+
                        |  1 | 67393352 | no recovery target specified | 2026-11-23T02:26:52.655435+00:00 | pg2        |
                        +----+----------+------------------------------+----------------------------------+------------+
                        """);
        ctl.key("history", "[[1,67393352,\"no recovery target specified\"]]");
        assertThat(ctl.run("", "history", "-f", "json").out())
                .isEqualTo(
                        "[{\"TL\": 1, \"LSN\": 67393352, \"Reason\": \"no recovery target"
                                + " specified\", \"Timestamp\": \"\", \"New Leader\": \"\"}]\n");
    }
}
