package io.matriarch.postgres.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.conformance.server.Programs;
import io.matriarch.engine.config.WatchdogConfig;
import io.matriarch.engine.config.WatchdogConfig.Mode;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.LogLines;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.os.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What ends a server whose daemon is gone, and what does not. */
@Tag("real")
class GuardianTest {
    private static final Duration SOON = Duration.ofSeconds(10);
    private static final Duration LONG = Duration.ofSeconds(29);
    private static final Duration SHORT = Duration.ofSeconds(3);

    @TempDir(cleanup = org.junit.jupiter.api.io.CleanupMode.NEVER)
    Path base;

    /** As the engine does at each proof of the lease. */
    private static long prove(Node node, Duration left) {
        long end = System.nanoTime() + left.toNanos();
        node.postgres.arm(end - left.toNanos() / 3, end);
        return end;
    }

    /** As far as a server can tell. */
    private static void loseDaemon(Node node) {
        node.postgres.close();
    }

    private static void sleepUntil(long end) throws InterruptedException {
        // Nothing is to happen until then.
        TimeUnit.NANOSECONDS.sleep(end - System.nanoTime());
    }

    private static List<ServerProcess> guardians(Node node) {
        return GuardianProcess.others(node.data(), Optional.empty());
    }

    private Node primary() throws IOException {
        Node node = new Node(base, "a");
        node.mustRun(new PostgresAction.Bootstrap());
        return node;
    }

    @Test
    void aPrimaryWithoutADaemonEndsWithItsLease() throws Exception {
        try (Node a = primary()) {
            ServerProcess server = a.postmaster();
            long end = prove(a, SHORT);
            await().atMost(SOON).until(() -> guardians(a).size() == 1);
            loseDaemon(a);
            assertThat(server.alive()).isTrue();
            sleepUntil(end);
            assertThat(server.alive()).isFalse();
            await().atMost(SOON).until(() -> guardians(a).isEmpty());
            a.open();
        }
    }

    /** Also one that was started, promoted or found before. */
    @Test
    void theNextDaemonGuardsOn() throws Exception {
        try (Node a = primary()) {
            ServerProcess server = a.postmaster();
            prove(a, SHORT);
            loseDaemon(a);
            a.open();
            long end = prove(a, SHORT.multipliedBy(2));
            await().atMost(SHORT.dividedBy(2)).until(() -> guardians(a).size() == 1);
            sleepUntil(end - SHORT.dividedBy(2).toNanos() - SHORT.toNanos());
            assertThat(server.alive()).as("its first guardian is gone").isTrue();
            loseDaemon(a);
            sleepUntil(end);
            assertThat(server.alive()).isFalse();
            a.open();
        }
    }

    @Test
    void theEndOfMaintenanceModeArmsTheGuardianOfAPrimaryThatIsBeingStopped() throws Exception {
        try (Node a = primary()) {
            Path begun = a.data().resolveSibling("before-stop");
            a.beforeStop = Optional.of("sh -c 'touch %s; exec sleep 60'".formatted(begun));
            a.reopen();
            a.observe();
            ServerProcess server = a.postmaster();
            a.postgres.relieve();
            a.begin(stop());
            await().atMost(SOON).until(() -> Files.exists(begun));
            a.sql("create table still_writable ()");

            prove(a, SHORT);
            a.postgres.disarm(); // Leaves only the guardian, as if the daemon were frozen.

            await().atMost(SOON).until(() -> !server.alive());
        }
    }

    @Test
    void maintenanceModeAndStandbysAreLeftAlone() throws Exception {
        try (Node a = primary()) {
            ServerProcess server = a.postmaster();
            long end = prove(a, SHORT);
            a.postgres.relieve();
            sleepUntil(end);
            assertThat(server.alive()).as("in maintenance mode").isTrue();

            end = prove(a, SHORT);
            a.mustRun(stop());
            a.postgres.disarm();
            a.mustRun(new PostgresAction.StartStandby(Optional.empty(), SOON, "starting"));
            ServerProcess standby = a.postmaster();
            loseDaemon(a);
            sleepUntil(end);
            assertThat(standby.alive()).as("a standby").isTrue();
            assertThat(guardians(a)).isEmpty();
            a.open();
        }
    }

