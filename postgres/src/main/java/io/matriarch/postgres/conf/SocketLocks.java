package io.matriarch.postgres.conf;

import io.matriarch.postgres.os.LosslessText;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.PostmasterFile;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.ServerProcesses;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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
        Path data = installation.dataPath();
        try {
            Map<String, String> settings = ConfigReader.read(new ConfigPaths(installation).main());
            settings.putAll(ConfigReader.read(data.resolve("postgresql.auto.conf")));
            String name = ".s.PGSQL." + installation.configured().listen().port() + ".lock";
            for (String directory :
                    settings.getOrDefault("unix_socket_directories", DEFAULT_DIRECTORIES)
                            .split(",")) {
                Path lock =
                        data.resolve(LosslessText.path(directory.strip().replace("\"", "")))
                                .resolve(name);
                if (Files.isReadable(lock)
                        && isStale(LosslessText.read(lock).lines().toList(), processes)) {
                    Files.delete(lock);
                    LOG.info("removed the stale lock file \"{}\"", lock);
                }
            }
        } catch (IOException e) {
            LOG.warn("could not remove stale lock files of Unix sockets: {}", ErrorText.of(e));
        }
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
