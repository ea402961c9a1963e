package io.matriarch.postgres.lifecycle;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.ProcessFreezer;
import io.matriarch.engine.config.WatchdogConfig;
import io.matriarch.engine.config.WatchdogConfig.Mode;
import io.matriarch.engine.model.Settings;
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
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** A lease that does not expire during a test. */
    private static final Duration AMPLE = Duration.ofMinutes(5);

    private static final Duration LONG = Duration.ofSeconds(29);
    private static final Duration SHORT = Duration.ofSeconds(3);

    @TempDir(cleanup = org.junit.jupiter.api.io.CleanupMode.NEVER)
    Path base;

    /** As the engine does at each proof of the lease. */
    private static long prove(Node node, Duration left) {
        long end = System.nanoTime() + left.toNanos();
        node.ports().fencing().arm(end - left.toNanos() / 3, end);
        return end;
    }

    /**
     * Leaves the guardian with a short lease and without a daemon. It must stop the server.
     *
     * @param tolerance how long the server may outlive the lease
     */
    private static void assertGuardianStops(Node node, ServerProcess server, Duration tolerance) {
        node.ports().fencing().relieve();
        eventually().until(() -> node.postgres.guardianProtects().isEmpty());
        long latest = prove(node, SHORT) + tolerance.toNanos();
        node.ports().fencing().disarm();
        eventually().until(() -> node.postgres.guardianProtects().orElse(false) || !server.alive());
        loseDaemon(node);
        eventually().until(() -> !server.alive() || System.nanoTime() - latest > 0);
        assertThat(server.alive()).as("the server runs after its lease").isFalse();
        eventually().until(() -> guardians(node).isEmpty());
        node.open();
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

    private static void awaitArmed(Node node) {
        eventually().until(() -> node.postgres.guardianProtects().orElse(false));
    }

    private Node primary() throws IOException {
        Node node = new Node(base, "a");
        node.bootstrap();
        return node;
    }

    @Test
    @Tag("long")
    void aPrimaryWithoutADaemonEndsWithItsLease() throws Exception {
        try (Node a = primary()) {
            ServerProcess server = a.postmaster();
            long end = prove(a, SHORT);
            awaitArmed(a);
            loseDaemon(a);
            assertThat(server.alive()).isTrue();
            sleepUntil(end);
            assertThat(server.alive()).isFalse();
            eventually().until(() -> guardians(a).isEmpty());
            a.open();
        }
    }

    /** Also one that was started, promoted or found before. */
    @Test
    void theNextDaemonGuardsOn() throws Exception {
        restartTheDaemon(LIMIT);
    }

    @Test
    @Tag("long")
    void theNextDaemonGuardsOnInTime() throws Exception {
        restartTheDaemon(Duration.ZERO);
    }

    private void restartTheDaemon(Duration tolerance) throws Exception {
        try (Node a = primary()) {
            ServerProcess server = a.postmaster();
            prove(a, AMPLE);
            awaitArmed(a);
            List<ServerProcess> first = guardians(a);
            loseDaemon(a);
            a.open();
            a.observe();
            assertThat(first).singleElement().matches(ServerProcess::alive);

            prove(a, AMPLE);
            awaitArmed(a);
            eventually().until(() -> first.stream().noneMatch(ServerProcess::alive));
            assertThat(server.alive()).as("its first guardian is gone").isTrue();
            assertGuardianStops(a, server, tolerance);
        }
    }

    @Test
    void theEndOfMaintenanceModeArmsTheGuardianOfAPrimaryThatIsBeingStopped() throws Exception {
        try (Node a = primary()) {
            Path begun = a.data().resolveSibling("before-stop");
            a.beforeStop = Optional.of("sh -c 'touch %s; exec sleep 600'".formatted(begun));
            a.reopen();
            a.observe();
            ServerProcess server = a.postmaster();
            a.ports().fencing().relieve();
            a.begin(stop());
            eventually().until(() -> Files.exists(begun));
            a.sql("create table still_writable ()");

            prove(a, SHORT);
            a.ports().fencing().disarm(); // Leaves only the guardian, as if the daemon were frozen.

            eventually().until(() -> !server.alive());
        }
    }

    @Test
    void maintenanceModeAndStandbysAreLeftAlone() throws Exception {
        try (Node a = primary()) {
            ServerProcess server = a.postmaster();
            long end = prove(a, SHORT);
            a.ports().fencing().relieve();
            sleepUntil(end);
            assertThat(server.alive()).as("in maintenance mode").isTrue();

            end = prove(a, SHORT);
            a.ports().fencing().disarm();
            a.mustRun(stop());
            a.mustRun(new PostgresAction.StartStandby(Optional.empty(), LIMIT, "starting"));
            ServerProcess standby = a.postmaster();
            loseDaemon(a);
            sleepUntil(end);
            assertThat(standby.alive()).as("a standby").isTrue();
            eventually().until(() -> guardians(a).isEmpty());
            a.open();
        }
    }

    @Test
    void aStartInMaintenanceModeArmsNoEarlierDeadline() throws Exception {
        try (Node a = primary()) {
            a.mustRun(stop());
            long end = prove(a, SHORT);
            a.ports().fencing().relieve();

            a.mustRun(new PostgresAction.StartPrimary(LIMIT));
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
            a.ports().fencing().disarm(); // Leaves only the guardian.
            eventually().until(() -> !server.alive());

            a.ports().fencing().relieve();

            eventually()
                    .until(
                            () ->
                                    log.lines()
                                            .toString()
                                            .contains("the guardian has stopped PostgreSQL"));
        }
    }

    @Test
    void aGuardianThatIsKilledOrFrozenIsReplaced() throws Exception {
        killAndFreezeTheGuardian(LIMIT);
    }

    @Test
    @Tag("long")
    void aGuardianThatIsKilledOrFrozenIsReplacedInTime() throws Exception {
        killAndFreezeTheGuardian(Duration.ZERO);
    }

    private void killAndFreezeTheGuardian(Duration tolerance) throws Exception {
        try (Node a = primary()) {
            ServerProcess server = a.postmaster();
            prove(a, AMPLE);
            awaitArmed(a);
            ServerProcess first = guardians(a).get(0);
            TimeUnit.SECONDS.sleep(1); // one that ends sooner is not started again at once
            first.kill();
            eventually().until(() -> !first.alive() && !guardians(a).isEmpty());
            ServerProcess second = guardians(a).get(0);
            ProcessFreezer.freeze(second.pid());
            eventually()
                    .until(
                            () -> {
                                prove(a, AMPLE);
                                return !second.alive();
                            });
            assertGuardianStops(a, server, tolerance);
        }
    }

    /** A file stands in for the device: most machines have none. */
    @Test
    void theWatchdogIsFedByProofsAndLeftAlive() throws Exception {
        Path device = Files.createFile(base.resolve("stand-in"));
        try (Node a = primary()) {
            a.watchdog = new WatchdogConfig(Mode.REQUIRED, device.toString(), 5, true);
            a.apply(Settings.defaults(), Optional.empty());
            prove(a, LONG);
            eventually().until(() -> keepalives(device).equals("1"));
            prove(a, LONG);
            eventually().until(() -> keepalives(device).startsWith("11"));
            a.ports().fencing().relieve();
            eventually().until(() -> keepalives(device).matches("11+V"));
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
            prove(a, AMPLE);
            assertThat(a.run(new PostgresAction.StartPrimary(LIMIT)))
                    .isInstanceOfSatisfying(
                            ActionResult.Failed.class,
                            failed ->
                                    assertThat(failed.reason())
                                            .contains("requires watchdog", "/dev/none"));
            a.mustRun(new PostgresAction.StartStandby(Optional.empty(), LIMIT, "starting"));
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
