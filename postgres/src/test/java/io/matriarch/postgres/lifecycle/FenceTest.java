package io.matriarch.postgres.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.conformance.server.ProcessFreezer;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Wakes;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.ServerParts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ends of a server: by accident, and by force. */
@Tag("real")
class FenceTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** A kill that waits for its budget fails the test. */
    private static final Duration KILL_BUDGET = Duration.ofHours(1);

    private static final Duration AT_ONCE = Duration.ofMillis(200);

    @TempDir Path base;

    @Test
    void aKilledPostmasterIsSeenAndStartsAgain() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.mustRun(new PostgresAction.Bootstrap());
            killAndRestart(a);
        }
    }

    @Test
    @Tag("long")
    void aKilledPostmasterIsSeenAtOnce() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.mustRun(new PostgresAction.Bootstrap());
            for (int round = 0; round < 3; round++) {
                assertThat(killAndRestart(a)).isLessThan(AT_ONCE);
            }
            // Likewise when nobody looks all the time any more.
            Wakes.awaitRest("postgres-watch-");
            assertThat(killAndRestart(a)).isLessThan(AT_ONCE);
        }
    }

    /** Returns how late the exit was noticed, less the longest stall of this JVM meanwhile. */
    private static Duration killAndRestart(Node a) throws Exception {
        await().atMost(LIMIT).until(() -> a.events.contains("PostgreSQL accepts connections"));
        a.observe();
        CompletableFuture<Void> hung = busy(a);
        // One that connected later would find the new server, and keep it busy.
        await().atMost(LIMIT).until(() -> active(a) >= 1);
        ServerProcess server = a.postmaster();
        a.events.clear();
        Ticks ticks = new Ticks();
        long killed = System.nanoTime();
        server.kill();
        await().pollInterval(Duration.ofMillis(2))
                .atMost(LIMIT)
                .until(() -> a.events.contains("postmaster exited"));
        Duration late = Duration.ofNanos(System.nanoTime() - killed).minus(ticks.longestGap());
        assertThat(a.observe().postmasterAlive()).isFalse();
        assertThat(a.observe().state()).isEqualTo(MemberState.CRASHED);
        assertThat(a.observe().role()).isEqualTo(Role.PRIMARY);
        a.mustRun(new PostgresAction.StartPrimary(LIMIT));
        assertThat(a.observe().takesWrites()).isTrue();
        assertThat(a.observe().status().orElseThrow().timeline()).isEqualTo(1);
        await().atMost(LIMIT).until(() -> a.events.contains("PostgreSQL accepts connections"));
        hung.handle((ok, lost) -> ok).get(60, TimeUnit.SECONDS);
        return late;
    }

    /** Wakes up all the time: a busy machine keeps it waiting as it does what is measured. */
    private static final class Ticks {
        private static final Duration TICK = Duration.ofMillis(20);

        private final Thread thread = new Thread(this::tick, "ticks");
        private volatile boolean over;
        private long longest;

        Ticks() {
            thread.setDaemon(true);
            thread.start();
        }

        private void tick() {
            long last = System.nanoTime();
            while (!over) {
                LockSupport.parkNanos(TICK.toNanos());
                long now = System.nanoTime();
                longest = Math.max(longest, now - last);
                last = now;
            }
        }

        /** Between two ticks, until now. */
        Duration longestGap() throws InterruptedException {
            over = true;
            thread.join();
            return Duration.ofNanos(longest);
        }
    }

    @Test
    void aZombiePostmasterIsDead() throws Exception {
        // A shell that never reaps its child keeps the zombie for as long as it lives.
        Process parent =
                new ProcessBuilder("/bin/sh", "-c", "sleep 120 & echo $!; exec sleep 120").start();
        try {
            long pid = Long.parseLong(parent.inputReader().readLine().trim());
            await().atMost(LIMIT).until(() -> ProcFs.title(parent.pid()).startsWith("sleep"));
            ProcessHandle.of(pid).orElseThrow().destroyForcibly();
            await().atMost(LIMIT)
                    .until(() -> ProcFs.stat(pid).filter(ProcFs.Stat::dead).isPresent());
            assertThat(ProcessHandle.of(pid)).as("the JDK still lists it").isPresent();
            assertThat(ServerProcess.of(pid)).isEmpty();
        } finally {
            parent.destroyForcibly();
        }
    }

    @Test
    void aFenceEndsEveryProcessOfABusyServer() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.mustRun(new PostgresAction.Bootstrap());
            List<CompletableFuture<Void>> clients = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                clients.add(busy(a));
            }
            await().atMost(LIMIT).until(() -> active(a) >= 5);
            List<Long> pids = new ArrayList<>(ProcFs.descendants(a.postmaster().pid()));
            pids.add(a.postmaster().pid());
            assertThat(pids.size()).isGreaterThan(8);
            fenced(a, StopMode.KILL, KILL_BUDGET);
            assertThat(pids.stream().filter(pid -> ServerProcess.of(pid).isPresent())).isEmpty();
            assertThat(a.observe().state()).isEqualTo(MemberState.STOPPED);
            assertThat(a.observe().role()).isEqualTo(Role.DEMOTED);
        }
    }

    @Test
    @Tag("long")
    void aFrozenServerIsObservedAndFencedInTime() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.mustRun(new PostgresAction.Bootstrap());
            ProcessFreezer.freeze(a.postmaster().pid());
            long asked = System.nanoTime();
            a.observeOnce();
            assertThat(Duration.ofNanos(System.nanoTime() - asked))
                    .isLessThan(Duration.ofSeconds(7));

            Duration budget = Duration.ofSeconds(8);
            assertThat(fenced(a, StopMode.FAST, budget)).isLessThan(budget);
        }
    }

    @Test
    void aFenceAlsoEndsAFrozenServerAndCancelsTheRunningStop() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.mustRun(new PostgresAction.Bootstrap());
            ServerProcess server = a.postmaster();
            ProcessFreezer.freeze(server.pid());
            CompletableFuture<ActionResult> stop =
                    a.begin(
                            new PostgresAction.Stop(
                                    StopMode.FAST, false, java.util.Optional.empty(), "stopping"));
            await().atMost(LIMIT).until(() -> isAskedToStop(server));
            assertThat(stop).isNotDone();
            fenced(a, StopMode.FAST, Duration.ofMillis(400));
            assertThat(stop.get(60, TimeUnit.SECONDS)).isInstanceOf(ActionResult.Cancelled.class);
            assertThat(server.alive()).isFalse();
        }
    }

    /** Of a frozen server the kernel tells which signals wait for it; a fast stop is SIGINT. */
    private static boolean isAskedToStop(ServerProcess server) throws IOException {
        int sigint = 1 << (2 - 1);
        return Files.readAllLines(Path.of("/proc/" + server.pid() + "/status")).stream()
                .filter(line -> line.startsWith("ShdPnd:"))
                .mapToLong(line -> Long.parseLong(line.split("\\s+")[1], 16))
                .anyMatch(pending -> (pending & sigint) != 0);
    }

    @Test
    void aFenceCatchesAServerThatIsJustBeingStarted() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.mustRun(new PostgresAction.Bootstrap());
            for (int pause = 0; pause < 100; pause += 9) {
                fenced(a, StopMode.KILL, KILL_BUDGET);
                CompletableFuture<ActionResult> start =
                        a.begin(new PostgresAction.StartPrimary(LIMIT));
                Thread.sleep(pause); // to hit each moment of a start
                fenced(a, StopMode.KILL, KILL_BUDGET);
                assertThat(start.get(60, TimeUnit.SECONDS)).isNotNull();
                long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(50);
                do {
                    assertThat(killer(a).anyLeft()).isFalse();
                } while (System.nanoTime() - end < 0);
                assertThat(a.observe().postmasterAlive()).isFalse();
            }
        }
    }

    /** Returns how long the fence took. */
    private static Duration fenced(Node node, StopMode mode, Duration budget) throws Exception {
        CompletableFuture<Void> done = new CompletableFuture<>();
        long start = System.nanoTime();
        node.ports().fencing().fence(mode, budget, () -> done.complete(null));
        done.get(60, TimeUnit.SECONDS);
        Duration took = Duration.ofNanos(System.nanoTime() - start);
        assertThat(killer(node).anyLeft()).isFalse();
        return took;
    }

    private static Killer killer(Node node) {
        ServerParts parts = new ServerParts(node);
        return new Killer(parts.tracker);
    }

    private static int active(Node node) throws Exception {
        return Integer.parseInt(
                        node.sql("SELECT count(*) FROM pg_stat_activity WHERE query LIKE '%busy%'"))
                - 1;
    }

    /** A backend that computes without looking at signals of its postmaster's death. */
    private static CompletableFuture<Void> busy(Node node) {
        return CompletableFuture.runAsync(
                () -> {
                    try (Connection connection = node.connect();
                            Statement statement = connection.createStatement()) {
                        statement.execute(
                                "SELECT /* busy */ count(*) FROM generate_series(1, 300000000)");
                    } catch (java.sql.SQLException e) {
                        throw new IllegalStateException("ended as it should", e);
                    }
                },
                task -> {
                    Thread thread = new Thread(task);
                    thread.setDaemon(true);
                    thread.start();
                });
    }
}
