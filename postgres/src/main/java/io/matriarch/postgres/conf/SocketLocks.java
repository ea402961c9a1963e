package io.matriarch.postgres.conf;

import io.matriarch.postgres.os.LosslessText;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.PostmasterFile;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.ServerProcesses;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lock files of the server's Unix sockets. PostgreSQL refuses to start if one names a live
 * process, and after a restart of a container any process can have that PID.
 */
public final class SocketLocks {
    private static final Logger LOG = LoggerFactory.getLogger(SocketLocks.class);

    /** The default depends on the build. */
    private static final String DEFAULT_DIRECTORIES = "/var/run/postgresql,/tmp";

    private SocketLocks() {}

    /** Call this before a start. A failure is only logged, because the start may still succeed. */
    public static void removeStale(Installation installation, PostmasterTracker tracker) {
        ServerProcesses processes = tracker.processes();
        try {
            for (Path lock : existing(installation)) {
                if (isStale(LosslessText.read(lock).lines().toList(), processes)) {
                    Files.delete(lock);
                    LOG.info("removed the stale lock file \"{}\"", lock);
                }
            }
        } catch (IOException e) {
            LOG.warn("could not remove stale lock files of Unix sockets: {}", ErrorText.of(e));
        }
    }

    /** The PID of a running process, such as another postmaster, that has one of the sockets. */
    public static Optional<Long> holder(Installation installation) throws IOException {
        for (Path lock : existing(installation)) {
            Optional<Long> pid =
                    PostmasterFile.parse(LosslessText.read(lock).lines().toList())
                            .map(PostmasterFile::pid)
                            .filter(SocketLocks::isServer);
            if (pid.isPresent()) {
                return pid;
            }
        }
        return Optional.empty();
    }

    /** After a reboot, an unrelated process can have the PID. */
    private static boolean isServer(long pid) {
        return ProcFs.executable(pid).filter(name -> name.matches("(post|pg).*")).isPresent();
    }

    private static List<Path> existing(Installation installation) throws IOException {
        Path data = installation.dataPath();
        Map<String, String> settings = ConfigReader.read(new ConfigPaths(installation).main());
        settings.putAll(ConfigReader.read(data.resolve("postgresql.auto.conf")));
        String name = ".s.PGSQL." + installation.configured().listen().port() + ".lock";
        List<Path> locks = new ArrayList<>();
        for (String directory :
                settings.getOrDefault("unix_socket_directories", DEFAULT_DIRECTORIES).split(",")) {
            locks.add(
                    data.resolve(LosslessText.path(directory.strip().replace("\"", "")))
                            .resolve(name));
        }
        return locks.stream().filter(Files::isReadable).toList();
    }

    /** The lines are those of postmaster.pid. A crash of the host can leave the file empty. */
    private static boolean isStale(List<String> lines, ServerProcesses processes) {
        return lines.isEmpty()
                || lines.size() > 1
                        && new DataDirectory(Path.of(lines.get(1)))
                                .realPath()
                                .equals(processes.knownPath())
                        && PostmasterFile.parse(lines)
                                .filter(file -> processes.isOtherProgram(file.pid()))
                                .isPresent();
    }
}
