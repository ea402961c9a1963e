package io.matriarch.postgres.server;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the processes of PostgreSQL that work in one data directory from all others. */
public final class ServerProcesses {
    private static final Logger log = LoggerFactory.getLogger(ServerProcesses.class);

    /** Seconds between a process's start and what its lock file says of it. */
    private static final long START_TIME_SLACK = 3;

    private final Supplier<PostgresConfig> config;

    /** The data directory without symbolic links, as the kernel names it. */
    private volatile Path realPath;

    /** The name of the server's executable, which a link or a wrapper script can hide. */
    private volatile String executable = "postgres";

    ServerProcesses(Supplier<PostgresConfig> config) {
        this.config = config;
        find();
    }

    /** Looks where the data directory is. */
    void find() {
        realPath = new DataDirectory(Path.of(config.get().dataDir())).realPath();
    }

    /** The data directory as it was last seen: nothing is read from its disk. */
    public Path knownPath() {
        return realPath;
    }

    /** The postmaster that a lock file names, if the process is one. */
    Optional<ServerProcess> identify(PostmasterFile file) {
        long own = ProcessHandle.current().pid();
        Optional<ServerProcess> process = ServerProcess.of(file.pid());
        boolean related =
                file.pid() == own
                        || ProcessHandle.current()
                                .parent()
                                .filter(parent -> parent.pid() == file.pid())
                                .isPresent();
        if (process.isEmpty() || related) {
            return Optional.empty();
        }
        boolean sameStart =
                ProcessHandle.of(file.pid())
                        .flatMap(handle -> handle.info().startInstant())
                        .filter(
                                start ->
                                        Math.abs(start.getEpochSecond() - file.startEpoch())
                                                < START_TIME_SLACK)
                        .isPresent();
        return sameStart || looksLikeServer(file.pid()) ? process : Optional.empty();
    }

    /** The start time can differ after a change of the clock; program and directory do not. */
    private boolean looksLikeServer(long pid) {
        learnExecutable();
        boolean program = ProcFs.executable(pid).filter(this::isServerProgram).isPresent();
        return program && ProcFs.directory(pid).map(realPath::equals).orElse(true);
    }

    /** The guardian finds the postmaster in the same way; see {@code server.c}. */
    private void learnExecutable() {
        try {
            for (long pid : ProcFs.sharedMemoryCreators()) {
                if (worksInDirectory(pid)) {
                    executable = ProcFs.executable(pid).orElse(executable);
                }
            }
        } catch (ProcFs.Unreadable e) {
            // A hardened kernel hides the segments. The usual names must still be fenced.
            log.debug("could not find the postmaster's executable: {}", e.getMessage());
        }
    }

    /** For children whose postmaster is dead. Reading a title can block while a disk hangs. */
    private void learnExecutableFromTitle(long pid) {
        // The name is read first: a child that starts a shell command loses its title.
        ProcFs.executable(pid)
                .filter(name -> !isServerProgram(name))
                .filter(name -> ProcFs.title(pid).startsWith("postgres: "))
                .ifPresent(name -> executable = name);
    }

    private boolean worksInDirectory(long pid) {
        return ProcFs.directory(pid).filter(realPath::equals).isPresent();
    }

    boolean isServerProgram(String name) {
        String configured = config.get().binNames().getOrDefault("postgres", "postgres");
        return name.equals(executable)
                || name.equals("postgres")
                || name.equals("postmaster")
                || name.equals(configured.substring(configured.lastIndexOf('/') + 1));
    }

    /** Whether the PID is in use, also by a zombie, but not by a process of this server. */
    public boolean isOtherProgram(long pid) {
        return ProcFs.exists(pid)
                && inDirectory().stream().noneMatch(process -> process.pid() == pid);
    }

    /** Every process of a PostgreSQL program that works in the data directory. */
    public List<ServerProcess> inDirectory() {
        find();
        List<Long> pids = workingInDirectory();
        pids.forEach(this::learnExecutableFromTitle);
        return ofServer(pids);
    }

    /** Likewise, in the directory as it was last seen: nothing is read from its disk. */
    public List<ServerProcess> remains() {
        return ofServer(workingInDirectory());
    }

    private List<Long> workingInDirectory() {
        return ProcFs.all().stream().filter(this::worksInDirectory).toList();
    }

    private List<ServerProcess> ofServer(List<Long> pids) {
        if (!pids.isEmpty()) {
            learnExecutable();
        }
        return pids.stream()
                .filter(pid -> ProcFs.executable(pid).filter(this::isServerProgram).isPresent())
                .flatMap(pid -> ServerProcess.of(pid).stream())
                .toList();
    }
}
