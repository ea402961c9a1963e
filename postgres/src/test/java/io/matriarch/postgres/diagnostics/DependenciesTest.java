package io.matriarch.postgres.diagnostics;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Settings;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real servers with a log reader, an authentication server or a command that hangs. */
@Tag("real")
@Tag("long")
class DependenciesTest {
    private static final int LIMIT_SECONDS = 20;

    /** About 20 MB, which is more than any buffer holds. */
    private static final String LOG_A_LOT =
            "DO $$ BEGIN FOR i IN 1..20000 LOOP RAISE LOG '%', repeat('x', 1000); END LOOP; END $$";

    @TempDir Path base;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<AutoCloseable> resources = new ArrayList<>();
    private Path hang;
    private Node primary;

    @BeforeEach
    void createPrimary() throws IOException {
        hang = Files.createFile(base.resolve("hang"));
        primary = node("a");
    }

    @AfterEach
    void stopAll() throws Exception {
        Files.deleteIfExists(hang);
        for (AutoCloseable resource : resources) {
            resource.close();
        }
        threads.shutdownNow();
    }

    @Test
    void aHungLogReaderBlocksNoSessionCallbackOrRestart() throws Exception {
        Path log = primary.setup().serverLog().orElseThrow();
        Files.deleteIfExists(log);
        assertThat(new ProcessBuilder("mkfifo", log.toString()).start().waitFor()).isZero();
        resources.add(0, new RandomAccessFile(log.toFile(), "rw"));
        Path called = base.resolve("called");
        primary.callbacks.put("on_restart", "sh -c 'echo restarted >&2 && touch " + called + "'");
        primary.reopen();
        succeeds(primary.begin(new PostgresAction.Bootstrap()));

        inTime(() -> primary.sql(LOG_A_LOT));
        awaitEvidence(primary, "(matriarch-relay) waits for journald or another reader");
        succeeds(primary.begin(new PostgresAction.Restart(Duration.ofSeconds(LIMIT_SECONDS))));
        eventually().until(() -> Files.exists(called));
    }

    @Test
    void aHungLoggingCollectorIsReported() throws Exception {
        Path log = base.resolve("collected");
        assertThat(new ProcessBuilder("mkfifo", "-m", "666", log.toString()).start().waitFor())
                .isZero();
        RandomAccessFile reader = new RandomAccessFile(log.toFile(), "rw");
        resources.add(0, reader);
        primary.parameters.put("logging_collector", "on");
        primary.parameters.put("log_directory", base.toString());
        primary.parameters.put("log_filename", "collected");
        primary.reopen();
        primary.bootstrap();

        threads.submit(() -> primary.sql(LOG_A_LOT));
        awaitEvidence(primary, "waits for the logging collector");
    }

    @Test
    void aHungLdapServerIsReported() throws Exception {
        ServerSocket ldap = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        resources.add(0, ldap);
        List<String> rules = new ArrayList<>(primary.rules);
        rules.add(
                0,
                "host all app all ldap ldapserver=127.0.0.1 ldapprefix=\"cn=\" ldapport="
                        + ldap.getLocalPort());
        primary.hba = rules;
        primary.reopen();
        primary.bootstrap();

        String url = "jdbc:postgresql://127.0.0.1:" + primary.port + "/postgres";
        threads.submit(() -> DriverManager.getConnection(url, "app", "secret"));
        awaitEvidence(primary, "waits for its authentication method");
        ldap.close();
        eventually().until(() -> evidence(primary).isEmpty());
    }

    @Test
    void aHungPassphraseCommandIsReported() throws Exception {
        primary.bootstrap();
        List<String> openssl = new ArrayList<>(Node.PREFIX);
        String words = "openssl req -x509 -newkey rsa:2048 -subj /CN=a -passout pass:secret";
        openssl.addAll(List.of((words + " -keyout server.key -out server.crt").split(" ")));
        assertThat(new ProcessBuilder(openssl).directory(primary.data().toFile()).start().waitFor())
                .isZero();
        Standbys.stop(primary, StopMode.FAST);
        primary.parameters.put("ssl", "on");
        primary.parameters.put("ssl_passphrase_command", hangingCommand() + "; echo secret");
        primary.reopen();

        threads.submit(() -> Standbys.start(primary, Optional.empty()));
        awaitEvidence(primary, "waits for ssl_passphrase_command");
        Files.delete(hang);
        eventually().until(() -> evidence(primary).isEmpty());
    }

