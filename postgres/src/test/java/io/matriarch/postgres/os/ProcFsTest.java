package io.matriarch.postgres.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only a file that is not there, or a process that is not, tells of an end. */
class ProcFsTest {
    private static final LongFunction<Optional<ProcFs.Stat>> BLIND =
            pid -> {
                Path file = Path.of("/proc", Long.toString(pid), "stat");
                String enfile = "Too many open files in system";
                throw new ProcFs.Unreadable(
                        file, new FileSystemException(file.toString(), null, enfile));
            };

    @TempDir Path directory;

    @Test
    void aMissingFileTellsOfAnEnd() {
        assertThat(ProcFs.text(directory.resolve("stat"))).isEmpty();
        assertThat(ProcFs.exists(ProcessHandle.current().pid())).isTrue();
    }

    /** A daemon finds its predecessor's guardian and programs by the data directory. */
    @Test
    void argumentsAndVariablesMayHaveAnyLetter() throws Exception {
        Process process =
                new ProcessBuilder(
                                "sh",
                                "-c",
                                "export DIR=$(printf '/\\321\\205'); exec sh -c 'echo; read x' $DIR")
                        .start();
        try {
            process.inputReader().readLine();
            assertThat(ProcFs.words(process.pid())).contains("/х");
            assertThat(ProcFs.environment(process.pid())).contains("DIR=/х");
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void anErrorOfTheKernelDoesNot() {
        // Reading a directory is the failure that also root gets.
        assertThatThrownBy(() -> ProcFs.text(directory)).isInstanceOf(ProcFs.Unreadable.class);
        assertThat(ProcFs.gone(new FileSystemException("f", null, "Input/output error"))).isFalse();
        assertThat(ProcFs.gone(new FileSystemException("f", null, "Permission denied"))).isFalse();
    }

    @Test
    void aProcessThatEndsUnderTheReaderIsGone() throws Exception {
        Process process = new ProcessBuilder("sleep", "60").start();
        ServerProcess server = ServerProcess.of(process.pid()).orElseThrow();
        try (OpenStat line = OpenStat.of(process.pid())) {
            // Its state may change between the two looks, the time of its start does not.
            assertThat(line.read().map(ProcFs.Stat::startTicks))
                    .isPresent()
                    .isEqualTo(ProcFs.stat(process.pid()).map(ProcFs.Stat::startTicks));
            assertThat(server.alive(pid -> line.read())).isTrue();
            process.destroyForcibly().waitFor();
            assertThat(line.read()).as("the kernel answers ESRCH").isEmpty();
            assertThat(server.alive(pid -> line.read())).isFalse();
        }
        assertThatThrownBy(() -> OpenStat.of(process.pid())).isInstanceOf(IOException.class);
    }

    @Test
    void aNameMayHoldWhatEndsIt() {
        String numbers = " S 7 3 3 0 -1 4 0 0 0 0 0 0 0 0 20 0 1 0 4711 99\n";
        ProcFs.Stat stat = new ProcFs.Stat('S', 7, 4711);
        assertThat(ProcFs.Stat.parse("12 (a) Z 1 ( b)" + numbers)).contains(stat);
        assertThat(ProcFs.Stat.parse("12 (sleep) S 7 3 3")).isEmpty();
        assertThat(ProcFs.Stat.parse("12 (sleep)")).isEmpty();
        assertThat(ProcFs.Stat.parse("")).isEmpty();
    }

    @Test
    void aProcessThatCannotBeLookedAtCountsAsAlive() {
        ServerProcess known = new ServerProcess(4711, 99);
        assertThat(known.alive(BLIND)).isTrue();
        ServerProcess found = ServerProcess.of(4711, BLIND).orElseThrow();
        assertThat(found.known()).isFalse();
        assertThat(found.alive(BLIND)).isTrue();
        assertThat(found.alive(pid -> Optional.of(new ProcFs.Stat('S', 1, 7)))).isTrue();
        assertThat(found.alive(pid -> Optional.of(new ProcFs.Stat('Z', 1, 7)))).isFalse();
        assertThat(found.alive(pid -> Optional.empty())).isFalse();
        assertThat(known.alive(pid -> Optional.of(new ProcFs.Stat('S', 1, 7)))).isFalse();
    }
}
