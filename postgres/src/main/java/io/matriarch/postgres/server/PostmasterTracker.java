package io.matriarch.postgres.server;

import io.matriarch.postgres.os.ServerProcess;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Finds the processes of the local server. Thread-safe, and without locks.
 *
 * <p>The disk of the data directory may hang. So fencing uses {@link #lastSeen} and {@link
 * #knownChildren}, which read only memory and /proc.
 */
public final class PostmasterTracker {
    private final CurrentInstallation installation;
    private final ServerProcesses processes;
    private final CrashRestart crashRestart;
    private final AtomicReference<Optional<ServerProcess>> postmaster =
            new AtomicReference<>(Optional.empty());
    private volatile Set<ServerProcess> knownChildren = Set.of();
    private volatile Optional<Instant> receiverExitedAt = Optional.empty();

    public PostmasterTracker(CurrentInstallation installation) {
        this.installation = installation;
        this.processes = new ServerProcesses(() -> installation.get().config());
        this.crashRestart = new CrashRestart(installation);
    }

    /** The running postmaster. A zombie does not run. */
    public Optional<ServerProcess> postmaster() {
        Optional<ServerProcess> before = postmaster.get();
        if (before.filter(server -> server.known() && server.alive()).isPresent()) {
            return before;
        }
        processes.find();
        Optional<PostmasterFile> file =
                PostmasterFile.read(installation.get().dataPath())
                        .filter(each -> !each.singleUser());
        Optional<ServerProcess> found = file.flatMap(processes::identify);
        if (!postmaster.compareAndSet(before, found)) {
            return lastSeen(); // A server was launched while the file was read.
        }
        if (found.isPresent() && !found.equals(before)) {
            installation.reached(Reach.of(file.get(), installation.get().configured()));
        }
        return found;
    }

    /** The same, as far as it is known without reading the data directory. */
    public Optional<ServerProcess> lastSeen() {
        return postmaster.get().filter(ServerProcess::alive);
    }

    public CrashRestart crashRestart() {
        return crashRestart;
    }

    public ServerProcesses processes() {
        return processes;
    }

    /** A server has been started, and may not have written postmaster.pid yet. */
    public void launched(ServerProcess process) {
        knownChildren = Set.of();
        postmaster.set(Optional.of(process));
    }

    public void remember(Set<ServerProcess> children) {
        knownChildren = children;
    }

    public Set<ServerProcess> knownChildren() {
        return knownChildren;
    }

    /**
     * The environment with which PostgreSQL ignores a stale postmaster.pid whose PID is in use, by
     * another program or by a zombie.
     */
    public Map<String, String> staleOwner() {
        return PostmasterFile.read(installation.get().dataPath())
                .map(PostmasterFile::pid)
                .filter(processes::isOtherProgram)
                .map(pid -> Map.of("PG_GRANDPARENT_PID", Long.toString(pid)))
                .orElse(Map.of());
    }

    /** The first exit of a WAL receiver since the standby was last seen streaming. */
    public Optional<Instant> receiverExitedAt() {
        return receiverExitedAt;
    }

    public void receiverExited() {
        receiverExitedAt = receiverExitedAt.or(() -> Optional.of(Instant.now()));
    }

    public void receiverStreams() {
        receiverExitedAt = Optional.empty();
    }
}
