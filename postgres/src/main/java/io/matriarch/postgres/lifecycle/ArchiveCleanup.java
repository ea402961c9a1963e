package io.matriarch.postgres.lifecycle;

import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends an {@code archive_cleanup_command}. The checkpointer of a standby runs that command and
 * waits for it, also after a promotion. Meanwhile it writes no checkpoint, and does not make
 * commits wait for synchronous standbys. PostgreSQL only logs a warning when the command is killed.
 */
public final class ArchiveCleanup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveCleanup.class);

    /** During a stop, a command is killed when two checks in a row have found it. */
    private static final Executor NEXT_CHECK =
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

    private final ServerProcess postmaster;
    private volatile boolean closed;

    ArchiveCleanup(ServerProcess postmaster) {
        this.postmaster = postmaster;
    }

    /** Kills the command, if it runs. Reads only /proc. */
    public static void kill(ServerProcess postmaster) {
        kill(find(postmaster));
    }

    /** Until it is closed, kills each command that has run for one to two seconds. */
    void watch() {
        checkLater(Optional.empty());
    }

    @Override
    public void close() {
        closed = true;
    }

    private void checkLater(Optional<ServerProcess> before) {
        NEXT_CHECK.execute(
                () -> {
                    if (!closed) {
                        List<ServerProcess> command = find(postmaster);
                        if (before.filter(command::contains).isPresent()) {
                            kill(command);
                        }
                        checkLater(command.stream().findFirst());
                    }
                });
    }

    /** The shell of the command, and then its descendants. */
    private static List<ServerProcess> find(ServerProcess postmaster) {
        try {
            return ProcFs.children(postmaster.pid()).stream()
                    .filter(ArchiveCleanup::isCheckpointer)
                    .limit(1)
                    .flatMap(checkpointer -> ProcFs.descendants(checkpointer).stream())
                    .flatMap(pid -> ServerProcess.of(pid).stream())
                    .toList();
        } catch (ProcFs.Unreadable e) {
            LOG.debug("could not look for an archive_cleanup_command: {}", e.getMessage());
            return List.of();
        }
    }

    private static boolean isCheckpointer(long pid) {
        return PostmasterChild.kindOf(ProcFs.title(pid)) == PostmasterChild.Kind.CHECKPOINTER;
    }

    private static void kill(List<ServerProcess> command) {
        command.forEach(ServerProcess::kill);
        if (!command.isEmpty()) {
            LOG.info(
                    "killed archive_cleanup_command (process {}), because the checkpointer was waiting for it",
                    command.get(0).pid());
        }
    }
}
