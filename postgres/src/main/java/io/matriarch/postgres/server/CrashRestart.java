package io.matriarch.postgres.server;

import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Detects that the postmaster of a primary is restarting after a backend has crashed. Neither
 * postmaster.pid nor pg_control shows that at first. But the postmaster terminates its children,
 * and the checkpointer exits for no other reason than a crash or a shutdown. Thread-safe.
 */
public final class CrashRestart {
    private record Known(ServerProcess postmaster, ServerProcess checkpointer) {}

    private final Supplier<Installation> installation;
    private final AtomicReference<Known> known = new AtomicReference<>();

    CrashRestart(Supplier<Installation> installation) {
        this.installation = installation;
    }

    /** The checkpointer whose exit would show a crash. The first call searches for it. */
    public Optional<ServerProcess> checkpointer(ServerProcess postmaster) {
        Known before = known.get();
        if (before != null && before.postmaster().equals(postmaster)) {
            return Optional.of(before.checkpointer());
        }
        Optional<ServerProcess> found = child(postmaster, "checkpointer");
        found.ifPresent(it -> known.compareAndSet(before, new Known(postmaster, it)));
        return found;
    }

    /** True from the crash until the server accepts connections again or is told to stop. */
    public boolean isUnderWay(ServerProcess postmaster) {
        Known before = known.get();
        if (before == null
                || !before.postmaster().equals(postmaster)
                || before.checkpointer().alive()
                || PostmasterFile.read(installation.get().dataPath())
                        .filter(PostmasterFile::ready)
                        .isEmpty()) {
            return false;
        }
        if (ControlFile.is(installation.get(), ControlFile.State.IN_ARCHIVE_RECOVERY)) {
            known.compareAndSet(before, null);
            return false;
        }
        // A new checkpointer starts after all old children have exited, and a WAL writer only
        // after the recovery.
        Optional<ServerProcess> next = child(postmaster, "checkpointer");
        if (next.isEmpty() || child(postmaster, "walwriter").isEmpty()) {
            return true;
        }
        known.compareAndSet(before, new Known(postmaster, next.get()));
        return false;
    }

    private static Optional<ServerProcess> child(ServerProcess postmaster, String type) {
        return ProcFs.children(postmaster.pid()).stream()
                .filter(pid -> ProcFs.title(pid).endsWith(": " + type))
                .findFirst()
                .flatMap(ServerProcess::of);
    }
}
