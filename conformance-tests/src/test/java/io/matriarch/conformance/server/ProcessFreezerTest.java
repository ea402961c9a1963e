package io.matriarch.conformance.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProcessFreezerTest {
    private static final String STOPPED = "T (stopped)";

    private Process parent;
    private ProcessHandle child;

    /** On a busy machine, a process with a low priority handles SIGSTOP late. */
    @BeforeEach
    void start() throws IOException {
        String script = "sleep 600 & echo $!; exec sleep 600";
        parent = new ProcessBuilder("nice", "-n", "19", "sh", "-c", script).start();
        child = ProcessHandle.of(Long.parseLong(parent.inputReader().readLine())).orElseThrow();
    }

    @AfterEach
    void kill() {
        child.destroyForcibly();
        parent.destroyForcibly();
    }

    @Test
    void aProcessAndItsChildrenHaveStoppedUntilTheyAreThawed() throws IOException {
        assertThat(ProcessFreezer.freezeWithChildren(parent.pid())).containsExactly(child);
        assertThat(List.of(status(parent.pid()), status(child.pid())))
                .allMatch(status -> status.contains(STOPPED));

        ProcessFreezer.thawWithChildren(parent.pid());
        assertThat(List.of(status(parent.pid()), status(child.pid())))
                .noneMatch(status -> status.contains(STOPPED));
    }

    @Test
    void aZombieCountsAsStopped() throws IOException {
        ProcessFreezer.freeze(parent.pid());
        child.destroyForcibly();
        ProcessFreezer.freeze(child.pid());
        assertThat(status(child.pid())).contains("Z (zombie)");
    }

    @Test
    void aProcessThatHasExitedCannotBeFrozen() throws InterruptedException {
        parent.destroyForcibly().waitFor();
        assertThatThrownBy(() -> ProcessFreezer.freeze(parent.pid()))
                .isInstanceOf(IllegalStateException.class);
    }

    private static String status(long pid) throws IOException {
        return Files.readString(Path.of("/proc/" + pid + "/status"));
    }
}
