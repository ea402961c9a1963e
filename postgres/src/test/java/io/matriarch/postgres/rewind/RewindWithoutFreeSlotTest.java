package io.matriarch.postgres.rewind;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The clients have used up the connection slots of the new primary. */
@Tag("real")
@Tag("long")
class RewindWithoutFreeSlotTest {
    @TempDir Path base;

    private final List<Connection> clients = new ArrayList<>();

    @Test
    void theRewindWaitsForAReservedSlotAndNeverCountsAsFailed() throws Exception {
        try (Node a = node("a");
                Node b = node("b")) {
            Servers.bootstrap(a, b);
            Servers.promote(b);
            b.sql("CREATE ROLE limited LOGIN PASSWORD 'limited' CONNECTION LIMIT 0");
            Servers.insert(a, "lost");
            Servers.stop(a, StopMode.FAST);
            PostgresAction rewind = new PostgresAction.Rewind(b.member(Role.PRIMARY));
            losesTheLastSlot(a, rewind);

            b.reopen();
            useUpSlots(b);
            assertThat(b.observe().status().orElseThrow().senders()).isEmpty();
            Servers.assertDiverged(a, b, true);
            assertThat(a.run(rewind)).isInstanceOf(ActionResult.NotYet.class);

            // Only superusers get these two.
            clients.remove(0).close();
            clients.remove(0).close();
            await().atMost(Servers.LIMIT).until(() -> a.run(rewind).succeeded());
            Servers.assertStreams(a, b);
        }
    }

    /** pg_rewind is refused although the check before it got a connection. */
    private void losesTheLastSlot(Node node, PostgresAction rewind) throws Exception {
        Path program = base.resolve("pg_rewind");
        String real = Node.binaries().resolve("pg_rewind").toString();
        Files.writeString(
                program,
                """
                #!/bin/sh
                for last; do :; done
                exec %s -D . --source-server "$last user=limited password=limited"
                """
                        .formatted(real));
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        node.programs = Map.of("pg_rewind", Node.binaries().relativize(program).toString());
        node.reopen();
        assertThat(node.run(rewind)).isInstanceOf(ActionResult.NotYet.class);
        node.programs = Map.of();
        node.reopen();
    }

    private Node node(String name) throws Exception {
        Node node = Servers.node(base, name);
        node.parameters.put("max_connections", "25");
        node.reopen();
        return node;
    }

    private void useUpSlots(Node node) {
        while (true) {
            try {
                clients.add(node.connect());
            } catch (SQLException e) {
                assertThat(e.getSQLState()).isEqualTo("53300");
                return;
            }
        }
    }

    @AfterEach
    void disconnect() throws SQLException {
        for (Connection client : clients) {
            client.close();
        }
    }
}
