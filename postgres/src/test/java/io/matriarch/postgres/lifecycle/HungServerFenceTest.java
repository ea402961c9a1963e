package io.matriarch.postgres.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.conformance.server.ProcessFreezer;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every process of a hung server gets SIGKILL, from the guardian alone or the daemon alone. */
@Tag("real")
@Tag("long")
class HungServerFenceTest {
    private static final Duration LEASE = Duration.ofSeconds(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long SIGKILL_BIT = 1L << 8;

    enum Fencer {
        GUARDIAN,
        DAEMON
    }

    @TempDir Path base;

    @ParameterizedTest
    @EnumSource
    void whenAllProcessesAreSuspended(Fencer fencer) throws Exception {
        try (Node node = primary(base, fencer)) {
            List<ServerProcess> server = GuardedPrimary.processes(node.postmaster());
            ProcessFreezer.freezeWithChildren(server.get(0).pid());
            expireLease(node, server, fencer);
            node.reopen();
        }
    }

    /** The postmaster blocks when it records the shutdown, before it signals its children. */
    @ParameterizedTest
    @EnumSource
    void whenTheFileSystemIsFrozen(Fencer fencer) throws Exception {
        assumeTrue(ProcFs.ownUser() == 0, "only root can mount a file system");
        Files.setPosixFilePermissions(base, PosixFilePermissions.fromString("rwxr-xr-x"));
        String image = base.resolve("image").toString();
        Path disk = Files.createDirectory(base.resolve("disk"));
        assumeTrue(
                run("mkfs.ext4", "-q", image, "200M")
                        && run("mount", "-o", "loop", image, "" + disk),
                "this machine does not allow to mount a file as an ext4 file system");
        try (Node node = primary(disk, fencer);
                Connection idle = node.connect()) {
            assertThat(idle.isValid(0)).isTrue();
            List<ServerProcess> server = GuardedPrimary.processes(node.postmaster());
            assertThat(run("fsfreeze", "--freeze", disk.toString())).isTrue();
            try {
                expireLease(node, server, fencer);
                assertThat(server.get(0).alive()).as("the postmaster cannot exit").isTrue();
            } finally {
                assertThat(run("fsfreeze", "--unfreeze", disk.toString())).isTrue();
            }
            await().atMost(TIMEOUT).until(() -> server.stream().noneMatch(ServerProcess::alive));
            node.reopen();
        } finally {
            assertThat(run("umount", "--lazy", disk.toString())).isTrue();
        }
    }

    private static Node primary(Path directory, Fencer fencer) throws Exception {
        Node node = new Node(directory, "a");
        node.mustRun(new PostgresAction.Bootstrap());
        node.observe();
        renew(node, fencer, LEASE.multipliedBy(20));
        return node;
    }

    private static void renew(Node node, Fencer fencer, Duration lease) {
        long end = System.nanoTime() + lease.toNanos();
        long stop = end - lease.toNanos() / 2;
        if (fencer == Fencer.GUARDIAN) {
            node.ports().fencing().arm(stop, end);
            node.ports().fencing().disarm(); // Cancels only the daemon's own timer.
        } else {
            node.ports().fencing().guard(stop, end);
        }
    }

    /** The first renewal blocks the thread that saves the deadline. The second must not wait. */
    private static void expireLease(Node node, List<ServerProcess> server, Fencer fencer) {
        renew(node, fencer, LEASE.multipliedBy(20));
        renew(node, fencer, LEASE);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(server).allMatch(HungServerFenceTest::gotSigkill));
    }

    private static boolean gotSigkill(ServerProcess process) {
        Optional<String> status = ProcFs.text(ProcFs.of(process.pid(), "status"));
        return !process.alive()
                || status.orElse("")
                        .lines()
                        .filter(line -> line.startsWith("ShdPnd:"))
                        .map(line -> Long.parseUnsignedLong(line.split("\\s+")[1], 16))
                        .anyMatch(pending -> (pending & SIGKILL_BIT) != 0);
    }

    private static boolean run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
    }
}