    @Test
    void aStartInMaintenanceModeArmsNoEarlierDeadline() throws Exception {
        try (Node a = primary()) {
            a.mustRun(stop());
            long end = prove(a, SHORT);
            a.postgres.relieve();

            a.mustRun(new PostgresAction.StartPrimary(SOON));
            ServerProcess server = a.postmaster();
            sleepUntil(end);

            assertThat(server.alive()).isTrue();
        }
    }

    @Test
    void theDaemonLogsThatTheGuardianHasStoppedPostgres() throws Exception {
        try (Node a = primary();
                LogLines log = new LogLines(Guardian.class)) {
            ServerProcess server = a.postmaster();
            prove(a, SHORT);
            a.postgres.disarm(); // Leaves only the guardian.
            await().atMost(SOON).until(() -> !server.alive());

            a.postgres.relieve();

            await().atMost(SOON)
                    .until(
                            () ->
                                    log.lines()
                                            .toString()
                                            .contains("the guardian has stopped PostgreSQL"));
        }
    }

    @Test
    void aGuardianThatIsKilledOrFrozenIsReplaced() throws Exception {
        try (Node a = primary()) {
            ServerProcess server = a.postmaster();
            prove(a, SOON);
            await().atMost(SOON).until(() -> guardians(a).size() == 1);
            ServerProcess first = guardians(a).get(0);
            TimeUnit.SECONDS.sleep(1); // one that ends sooner is not started again at once
            first.kill();
            await().atMost(SOON)
                    .until(() -> guardians(a).stream().anyMatch(g -> g.pid() != first.pid()));
            ServerProcess second = guardians(a).get(0);
            Programs.run(List.of("kill", "-STOP", Long.toString(second.pid())));
            await().atMost(SOON)
                    .until(
                            () -> {
                                prove(a, SOON);
                                return !second.alive();
                            });
            long end = prove(a, SHORT);
            await().atMost(SHORT.dividedBy(2)).until(() -> guardians(a).size() == 1);
            loseDaemon(a);
            sleepUntil(end);
            assertThat(server.alive()).isFalse();
            a.open();
        }
    }

    /** A file stands in for the device: most machines have none. */
    @Test
    void theWatchdogIsFedByProofsAndLeftAlive() throws Exception {
        Path device = Files.createFile(base.resolve("stand-in"));
        try (Node a = primary()) {
            a.watchdog = new WatchdogConfig(Mode.REQUIRED, device.toString(), 5, true);
            prove(a, LONG);
            await().atMost(SOON).until(() -> keepalives(device).equals("1"));
            prove(a, LONG);
            await().atMost(SOON).until(() -> keepalives(device).startsWith("11"));
            a.postgres.relieve();
            await().atMost(SOON).until(() -> keepalives(device).matches("11+V"));
        }
    }

    /** Without the lines that set the timeout. A changed timeout brings one more keepalive. */
    private static String keepalives(Path device) throws IOException {
        return Files.readString(device).replaceAll("Ctimeout=\\d+\n", "");
    }

    @Test
    void nobodyLeadsWithoutARequiredWatchdog() throws Exception {
        try (Node a = primary()) {
            a.mustRun(stop());
            a.watchdog = new WatchdogConfig(Mode.REQUIRED, "/dev/none", 5, false);
            prove(a, LONG);
            assertThat(a.run(new PostgresAction.StartPrimary(SOON)))
                    .isInstanceOfSatisfying(
                            ActionResult.Failed.class,
                            failed ->
                                    assertThat(failed.reason())
                                            .contains("requires watchdog", "/dev/none"));
            a.mustRun(new PostgresAction.StartStandby(Optional.empty(), SOON, "starting"));
            assertThat(a.run(new PostgresAction.Promote(0)))
                    .isInstanceOf(ActionResult.Failed.class);
            a.watchdog = new WatchdogConfig(Mode.AUTOMATIC, "/dev/none", 5, false);
            a.mustRun(new PostgresAction.Promote(0));
        }
    }

    private static PostgresAction stop() {
        return new PostgresAction.Stop(StopMode.FAST, false, Optional.empty(), "to start it again");
    }
}
