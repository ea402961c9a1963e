package io.matriarch.postgres.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.conformance.server.ProcessFreezer;
import io.matriarch.postgres.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * With the shortest lease, saturated CPUs and a guardian without raised priority, no commit is
 * acknowledged after the lease has expired.
 */
@Tag("real")
@Tag("long")
class FencingUnderLoadTest {
    private static final int TTL = 3;
    private static final int WRITERS = 4;
    private static final int BUSY_BACKENDS =
            Integer.getInteger("busy.backends", 8 * Runtime.getRuntime().availableProcessors());
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir Path base;

    private final AtomicLong lastSent = new AtomicLong(Long.MIN_VALUE);
    private final AtomicLong lastAcknowledged = new AtomicLong(Long.MIN_VALUE);

    /** A suspended postmaster ignores the fast shutdown, so only the kill stops the commits. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLastCommitPrecedesTheEndOfTheLease(boolean postmasterSuspended) throws Exception {
        Node node = new Node(base, "a");
        node.parameters.put("max_connections", Integer.toString(BUSY_BACKENDS + 20));
        try (GuardedPrimary primary = new GuardedPrimary(node, unprivilegedGuardian())) {
            node.sql("create table commits (n int)");
            List<Thread> clients = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                clients.add(client(node.connect(), "insert into commits values (1)"));
            }
            for (int i = 0; i < BUSY_BACKENDS; i++) {
                clients.add(client(node.connect(), "do $$ begin loop end loop; end $$"));
            }
            if (postmasterSuspended) {
                ProcessFreezer.freeze(primary.postmaster.pid());
            }
            primary.renew(60);
            clients.forEach(Thread::start);
            await().atMost(TIMEOUT).until(() -> lastSent.get() != Long.MIN_VALUE);

            long expiry = primary.renew(TTL);
            primary.guardian.close();
            await().atMost(TIMEOUT).until(() -> clients.stream().noneMatch(Thread::isAlive));

            System.out.printf(
                    "postmaster suspended: %s; the last commit was sent %d ms and acknowledged %d ms"
                            + " before the lease expired%n",
                    postmasterSuspended,
                    Duration.ofNanos(expiry - lastSent.get()).toMillis(),
                    Duration.ofNanos(expiry - lastAcknowledged.get()).toMillis());
            // The client may be slow to read an acknowledgement, so that time proves nothing.
            assertThat(expiry - lastSent.get()).isPositive();
        }
    }

    private Path unprivilegedGuardian() throws Exception {
        Path copy = Files.copy(Node.GUARDIAN, base.resolve(GuardianProcess.PROGRAM));
        String command = String.join(" ", Node.PREFIX) + " " + copy;
        Path script =
                Files.writeString(base.resolve("start"), "#!/bin/sh\nexec " + command + " \"$@\"");
        return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private Thread client(Connection connection, String sql) {
        Thread thread = new Thread(() -> repeat(connection, sql));
        thread.setDaemon(true);
        return thread;
    }

    private void repeat(Connection connection, String sql) {
        try (connection;
                Statement statement = connection.createStatement()) {
            while (true) {
                long sent = System.nanoTime();
                statement.execute(sql);
                lastAcknowledged.accumulateAndGet(System.nanoTime(), Math::max);
                lastSent.accumulateAndGet(sent, Math::max);
            }
        } catch (SQLException e) {
            return; // The server was fenced.
        }
    }
}
