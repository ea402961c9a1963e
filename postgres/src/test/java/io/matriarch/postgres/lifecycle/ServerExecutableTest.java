package io.matriarch.postgres.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.conformance.server.ProcessFreezer;
import io.matriarch.engine.config.WatchdogConfig;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.os.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Fencing finds the server however its executable is installed. */
@Tag("real")
@Tag("long")
class ServerExecutableTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int TTL = 3;
    private static final String OTHER_NAME = ".server-wrapped";

    enum Installation {
        LINK,
        WRAPPER_SCRIPT,
        REPLACED_WHILE_RUNNING,
        RENAMED_WHILE_RUNNING,
        LINKED_DATA_DIRECTORY
    }

    @TempDir Path base;

    private Node install(Installation how) throws IOException {
        Node node = new Node(base, "a");
        // In a directory named "bin", PostgreSQL would look for its libraries next to it.
        Path bin = Files.createDirectory(base.resolve("programs"));
        Path program = bin.resolve("postgres");
        Path real = Files.copy(Node.binaries().resolve("postgres"), bin.resolve(OTHER_NAME));
        switch (how) {
            case LINK -> Files.createSymbolicLink(program, real);
            case WRAPPER_SCRIPT -> {
                Files.writeString(program, "#!/bin/sh\nexec " + real + " \"$@\"\n");
                Files.setPosixFilePermissions(
                        program, PosixFilePermissions.fromString("rwxr-xr-x"));
            }
            default -> Files.copy(real, program);
        }
        if (how == Installation.LINKED_DATA_DIRECTORY) {
            Path volume = Files.createDirectory(base.resolve("other volume"));
            Files.setOwner(volume, Files.getOwner(node.home));
            Files.createSymbolicLink(node.data(), volume);
        }
        node.programs = Map.of("postgres", Node.binaries().relativize(program).toString());
        node.reopen();
        return node;
    }

    private void upgrade(Installation how) throws IOException {
        Path program = base.resolve("programs/postgres");
        if (how == Installation.REPLACED_WHILE_RUNNING) {
            Files.move(
                    program.resolveSibling(OTHER_NAME),
                    program,
                    StandardCopyOption.REPLACE_EXISTING);
        } else if (how == Installation.RENAMED_WHILE_RUNNING) {
            Files.move(program, program.resolveSibling("postgres.old"));
        }
    }

    private static void awaitExit(List<ServerProcess> processes) {
        await().atMost(TIMEOUT).until(() -> processes.stream().noneMatch(ServerProcess::alive));
    }

    @ParameterizedTest
    @EnumSource
    void theGuardianShutsTheServerDown(Installation how) throws Exception {
        try (GuardedPrimary primary = new GuardedPrimary(install(how))) {
            List<ServerProcess> server = GuardedPrimary.processes(primary.postmaster);
            primary.renew(TTL);
            assertThat(primary.guardian.protects()).contains(true);
            primary.guardian.close();
            upgrade(how);

            awaitExit(server);
            assertThat(primary.node.serverLog()).contains("received fast shutdown request");
        }
    }

    @Test
    void theGuardianKillsProcessesThatOutliveThePostmaster() throws Exception {
        try (GuardedPrimary primary = new GuardedPrimary(install(Installation.LINK))) {
            List<ServerProcess> server = GuardedPrimary.processes(primary.postmaster);
            try {
                ProcessFreezer.freezeWithChildren(server.get(0).pid());
                primary.renew(TTL);
                primary.guardian.close();
                primary.postmaster.kill();

                awaitExit(server);
            } finally {
                server.forEach(ServerProcess::kill);
            }
        }
    }

    @Test
    void aRestartedDaemonKillsProcessesThatOutliveThePostmaster() throws Exception {
        try (Node node = install(Installation.LINK)) {
            node.mustRun(new PostgresAction.Bootstrap());
            node.postgres.close();
            List<ServerProcess> server = GuardedPrimary.processes(node.postmaster());
            try {
                ProcessFreezer.freezeWithChildren(server.get(0).pid());
                server.get(0).kill();
                awaitExit(server.subList(0, 1));
                node.open();

                node.mustRun(new PostgresAction.StartPrimary(TIMEOUT));
                assertThat(server).noneMatch(ServerProcess::alive);
            } finally {
                server.forEach(ServerProcess::kill);
            }
        }
    }

    @Test
    void otherProgramsInTheDataDirectoryAreLeftAlone() throws Exception {
        try (GuardedPrimary primary = new GuardedPrimary(install(Installation.WRAPPER_SCRIPT))) {
            Process shell =
                    new ProcessBuilder("/bin/sh").directory(primary.node.data().toFile()).start();
            try {
                List<ServerProcess> server = GuardedPrimary.processes(primary.postmaster);
                ProcessFreezer.freezeWithChildren(server.get(0).pid());
                primary.renew(TTL);

                awaitExit(server);
                primary.guardian.release();
                assertThat(shell.isAlive()).isTrue();
            } finally {
                shell.destroyForcibly();
            }
        }
    }

    @Test
    void aServerThatTheGuardianCannotFindIsLeftToTheWatchdog() throws Exception {
        Node node = new Node(base, "a");
        Path device = Files.createFile(base.resolve("watchdog"));
        node.watchdog = new WatchdogConfig(WatchdogConfig.Mode.REQUIRED, "" + device, 0, true);
        try (GuardedPrimary primary = new GuardedPrimary(node)) {
            Files.move(node.data(), node.home.resolve("moved"));
            primary.renew(TTL);
            assertThat(primary.guardian.protects()).contains(false);
            primary.guardian.close();

            await().atMost(TIMEOUT)
                    .until(() -> node.serverLog().contains("could not find the PostgreSQL"));
            assertThat(primary.postmaster.alive()).isTrue();
            assertThat(device).content().as("the device was not disarmed").endsWith("1");
        }
    }
}
