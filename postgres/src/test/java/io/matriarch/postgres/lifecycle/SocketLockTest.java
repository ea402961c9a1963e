package io.matriarch.postgres.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a container has restarted, another process can have the PID in a socket's lock file. */
@Tag("real")
@Tag("long")
class SocketLockTest {
    @TempDir Path base;

    @Test
    void onlyTheLockOfThisDataDirectoryIsRemoved() throws Exception {
        Process other =
                new ProcessBuilder(
                                Stream.concat(Node.PREFIX.stream(), Stream.of("sleep", "300"))
                                        .toList())
                        .start();
        try (Node node = new Node(base, "a")) {
            node.bootstrap();
            node.mustRun(new PostgresAction.Stop(StopMode.KILL, false, Optional.empty(), "crash"));
            node.mustRun(new PostgresAction.CrashRecovery());
            node.reopen();
            Path lock = node.home.resolve(".s.PGSQL." + node.port + ".lock");
            PostgresAction start = new PostgresAction.StartPrimary(Standbys.LIMIT);

            Files.writeString(lock, other.pid() + "\n" + base + "\n");
            assertThat(node.run(start)).isInstanceOf(ActionResult.Failed.class);

            Files.writeString(lock, other.pid() + "\n" + node.data() + "\n");
            node.mustRun(start);
            assertThat(other.isAlive()).isTrue();
        } finally {
            other.destroy();
        }
    }
}
