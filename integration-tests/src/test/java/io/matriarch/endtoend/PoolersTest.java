package io.matriarch.endtoend;

import static io.matriarch.endtoend.PoolerClients.APP_PASSWORD;
import static io.matriarch.endtoend.PoolerClients.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.matriarch.endtoend.PoolerHosts.Route;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.Signals;
import io.matriarch.lab.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Planned changes of the primary behind two PgBouncers that were set up as the manual says. */
@Tag("long")
class PoolersTest {
    @RegisterExtension static final Course COURSE = new Course(LabPlan.three(), PoolersTest::start);

    private static final int SWITCHOVERS = Integer.getInteger("poolers.switchovers", 30);
    private static final String CHECK = "{\"action\": \"check\"}";

    private static final String SECTION = "\npoolers:\n";

    /** For tests that act while the daemon waits for a transaction. */
    private static final String PATIENT_SECTION = SECTION + "  pause_timeout: 60\n";

    /** Longer than the members take to resume an abandoned pause while a primary is running. */
    private static final Duration WATCHERS = Duration.ofSeconds(15);

    private static PoolerHosts hosts;
    private static PoolerClients clients;

    private static void start(Lab lab) throws Exception {
        lab.start();
        lab.awaitWhole(Course.PATIENCE.multipliedBy(3));
    }

    @BeforeAll
    static void setUp() throws Exception {
        hosts = new PoolerHosts(COURSE.lab(), Route.HAPROXY, Route.DIRECT);
        clients = new PoolerClients(COURSE.lab(), hosts, COURSE.leader());
        hosts.setUp();
    }

    @BeforeEach
    @AfterEach
    void bothPoolersServe() {
        COURSE.await50(
                "both poolers",
                () ->
                        clients.writes(0)
                                && clients.writes(1)
                                && !hosts.isPaused(0)
                                && !hosts.isPaused(1));
    }

    @Test
    void theRestOfTheSetupWorksAsWritten() throws Throwable {
        List<Manual.Block> steps = Manual.chapter(PoolerHosts.PAGE, "Set up");
        assertThat(hosts.run(0, steps.get(5)))
                .containsPattern("running.*running")
                .doesNotContain("warning");
        String before = COURSE.leader();
        withoutClientErrors("matriarchctl switchover", () -> hosts.run(0, steps.get(6)));
        assertThat(COURSE.leader()).isNotEqualTo(before);
        assertThat(Files.readString(hosts.file(0, "userlist.txt")))
                .contains("\"app\" \"SCRAM-SHA-256$")
                .doesNotContain(APP_PASSWORD, PoolerHosts.PASSWORD);
        for (String member : COURSE.names()) {
            assertThat(log(member) + COURSE.get(member, "/snapshot").body())
                    .doesNotContain(PoolerHosts.PASSWORD, "Unsupported Server Version");
        }
    }

    @Test
    void switchoversCauseNoClientError() throws Throwable {
        withoutClientErrors(
                SWITCHOVERS + " switchovers",
                () -> {
                    for (int round = 0; round < SWITCHOVERS; round++) {
                        String next = COURSE.replicas().get(round % 2);
                        assertThat(switchover(next, "").code()).isEqualTo(200);
                        COURSE.awaitLeader(next);
                        // One span of this check can contain only one change of the primary.
                        COURSE.writers().assertNeverTwo();
                        bothPoolersServe();
                    }
                });
    }

    @Test
    void aScheduledSwitchoverCausesNoClientError() throws Throwable {
        String next = COURSE.replicas().get(0);
        withoutClientErrors(
                "a scheduled switchover",
                () -> {
                    String at =
                            ", \"scheduled_at\": \"" + OffsetDateTime.now().plusSeconds(5) + '"';
                    assertThat(switchover(next, at).code()).isEqualTo(202);
                    COURSE.awaitLeader(next);
                });
    }

    @Test
    void aRestartOfThePrimaryCausesNoClientError() throws Throwable {
        withoutClientErrors(
                "a restart",
                () ->
                        assertThat(COURSE.post(COURSE.leader(), "/restart", "").code())
                                .isEqualTo(200));
    }

    @Test
    void aPrimaryWithoutAFreeConnectionSlotCanBeRestarted() throws Exception {
        String leader = COURSE.leader();
        String url =
                "jdbc:postgresql://127.0.0.1:"
                        + COURSE.lab().member(leader).postgresPort()
                        + "/postgres";
        List<Connection> sessions = new ArrayList<>();
        try {
            assertThatThrownBy(
                            () -> {
                                while (true) {
                                    sessions.add(
                                            DriverManager.getConnection(url, "app", APP_PASSWORD));
                                }
                            })
                    .hasMessageContaining("connection slots");
            assertThat(COURSE.post(leader, "/restart", "").code()).isEqualTo(200);
        } finally {
            for (Connection session : sessions) {
                session.close();
            }
        }
    }

