package io.matriarch.postgres.bootstrap;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionPort;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Backup;
import io.matriarch.postgres.DoomedMember;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.clone.UnfinishedCopyTest;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.PostmasterFile;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A new cluster from a backup and an archive. */
@Tag("real")
@Tag("version-dependent")
public class RestoreTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String ROWS = "SELECT string_agg(a::text, ',' ORDER BY a) FROM t";

    @TempDir static Path shared;
    private static Backup backup;

    @TempDir Path base;

    @BeforeAll
    static void backUp() throws Exception {
        UnfinishedCopyTest.own(shared);
        backup = Backup.make(shared);
    }

    private static String copying(Path from, Node to) {
        return "sh -c 'cp -a " + from + " " + to.data() + "'";
    }

    /** Up to the restore point {@code before}. */
    public static Map<String, Object> method(String command, String restoreCommand) {
        return method(command, upTo("before", restoreCommand));
    }

    private static Map<String, Object> method(String command, Map<String, String> recovery) {
        return Map.of("command", command, "no_params", true, "recovery_conf", recovery);
    }

    private static Map<String, String> upTo(String target, String restoreCommand) {
        return Map.of("recovery_target_name", target, "restore_command", restoreCommand);
    }

    private static void isRestored(Node node) throws Exception {
        assertThat(node.sql(ROWS)).isEqualTo("1,2");
        assertThat(node.sql("SELECT timeline_id FROM pg_control_checkpoint()")).isEqualTo("2");
        assertThat(node.sql("SELECT 'replicator'::regrole, 'rewinder'::regrole")).isNotEmpty();
        assertThat(node.observe().role()).isEqualTo(Role.PRIMARY);
        assertThat(node.home).isDirectoryNotContaining("glob:**.unfinished");
        assertThat(node.data())
                .isDirectoryNotContaining("regex:.*matriarch(?!\\.(term$|reserve))[^/]*");
    }

    /** Also with a backup that would start without the archive, and lack a row. */
    @Test
    void theClusterBeginsAtTheTargetAndAReplicaJoins() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            a.parameters.put("archive_mode", "on");
            a.parameters.put("archive_command", "cp %p " + a.home + "/%f");
            reopen(a);
            a.method = method(copying(backup.whole(), a), backup.restoreCommand());
            a.mustRun(new PostgresAction.Bootstrap());

            isRestored(a);
            eventually().until(() -> Files.exists(a.home.resolve("00000002.history")));
            b.useSlots = false;
            b.mustRun(new PostgresAction.Clone(a.member(Role.PRIMARY), true, a.upstream()));
            eventually().until(() -> b.sql(ROWS).equals("1,2"));
        }
    }

    @Test
    void theTimelineOfATestCopyIsFollowedOnlyOnRequest() throws Exception {
        Path archive = UnfinishedCopyTest.own(Files.createDirectory(base.resolve("archive")));
        String command = "cp " + archive + "/%f %p || " + backup.restoreCommand();
        try (Node copy = new Node(base, "copy")) {
            copy.parameters.put("archive_mode", "on");
            copy.parameters.put(
                    "archive_command",
                    "cp %p ARCHIVE/tmp && mv ARCHIVE/tmp ARCHIVE/%f"
                            .replace("ARCHIVE", archive.toString()));
            reopen(copy);
            copy.method = method(copying(backup.whole(), copy), command);
            copy.mustRun(new PostgresAction.Bootstrap());
            copy.sql("INSERT INTO t VALUES (3)");
            String segment = copy.sql("SELECT pg_walfile_name(pg_switch_wal())");
            eventually().until(() -> Files.exists(archive.resolve(segment)));
        }
        try (Node a = new Node(base, "a")) {
            a.method = method(copying(backup.whole(), a), Map.of("restore_command", command));
            assertThat(a.run(new PostgresAction.Bootstrap()).toString())
                    .contains("timeline 2 can belong to a test copy", "recovery_target_timeline");

            a.method =
                    method(
                            copying(backup.whole(), a),
                            Map.of("restore_command", command, "recovery_target_timeline", "1"));
            a.mustRun(new PostgresAction.Bootstrap());
            assertThat(a.sql(ROWS)).isEqualTo("1,2,666");
        }
    }

    /** A tool that sets up the recovery to the restore point, as pgBackRest and Barman do. */
    private Map<String, Object> tool(Node node, String signal, String keep) throws IOException {
        Path settings = base.resolve("settings");
        Files.writeString(
                settings,
                "restore_command = '%s'\nrecovery_target_lsn = '%s'\n"
                        .formatted(backup.restoreCommand(), backup.restorePoint()));
        Map<String, Object> method = new LinkedHashMap<>(Map.of("no_params", true));
        method.put(
                "command",
                "sh -c 'cp -a %s $0 && cat %s >>$0/postgresql.auto.conf && touch $0/%s' %s"
                        .formatted(backup.whole(), settings, signal, node.data()));
        if (keep != null) {
            method.put("keep_existing_recovery_conf", keep);
        }
        return method;
    }

    @ParameterizedTest
    @CsvSource({"recovery.signal, yes", "recovery.signal,", "standby.signal,"})
    void whatTheToolHasSetUpIsKept(String signal, String keep) throws Exception {
        try (Node a = new Node(base, "a")) {
            a.method = tool(a, signal, keep);
            a.mustRun(new PostgresAction.Bootstrap());

            isRestored(a);
            assertThat(a.data().resolve("postgresql.auto.conf")).content().doesNotContain("cp ");
        }
    }

    @Test
    void theToolsTargetIsIgnoredOnlyOnRequest() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.method = tool(a, "recovery.signal", null);
            a.method.put("recovery_conf", Map.of("restore_command", backup.restoreCommand()));
            assertThat(a.run(new PostgresAction.Bootstrap()).toString())
                    .contains("has set recovery_target_lsn", "keep_existing_recovery_conf: false");

            a.method = tool(a, "recovery.signal", "false");
            a.mustRun(new PostgresAction.Bootstrap());
            assertThat(a.sql(ROWS)).isEqualTo("1");
        }
    }

    /** Single-user mode has no standby, so its commits would wait forever. */
    @Test
    void aFileThatNamesSynchronousStandbysDoesNotBlockTheBootstrap() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.parameters.put("synchronous_standby_names", "b");
            reopen(a);
            a.method = Map.of("command", copying(backup.whole(), a), "no_params", true);

            a.mustRun(new PostgresAction.Bootstrap());

            assertThat(a.sql("SHOW synchronous_standby_names")).isEqualTo("b");
        }
    }

    /** The copy would take changes from the publisher that the original cluster then never gets. */
    @Test
    void aCopyNeverConnectsToThePublisherOfTheOriginal() throws Exception {
        try (ServerSocket publisher = new ServerSocket(0, 9, InetAddress.getByName("127.0.0.1"));
                Node original = new Node(base, "original");
                Node a = new Node(base, "a")) {
            original.parameters.put("max_logical_replication_workers", "0");
            reopen(original);
            original.mustRun(new PostgresAction.Bootstrap());
            original.sql(
                    "CREATE SUBSCRIPTION \"My feed\" CONNECTION 'host=127.0.0.1 port=%d' PUBLICATION p WITH (connect = false)"
                            .formatted(publisher.getLocalPort()));
            original.sql("ALTER SUBSCRIPTION \"My feed\" ENABLE");
            original.sql("CHECKPOINT");
            a.method = Map.of("command", copying(original.data(), a), "no_params", true);
            original.ports().fencing().fence(StopMode.IMMEDIATE, Duration.ofSeconds(5), () -> {});
            eventually().until(() -> !original.observe().postmasterAlive());
            publisher.setSoTimeout(300);

            a.mustRun(new PostgresAction.Bootstrap());

            assertThat(a.sql("SHOW max_logical_replication_workers")).isNotEqualTo("0");
            assertThatThrownBy(publisher::accept).isInstanceOf(SocketTimeoutException.class);
            assertThat(a.sql("SELECT count(*) FROM pg_subscription WHERE NOT subenabled"))
                    .isEqualTo("1");
        }
    }

    @Test
    @Tag("long")
    void aCopyRunsNoCronJobOfTheOriginal() throws Exception {
        Map<String, String> cron =
                Map.of(
                        "shared_preload_libraries",
                        "pg_cron",
                        "cron.database_name",
                        "my jobs",
                        "cron.use_background_workers",
                        "on");
        try (Node original = new Node(base, "original");
                Node a = new Node(base, "a")) {
            original.parameters.putAll(cron);
            reopen(original);
            original.mustRun(new PostgresAction.Bootstrap());
            original.sql("CREATE DATABASE \"my jobs\"");
            try (Connection jobs = original.connect("my jobs")) {
                jobs.createStatement()
                        .execute(
                                "CREATE EXTENSION pg_cron; SELECT cron.schedule('0 3 29 2 *', 'SELECT 1')");
            }
            original.ports().fencing().fence(StopMode.IMMEDIATE, Duration.ofSeconds(5), () -> {});
            eventually().until(() -> !original.observe().postmasterAlive());
            a.parameters.putAll(cron);
            a.method = Map.of("command", copying(original.data(), a), "no_params", true);
            reopen(a);

            a.mustRun(new PostgresAction.Bootstrap());

            try (Connection jobs = a.connect("my jobs")) {
                assertThat(Sql.column(jobs, "SELECT active FROM cron.job")).containsExactly("f");
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    never  | cp ARCHIVE/%f %p    | before configured recovery target was reached
                    before | /no/such/program %p | /no/such/program: not found
                    before | false               | restore_command restored no WAL files
                    before | sleep 1000          | recovery made no progress and was aborted
                    """)
    void aRestoreThatFailsSaysWhyAndLeavesRoomForTheNext(String target, String command, String why)
            throws Exception {
        try (Node a = new Node(base, "a")) {
            if (command.startsWith("sleep")) {
                a.startTimeout = Duration.ofMillis(200);
                reopen(a);
            }
            String used = command.replace("ARCHIVE", backup.archive().toString());
            a.method = method(copying(backup.bare(), a), upTo(target, used));
            ActionResult result = a.run(new PostgresAction.Bootstrap());

            assertThat(result).isInstanceOf(ActionResult.Failed.class);
            assertThat(result.toString()).contains(why);
            LocalState left = a.observe();
            assertThat(left.postmasterAlive()).isFalse();
            assertThat(left.dataDirectory()).isEqualTo(LocalState.DataDirectory.EMPTY);
            assertThat(left.problem()).contains(why);
            assertThat(a.home.resolve("data.failed/PG_VERSION")).exists();
        }
    }

    @Test
    void anArchiveThatGivesNothingIsNoEndOfTheArchive() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.method = method(copying(backup.whole(), a), Map.of("restore_command", "false"));

            assertThat(a.run(new PostgresAction.Bootstrap()).toString())
                    .contains("restore_command restored no WAL files");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "recovery_target_nam, x, recovery_target_nam is not a recovery parameter",
        "recovery_target_xid, 7, 'more than one recovery target (recovery_target_name,"
                + " recovery_target_xid)'",
        "restore_command, '', has no restore_command"
    })
    void aMistakeInTheSettingsIsToldBeforeTheCopy(String name, String value, String why)
            throws Exception {
        try (Node a = new Node(base, "a")) {
            Map<String, String> settings = new LinkedHashMap<>(upTo("before", "false"));
            settings.put(name, value);
            a.method = method(copying(backup.whole(), a), settings);

            assertThat(a.run(new PostgresAction.Bootstrap()).toString()).contains(why);
            assertThat(a.data()).doesNotExist();
        }
    }

    /** A backup may take hours to come back: people see what goes on, and can end it. */
    @Test
    void aToolThatHangsIsSeenAndEndsWithItsOrder() throws Exception {
        try (Node a = new Node(base, "a")) {
            Path words = a.home.resolve("words");
            String command = "sh -c 'echo \"$@\" >%s; exec sleep 1000' sh".formatted(words);
            a.method = Map.of("command", command, "stanza", "main");
            CompletableFuture<ActionResult> result = new CompletableFuture<>();
            ActionPort.Running restore = a.begin(new PostgresAction.Bootstrap(), result);
            eventually().until(() -> Files.exists(words) && Files.size(words) > 0);
            assertThat(words).hasContent("--scope=demo --datadir=" + a.data() + " --stanza=main\n");
            assertThat(a.observe().state()).isEqualTo(MemberState.CUSTOM_BOOTSTRAP);

            restore.cancel();
            assertThat(result.get(LIMIT.toSeconds(), TimeUnit.SECONDS).succeeded()).isFalse();
            assertThat(a.observe().dataDirectory()).isEqualTo(LocalState.DataDirectory.EMPTY);
        }
    }

    /** As of Debian's packages, which keep them elsewhere. */
    @Test
    void aBackupWithoutRulesForClientsIsNamedBeforeItsRecovery() throws Exception {
        try (Node a = new Node(base, "a")) {
            String command =
                    "sh -c 'cp -a %s $0 && rm $0/pg_hba.conf' %s"
                            .formatted(backup.whole(), a.data());
            a.method = method(command, "false");
            a.rules = List.of();

            assertThat(a.run(new PostgresAction.Bootstrap()).toString())
                    .contains("no pg_hba.conf", "set postgresql.pg_hba");
        }
    }

    @Test
    void aMissingProgramIsNamed() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.method = Map.of("command", "/no/such/tool restore");

            assertThat(a.run(new PostgresAction.Bootstrap()).toString()).contains("/no/such/tool");
            a.method = Map.of();
            a.mustRun(new PostgresAction.Bootstrap());
        }
    }

    /** The restore waits for its archive while the daemon ends, and another one begins. */
    @Test
    @Tag("long")
    void aRestoreWhoseDaemonWasKilledBeginsAgain() throws Exception {
        Path held = UnfinishedCopyTest.own(Files.createDirectory(base.resolve("held")));
        String command = "test -e " + held + "/go || sleep 1000; " + backup.restoreCommand();
        try (Node a = new Node(base, "a")) {
            a.method = method(copying(backup.bare(), a), command);
            Process doomed = DoomedMember.restores(base, "a", copying(backup.bare(), a), command);
            ServerProcess recovering = eventually().until(() -> server(a), s -> s != null);
            doomed.destroyForcibly().waitFor();
            assertThat(recovering.alive()).as("the server outlives the daemon").isTrue();

            Files.createFile(held.resolve("go"));
            reopen(a);
            eventually().until(() -> !recovering.alive());
            eventually().until(() -> a.observe().dataDirectory() == LocalState.DataDirectory.EMPTY);
            a.mustRun(new PostgresAction.Bootstrap());
            isRestored(a);
        }
    }

    private static void reopen(Node node) {
        node.postgres.close();
        node.open();
    }

    private static ServerProcess server(Node node) throws IOException {
        return PostmasterFile.read(node.data())
                .flatMap(file -> ServerProcess.of(file.pid()))
                .orElse(null);
    }

    @Test
    void aRestoreThatIsFencedEndsAtOnce() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.method = method(copying(backup.bare(), a), "sleep 1000");
            CompletableFuture<ActionResult> restore = a.begin(new PostgresAction.Bootstrap());
            ServerProcess recovering = eventually().until(() -> server(a), s -> s != null);
            a.ports().fencing().fence(StopMode.IMMEDIATE, Duration.ofSeconds(5), () -> {});

            eventually().until(() -> !recovering.alive());
            assertThat(restore.get(LIMIT.toSeconds(), TimeUnit.SECONDS).succeeded()).isFalse();
        }
    }
}
