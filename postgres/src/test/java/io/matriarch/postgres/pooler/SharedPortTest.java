package io.matriarch.postgres.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.conformance.server.ServerProcesses;
import io.matriarch.engine.config.PoolersConfig;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.port.PoolerStatus;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A pause reaches only one of the PgBouncer processes that share a port. */
@Tag("real")
@Tag("long")
class SharedPortTest {
    private static final String CONFIG =
            """
            [databases]
            marker = host=127.0.0.1 port=%d dbname=postgres
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = %d
            so_reuseport = 1
            unix_socket_dir =
            auth_type = trust
            auth_file = %s
            admin_users = admin
            ignore_startup_parameters = extra_float_digits
            """;

    @TempDir Path base;

    @Test
    void theCheckWarnsOfASecondProcess() throws Exception {
        int port = LoopbackPorts.free(1).get(0);
        try (Node node = new Node(base, "a");
                Poolers poolers = new Poolers(node::config, Runnable::run, () -> false);
                ServerProcesses processes =
                        new ServerProcesses("pgbouncer", (number, home) -> command(node, port))) {
            start(processes, 0);
            poolers.configure(
                    Optional.of(
                            new PoolersConfig(
                                    List.of(new HostPort(List.of("127.0.0.1"), port)),
                                    Map.of("user", "admin"),
                                    "marker",
                                    false,
                                    Standbys.LIMIT,
                                    Standbys.LIMIT)));
            assertThat(check(poolers).state()).isEqualTo(PoolerStatus.State.RUNNING);
            assertThat(check(poolers).warning()).isEmpty();

            start(processes, 1);
            assertThat(check(poolers).warning().orElse("")).contains("so_reuseport");
        }
    }

    private static List<String> command(Node node, int port) throws IOException {
        Path users = Files.writeString(node.home.resolve("users"), "\"admin\" \"\"\n");
        Path file =
                Files.writeString(
                        node.home.resolve("pgbouncer.ini"),
                        CONFIG.formatted(node.port, port, users));
        return Stream.concat(
                        Node.PREFIX.stream(), Stream.of("/usr/sbin/pgbouncer", file.toString()))
                .toList();
    }

    private static void start(ServerProcesses processes, int number) {
        processes.start(number);
        processes.await(
                number,
                "started",
                Standbys.LIMIT,
                () -> processes.log(number).contains("process up"));
    }

    private static PoolerStatus check(Poolers poolers) {
        return poolers.check().toCompletableFuture().join().get(0);
    }
}