    @Test
    void stoppingTheLeadersDaemonLetsOpenTransactionsFinish() throws Throwable {
        String leader = COURSE.leader();
        reconfigure(leader, SECTION, PATIENT_SECTION);
        withoutClientErrors(
                "a stop of the daemon",
                () -> {
                    try (Connection open = clients.transaction(0)) {
                        COURSE.lab().daemon(leader).destroy();
                        COURSE.await50("the pause", () -> hosts.isPaused(0));
                        // HAProxy would end this if the health check were already closed.
                        execute(open, "SELECT pg_sleep(1)");
                        open.commit();
                    }
                    assertThat(COURSE.lab().daemon(leader).waitFor()).isZero();
                    assertThat(hosts.isPaused(0) || hosts.isPaused(1))
                            .as("paused after the exit")
                            .isFalse();
                });
        edit(leader, PATIENT_SECTION, SECTION);
        COURSE.lab().startDaemon(COURSE.lab().member(leader));
    }

    @Test
    void aLongTransactionRefusesASwitchoverAndARestartButNotAStop() throws Throwable {
        String leader = COURSE.leader();
        try (Connection open = clients.transaction(1)) {
            withoutClientErrors(
                    "two refusals",
                    () -> {
                        Course.Answer switchover = switchover(COURSE.replicas().get(0), "");
                        assertThat(hosts.isPaused(0) || hosts.isPaused(1))
                                .as("paused after a refusal")
                                .isFalse();
                        Course.Answer restart = COURSE.post(leader, "/restart", "");
                        for (Course.Answer refusal : List.of(switchover, restart)) {
                            assertThat(refusal.code()).isEqualTo(503);
                            assertThat(refusal.body())
                                    .contains("still in use after 5 s", "user \"app\"");
                        }
                    });
            assertThat(COURSE.leader()).isEqualTo(leader);
            execute(open, "SELECT 1");
            COURSE.stopService(leader);
        }
        COURSE.awaitPicture(
                "a new leader", p -> p.leader().filter(name -> !name.equals(leader)).isPresent());
        COURSE.lab().startDaemon(COURSE.lab().member(leader));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void thePoolersAreResumedAfterTheDaemonIsKilledOrFrozen(boolean killed) throws Exception {
        String leader = COURSE.leader();
        Process daemon = COURSE.lab().daemon(leader);
        String next = COURSE.replicas().get(0);
        CompletableFuture<ToolRun> request;
        reconfigure(leader, SECTION, PATIENT_SECTION);
        try (Connection open = clients.transaction(0)) {
            String line = "matriarchctl switchover demo --force --candidate " + next;
            request =
                    CompletableFuture.supplyAsync(
                            () -> shell(line), task -> new Thread(task).start());
            COURSE.await50("the pause", () -> hosts.isPaused(0) && hosts.isPaused(1));
            Signals.freeze(daemon.pid());
            open.commit();
        }
        long since = System.nanoTime();
        try {
            if (killed) {
                daemon.destroyForcibly().waitFor();
            }
            assertThat(clients.writes(0)).as("a write during the pause").isFalse();
            await().atMost(Duration.ofSeconds(30).minusNanos(System.nanoTime() - since))
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> !hosts.isPaused(0) && !hosts.isPaused(1));
            System.out.printf("resumed after %d ms%n", (System.nanoTime() - since) / 1_000_000);
        } finally {
            edit(leader, PATIENT_SECTION, SECTION);
            if (killed) {
                COURSE.lab().startDaemon(COURSE.lab().member(leader));
            } else {
                Signals.thaw(daemon.pid());
                // The thawed daemon first closes the connections that have become idle.
                await().atMost(Course.PATIENCE)
                        .ignoreException(IOException.class)
                        .until(() -> COURSE.post(leader, "/reload", "").code() == 202);
            }
        }
        request.join();
        // The request is still in the DCS, and is carried out or overtaken by a failover.
        COURSE.awaitPicture(
                "a new leader", p -> p.leader().filter(name -> !name.equals(leader)).isPresent());
    }

    @Test
    void aPauseMadeByHandIsLeftAlone() throws Exception {
        for (int host = 0; host < 2; host++) {
            assertThat(hosts.console(host, "PAUSE").code()).isZero();
        }
        String next = COURSE.replicas().get(0);
        assertThat(switchover(next, "").code()).isEqualTo(200);
        COURSE.awaitLeader(next);
        assertThat(COURSE.post(next, "/poolers", "{\"action\": \"resume\"}").code()).isEqualTo(200);
        Thread.sleep(WATCHERS.toMillis());
        for (int host = 0; host < 2; host++) {
            assertThat(hosts.console(host, "RESUME").output()).isEqualTo("RESUME\n");
        }
    }