    @Test
    void aHungPrePromoteScriptIsReported() throws Exception {
        Node standby = node("b");
        standby.prePromote = Optional.of("sh -c '" + hangingCommand() + "'");
        follow(standby);

        CompletableFuture<ActionResult> promotion = standby.begin(new PostgresAction.Promote(0));
        awaitEvidence(standby, "pre_promote has run for");
        Files.delete(hang);
        succeeds(promotion);
        assertThat(evidence(standby)).doesNotContain("pre_promote");
    }

    @Test
    void aHungRecoveryEndCommandIsReported() throws Exception {
        Node standby = node("b");
        standby.recoveryConf = Map.of("recovery_end_command", hangingCommand());
        follow(standby);

        CompletableFuture<ActionResult> promotion = standby.begin(new PostgresAction.Promote(0));
        awaitEvidence(standby, "waits for recovery_end_command");
        Files.delete(hang);
        succeeds(promotion);
    }

    @Test
    void aPromotionEndsAHungArchiveCleanupCommand() throws Exception {
        Node standby = standbyWithHungCleanup();
        standby.mustRun(new PostgresAction.Promote(0));
        inTime(() -> standby.sql("CHECKPOINT"));
    }

    @Test
    void aPrimaryEndsAHungArchiveCleanupCommand() throws Exception {
        Node standby = standbyWithHungCleanup();
        standby.sql("SELECT pg_promote()");
        Future<String> checkpoint = threads.submit(() -> standby.sql("CHECKPOINT"));
        eventually()
                .until(
                        () -> {
                            standby.observe();
                            standby.apply(Settings.defaults(), Optional.empty());
                            return checkpoint.isDone();
                        });
        checkpoint.get();
    }

    @Test
    void aShutdownEndsAHungArchiveCleanupCommand() throws Exception {
        Node standby = standbyWithHungCleanup();
        primary.sql("CHECKPOINT");
        awaitReplay(standby);
        succeeds(
                standby.begin(
                        new PostgresAction.Stop(StopMode.FAST, true, Optional.empty(), "stop")));
        assertThat(standby.serverLog()).contains("database system is shut down");
    }

    private Node standbyWithHungCleanup() throws Exception {
        Node standby = node("b");
        standby.recoveryConf = Map.of("archive_cleanup_command", hangingCommand());
        follow(standby);
        primary.sql("CHECKPOINT");
        awaitReplay(standby);
        threads.submit(() -> standby.sql("CHECKPOINT"));
        eventually().until(() -> Files.exists(base.resolve("started")));
        return standby;
    }

    private void awaitReplay(Node standby) throws SQLException {
        String end = primary.sql("SELECT pg_current_wal_flush_lsn()");
        String replayed = "SELECT pg_last_wal_replay_lsn() >= '" + end + "'";
        eventually().until(() -> standby.sql(replayed).equals("t"));
    }

    private void follow(Node standby) throws Exception {
        standby.reopen();
        primary.bootstrap();
        Standbys.cloneFrom(primary, standby);
        Standbys.awaitReceived(primary, standby);
    }

    private String hangingCommand() {
        return "touch %s/started; while test -f %s; do sleep 0.1; done".formatted(base, hang);
    }

    private Node node(String name) throws IOException {
        Node node = new Node(base, name);
        node.useSlots = false;
        node.reopen();
        resources.add(node);
        return node;
    }

    private void inTime(Callable<?> work) throws Exception {
        threads.submit(work).get(LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    private static void succeeds(Future<ActionResult> action) throws Exception {
        assertThat(action.get(LIMIT_SECONDS, TimeUnit.SECONDS))
                .isInstanceOf(ActionResult.Succeeded.class);
    }

    private static void awaitEvidence(Node node, String text) {
        eventually()
                .atMost(Duration.ofSeconds(LIMIT_SECONDS))
                .untilAsserted(() -> assertThat(evidence(node)).contains(text));
    }

    private static String evidence(Node node) {
        return Diagnoses.diagnose(node).faults().stream()
                .map(Fault::evidence)
                .collect(Collectors.joining("; "));
    }
}
