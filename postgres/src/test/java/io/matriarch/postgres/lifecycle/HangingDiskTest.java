package io.matriarch.postgres.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The end of a server that has to come in time, whatever does not answer. */
@Tag("real")
class HangingDiskTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** A kill needs a fraction of it. */
    private static final Duration KILL = Duration.ofSeconds(3);

    @TempDir Path base;

    /**
     * Whoever reads a pipe that nobody writes hangs as on a disk that is gone: this daemon, which
     * looks for the postmaster's file all the time, and PostgreSQL, which notes there that it
     * stops.
     */
    @Test
    void theDeadlineOfALeaseReadsNoFileOfTheDataDirectory() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.mustRun(new PostgresAction.Bootstrap());
            a.observe();
            List<ServerProcess> server = processes(a);
            Path file = a.data().resolve("postmaster.pid");
            Files.delete(file);
            run("mkfifo", "-m", "666", file.toString());
            CompletableFuture<Void> done = new CompletableFuture<>();
            try {
                long now = System.nanoTime();
                a.postgres.arm(now, now + KILL.toNanos());
                await().atMost(KILL.plusSeconds(2))
                        .until(() -> server.stream().noneMatch(ServerProcess::alive));
                a.postgres.fence(StopMode.KILL, KILL, () -> done.complete(null));
                assertThat(done).as("the fence tells of its end").succeedsWithin(KILL);
            } finally {
                // Whoever still waits for it reads that it is empty.
                new RandomAccessFile(file.toFile(), "rw").close();
                Files.deleteIfExists(file);
            }
        }
    }

    @Test
    void aStartThatHangsDoesNotSurviveAFence() throws Exception {
        Path held = base.resolve("held");
        try (Node a = new Node(base, "a")) {
            a.mustRun(new PostgresAction.Bootstrap());
            fence(a, KILL);
            a.postgres.close();
            a.prefix = through(a, "case \"$*\" in *setsid*) : >" + held + "; sleep 3 ;; esac");
            a.open();
            CompletableFuture<ActionResult> start = a.begin(new PostgresAction.StartPrimary(LIMIT));
            await().atMost(LIMIT).until(() -> Files.exists(held));
            fence(a, KILL);
            assertThat(start.get(20, TimeUnit.SECONDS)).isInstanceOf(ActionResult.Cancelled.class);
            // The shell would wake up after three seconds, and start the server.
            await().during(Duration.ofMillis(3500))
                    .atMost(LIMIT)
                    .until(() -> processes(a).isEmpty());
        }
    }

    @Test
    void aKillNeedsNoOtherProcess() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.mustRun(new PostgresAction.Bootstrap());
            List<ServerProcess> server = processes(a);
            a.postgres.close();
            List<String> usual = a.prefix;
            a.prefix = through(a, "sleep 60");
            a.open();
            long asked = System.nanoTime();
            fence(a, KILL);
            assertThat(Duration.ofNanos(System.nanoTime() - asked))
                    .as("nobody waited for a shell, of which the first takes a second")
                    .isLessThan(Duration.ofSeconds(1));
            assertThat(server).hasSizeGreaterThan(3).noneMatch(ServerProcess::alive);
            a.postgres.close();
            a.prefix = usual;
            a.open();
        }
    }

    @Test
    void aGentleFenceWithMoreTimeDoesNotHoldUpTheDeadline() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.mustRun(new PostgresAction.Bootstrap());
            List<ServerProcess> server = processes(a);
            run("kill", "-STOP", Long.toString(a.postmaster().pid()));
            a.postgres.fence(StopMode.FAST, LIMIT, () -> {});
            long now = System.nanoTime();
            a.postgres.arm(now, now + KILL.toNanos());
            await().atMost(KILL.plusSeconds(1))
                    .until(() -> server.stream().noneMatch(ServerProcess::alive));
        }
    }

    private static void fence(Node node, Duration limit) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        node.postgres.fence(StopMode.KILL, limit, () -> done.complete(null));
        assertThat(done).succeedsWithin(limit);
    }

    /** Every command is run by a script that does something else before. */
    private static List<String> through(Node node, String before) throws IOException {
        Path script = node.home.resolve("through");
        Files.writeString(script, "#!/bin/sh\n" + before + "\nexec \"$@\"\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        List<String> words = new ArrayList<>(Node.PREFIX);
        words.add(script.toString());
        return words;
    }

    /** By what the kernel says. */
    private static List<ServerProcess> processes(Node node) {
        return ProcFs.all().stream()
                .filter(pid -> ProcFs.directory(pid).filter(node.data()::equals).isPresent())
                .filter(pid -> ProcFs.executable(pid).filter("postgres"::equals).isPresent())
                .flatMap(pid -> ServerProcess.of(pid).stream())
                .toList();
    }

    private static void run(String... words) throws Exception {
        assertThat(new ProcessBuilder(words).inheritIO().start().waitFor()).isZero();
    }
}
