package io.matriarch.postgres.upgrade;

import io.matriarch.engine.model.UpgradeState;
import io.matriarch.engine.model.UpgradeState.Phase;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.procedure.HeldServer;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Starts the new version on the leader. If it does not serve, finds out what a rollback would lose.
 */
record FirstStart(
        UpgradeDirectory directory,
        HeldServer server,
        UpgradeTools tools,
        Cancellation cancellation) {
    /** The new cluster needs no recovery, so it starts within seconds. */
    private static final Duration START_LIMIT = Duration.ofMinutes(2);

    private static final Duration LOGIN_LIMIT = Duration.ofSeconds(15);
    private static final Duration LOGIN_RETRY = Duration.ofMillis(500);
    private static final String CHECKPOINT = "Latest checkpoint location";
    private static final String NEXT_XID = "Latest checkpoint's NextXID";

    /** Notes the position of the new cluster before any client has reached it. */
    static void record(UpgradeDirectory directory, Map<String, String> control) throws IOException {
        Files.write(file(directory), List.of(control.get(CHECKPOINT), control.get(NEXT_XID)));
        FileTree.sync(file(directory));
    }

    /** Exists until the new version is known to have served. */
    private static Path file(UpgradeDirectory directory) {
        return directory.path().resolve("new.position");
    }

    void run(UpgradeState state) throws IOException {
        // Autovacuum's transactions would look like those of clients.
        server.holdAutovacuum();
        try {
            server.becomePrimary(
                    Files.exists(file(directory)) ? START_LIMIT : HeldServer.START_LIMIT,
                    cancellation);
            awaitLogin();
        } catch (IOException e) {
            throw cancellation.cancelled()
                            || Thread.currentThread().isInterrupted()
                            || Files.notExists(file(directory))
                    ? e
                    : examine(state, e);
        } finally {
            server.releaseAutovacuum();
        }
        Files.deleteIfExists(file(directory));
    }

    private void awaitLogin() throws IOException {
        long end = System.nanoTime() + LOGIN_LIMIT.toNanos();
        while (true) {
            try {
                server.connect().close();
                return;
            } catch (SQLException e) {
                if (Sql.tooManyConnections(e)) {
                    return; // It serves the clients.
                }
                if (System.nanoTime() - end > 0 || !cancellation.pause(LOGIN_RETRY)) {
                    throw new IOException(
                            "could not log in to the new version: " + ErrorText.of(e), e);
                }
            }
        }
    }

    private IOException examine(UpgradeState state, IOException failure) throws IOException {
        server.stopSoon(cancellation);
        List<String> before = Files.readAllLines(file(directory));
        Map<String, String> control =
                tools.controlData(Path.of(state.plan().binDir()), directory.data());
        // Only a shutdown checkpoint has the last transaction ID that was assigned.
        if (server.control().state() != ControlFile.State.SHUT_DOWN
                || !before.contains(control.get(NEXT_XID))) {
            Files.delete(file(directory));
            return failure;
        }
        if (before.contains(control.get(CHECKPOINT))) {
            // The server has exited before it opened a file, so the old data directory is intact.
            directory.save(state.in(Phase.BUILT));
            return failure;
        }
        return new MemberUpgrade.NothingCommitted(failure);
    }
}