    @Test
    void aPauseForMaintenanceLastsUntilItIsEnded() throws Throwable {
        List<Manual.Block> steps = Manual.chapter(PoolerHosts.PAGE, "Pause for other maintenance");
        withoutClientErrors(
                "a pause for maintenance",
                () -> {
                    assertThat(hosts.run(0, steps.get(0))).containsPattern("paused.*paused");
                    assertThat(COURSE.post(COURSE.leader(), "/restart", "").code()).isEqualTo(200);
                    Thread.sleep(WATCHERS.toMillis());
                    assertThat(clients.writes(0) || clients.writes(1))
                            .as("a write during the pause")
                            .isFalse();
                    hosts.run(0, steps.get(1));
                    assertThat(hosts.isPaused(0) || hosts.isPaused(1))
                            .as("paused after resume")
                            .isFalse();

                    hosts.run(0, steps.get(0));
                    assertThat(COURSE.tool("", "resume", "demo", "--wait").code()).isZero();
                });
    }

    @Test
    void aHungPoolerIsSkipped() throws Exception {
        String next = COURSE.replicas().get(0);
        Signals.freeze(hosts.pgbouncer(1).pid());
        try (PoolerLoad load = clients.load(0)) {
            assertThat(COURSE.post(next, "/poolers", CHECK).body()).contains("unreachable");
            assertThat(switchover(next, "").code()).isEqualTo(200);
            COURSE.awaitLeader(next);
            COURSE.await50("the first pooler", () -> clients.writes(0));
            load.finish();
        } finally {
            Signals.thaw(hosts.pgbouncer(1).pid());
        }
    }

    @Test
    void aWrongPasswordRefusesASwitchoverButNotAFailover() throws Exception {
        String leader = COURSE.leader();
        String next = COURSE.replicas().get(0);
        reconfigure(leader, PoolerHosts.PASSWORD, "mistyped");
        try {
            assertThat(COURSE.post(leader, "/poolers", CHECK).code()).isEqualTo(503);
            assertThat(switchover(next, "").body())
                    .contains("could not pause pooler", "authentication failed");
            String failover = "{\"candidate\": \"" + next + "\"}";
            assertThat(COURSE.post(leader, "/failover", failover).code()).isEqualTo(200);
            COURSE.awaitLeader(next);
        } finally {
            reconfigure(leader, "mistyped", PoolerHosts.PASSWORD);
        }
    }

    @Test
    void theScriptFailsIfCurlsRequestIsRejected() throws Exception {
        String url = "http://127.0.0.1:" + COURSE.lab().member("node1").restPort() + "/switchover";
        String script = hosts.file(1, "pgbouncer-callback").toString();
        List<String> command = List.of(script, "during", "curl", "--silent", url, "--data", "{}");
        assertThat(COURSE.lab().startBeside(command, "during.log").waitFor()).isEqualTo(22);
    }

    private void withoutClientErrors(String what, Executable change) throws Throwable {
        try (PoolerLoad proxied = clients.load(0);
                PoolerLoad direct = clients.load(1)) {
            awaitTransactions();
            change.execute();
            bothPoolersServe();
            awaitTransactions();
            System.out.printf(
                    "%s: longest stall %d ms through HAProxy, %d ms direct%n",
                    what, proxied.finish(), direct.finish());
        }
    }

    private static void awaitTransactions() throws Exception {
        String count = "SELECT count(*) FROM pgbench_history";
        long before = Long.parseLong(COURSE.ask(COURSE.leader(), count));
        COURSE.await50(
                "transactions",
                () -> Long.parseLong(COURSE.ask(COURSE.leader(), count)) > before + 50);
    }

    private static void edit(String member, String text, String replacement) throws Exception {
        Path file = COURSE.lab().directory().resolve(member + ".yml");
        Files.writeString(file, Files.readString(file).replace(text, replacement));
    }

    private static void reconfigure(String member, String text, String replacement)
            throws Exception {
        edit(member, text, replacement);
        assertThat(COURSE.post(member, "/reload", "").code()).isEqualTo(202);
    }

    private static Course.Answer switchover(String next, String more) throws Exception {
        String leader = COURSE.leader();
        String body = "{\"leader\": \"%s\", \"candidate\": \"%s\"%s}".formatted(leader, next, more);
        return COURSE.post(leader, "/switchover", body);
    }

    private static ToolRun shell(String line) {
        try {
            return hosts.shell(line);
        } catch (Exception e) {
            throw new IllegalStateException("could not run " + line, e);
        }
    }

    private static String log(String member) throws Exception {
        return Files.readString(COURSE.lab().directory().resolve(member + ".log"));
    }
}
