package io.matriarch.postgres.lifecycle;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.ProcessFreezer;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.clone.UnfinishedCopyTest;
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
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static final Duration LEASE = Duration.ofSeconds(1);

    /** A fence that waits for this budget fails the test. */
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir Path base;

    /**
     * Whoever reads a pipe that nobody writes hangs as on a disk that is gone: this daemon, which
     * looks for the postmaster's file all the time, and PostgreSQL, which notes there that it
     * stops.
     */
    @Test
    void theDeadlineOfALeaseReadsNoFileOfTheDataDirectory() throws Exception {
        expireWithAHangingPidFile(LIMIT);
    }

    @Test
    @Tag("long")
    void theDeadlineIsKeptWithAHangingPidFile() throws Exception {
        expireWithAHangingPidFile(LEASE.plusSeconds(2));
    }

    private void expireWithAHangingPidFile(Duration limit) throws Exception {
        try (Node a = new Node(base, "a")) {
            a.bootstrap();
            a.observe();
            List<ServerProcess> server = processes(a);
            Path file = a.data().resolve("postmaster.pid");
            Files.delete(file);
            run("mkfifo", "-m", "666", file.toString());
            try {
                long now = System.nanoTime();
                a.ports().fencing().arm(now, now + LEASE.toNanos());
                eventually()
                        .atMost(limit)
                        .until(() -> server.stream().noneMatch(ServerProcess::alive));
                kill(a);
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
        String hang = "echo $$ >%1$s; while test -e %1$s; do sleep 0.05; done".formatted(held);
        try (Node a = new Node(base, "a")) {
            a.bootstrap();
            kill(a);
            a.postgres.close();
            a.prefix = through(a, "case \"$*\" in *setsid*) " + hang + " ;; esac");
            a.open();
            CompletableFuture<ActionResult> start = a.begin(new PostgresAction.StartPrimary(LIMIT));
            eventually().until(() -> Files.exists(held) && Files.size(held) > 0);
            long shell = Long.parseLong(Files.readString(held).strip());
            kill(a);
            assertThat(start.get(60, TimeUnit.SECONDS)).isInstanceOf(ActionResult.Cancelled.class);
            // A shell that has survived now starts the server, and exits.
            Files.delete(held);
            eventually().until(() -> ServerProcess.of(shell).isEmpty());
            eventually().during(Duration.ofMillis(500)).until(() -> processes(a).isEmpty());
        }
    }

    @Test
    void aKillNeedsNoOtherProcess() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.bootstrap();
            List<ServerProcess> server = processes(a);
            a.postgres.close();
            List<String> usual = a.prefix;
            Path commands = Files.createFile(base.resolve("commands"));
            UnfinishedCopyTest.own(commands);
            a.prefix = through(a, "echo \"$*\" >>" + commands + "; sleep 60");
            a.open();
            kill(a);
            assertThat(Files.readAllLines(commands))
                    .as("commands other than the fencing dry run at startup")
                    .allMatch(command -> command.endsWith(" " + Killer.NOBODY.pid()));
            assertThat(server).hasSizeGreaterThan(3).noneMatch(ServerProcess::alive);
            a.postgres.close();
            a.prefix = usual;
            a.open();
        }
    }

    @Test
    void aGentleFenceWithMoreTimeDoesNotHoldUpTheDeadline() throws Exception {
        expireDuringAGentleFence(LIMIT);
    }

    @Test
    @Tag("long")
    void theDeadlineIsKeptDuringAGentleFence() throws Exception {
        expireDuringAGentleFence(LEASE.plusSeconds(1));
    }

    private void expireDuringAGentleFence(Duration limit) throws Exception {
        try (Node a = new Node(base, "a")) {
            a.bootstrap();
            List<ServerProcess> server = processes(a);
            ProcessFreezer.freeze(a.postmaster().pid());
            a.ports().fencing().fence(StopMode.FAST, HOUR, () -> {});
            long now = System.nanoTime();
            a.ports().fencing().arm(now, now + LEASE.toNanos());
            eventually().atMost(limit).until(() -> server.stream().noneMatch(ServerProcess::alive));
        }
    }

    private static void kill(Node node) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        node.ports().fencing().fence(StopMode.KILL, HOUR, () -> done.complete(null));
        assertThat(done).succeedsWithin(LIMIT);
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
