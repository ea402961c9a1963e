package io.matriarch.postgres.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.postgres.os.ProcFs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a starting daemon concludes from the postmaster.pid that it finds. */
class StartupGuardTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir private Path data;
    @TempDir private Path elsewhere;
    private Process parent;
    private ProcessHandle server;

    /** The parent never reaps its child. */
    @BeforeEach
    void startProcess() throws Exception {
        parent =
                new ProcessBuilder("/bin/sh", "-c", "sleep 300 & echo $!; exec sleep 300")
                        .directory(data.toFile())
                        .start();
        String pid = parent.inputReader().readLine();
        server = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
        Files.writeString(data.resolve("postmaster.pid"), pid + "\n");
        await().atMost(TIMEOUT).until(() -> ProcFs.title(parent.pid()).startsWith("sleep"));
    }

    @AfterEach
    void stopProcess() {
        parent.destroyForcibly();
        server.destroyForcibly();
    }

    @Test
    void findsTheServerAlsoThroughASymbolicLink() throws Exception {
        assertThat(StartupGuard.hasServer(data)).isTrue();
        assertThat(
                        StartupGuard.hasServer(
                                Files.createSymbolicLink(elsewhere.resolve("link"), data)))
                .isTrue();
    }

    @Test
    void ignoresAProcessOfAnotherDirectory() throws Exception {
        Files.copy(data.resolve("postmaster.pid"), elsewhere.resolve("postmaster.pid"));
        assertThat(StartupGuard.hasServer(elsewhere)).isFalse();
    }

    @Test
    void ignoresAZombie() {
        server.destroyForcibly();
        await().atMost(TIMEOUT).until(() -> ProcFs.stat(server.pid()).orElseThrow().dead());
        assertThat(StartupGuard.hasServer(data)).isFalse();
    }
}
