package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabException;
import io.matriarch.lab.LabPlan.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

class SetupFailureTest {
    private final LabException cause = new LabException("disk full");

    @TempDir private Path directory;

    @Test
    void failsIfAllServersAreInstalled() throws IOException {
        assertThat(SetupFailure.of(cause, Store.RAFT, provision("exit 0")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("disk full");
    }

    @Test
    void failsIfTheCheckCannotRun() {
        assertThat(SetupFailure.of(cause, Store.RAFT, directory.resolve("missing")))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void skipsIfAServerIsMissing() throws IOException {
        assertThat(SetupFailure.of(cause, Store.CONSUL, provision("echo \"$*\"; exit 1")))
                .isInstanceOf(TestAbortedException.class)
                .hasMessage("a server is not installed: --check postgresql consul");
    }

    private Path provision(String body) throws IOException {
        Path script = Files.writeString(directory.resolve("provision"), "#!/bin/sh\n" + body);
        return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }
}
