package io.matriarch.postgres.os;

import io.matriarch.engine.model.Problem;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Names the process that has PostgreSQL's port, and says how to stop it. */
public final class PortHolder {
    private static final Logger LOG = LoggerFactory.getLogger(PortHolder.class);
    private static final String LISTEN = "0A";

    /** Another unit, such as cron.service, may only have started the process. */
    private static final Pattern SERVER_UNIT =
            Pattern.compile(
                    "(?m)/system\\.slice/(?:[^/\\n]+\\.slice/)?((?:postgres|patroni|pgbouncer|pgpool)[\\w@.-]*)\\.service$");

    private PortHolder() {}

    /** The process that listens on a TCP port. Only root can see that of another user. */
    public static String ofPort(int port) {
        try {
            List<Path> sockets = listeningSockets(port);
            for (long pid : ProcFs.all()) {
                if (hasAny(pid, sockets)) {
                    return ofProcess(pid);
                }
            }
        } catch (UncheckedIOException e) {
            LOG.info("could not find the process on port {}: {}", port, ErrorText.of(e));
        }
        return "another process; %s, which root can find with: ss -ltnp sport = :%d"
                .formatted(Problem.FREE_THE_PORT, port);
    }

    /** The process with this PID. */
    public static String ofProcess(long pid) {
        try {
            String name = ProcFs.text(ProcFs.of(pid, "comm")).orElse("").strip();
            Optional<Path> data = ProcFs.directory(pid).filter(any -> name.startsWith("post"));
            return "process %d (%s%s); %s"
                    .formatted(
                            pid,
                            name,
                            data.map(path -> " in " + path).orElse(""),
                            remedy(
                                    controlGroups(pid),
                                    controlGroups(ProcessHandle.current().pid())));
        } catch (ProcFs.Unreadable e) {
            return "process %d; %s".formatted(pid, ErrorText.of(e));
        }
    }

    private static String controlGroups(long pid) {
        return ProcFs.text(ProcFs.of(pid, "cgroup")).orElse("");
    }

    /**
     * Debian starts its clusters from start.conf, so "systemctl disable" has no effect on them. The
     * daemon's own unit can have the name patroni.
     */
    static String remedy(String controlGroups, String ownControlGroups) {
        return SERVER_UNIT
                .matcher(controlGroups)
                .results()
                .map(match -> match.group(1))
                .filter(unit -> !ownControlGroups.contains("/" + unit + ".service"))
                .findFirst()
                .map(
                        unit ->
                                "%s, and disable it or give it another port: systemctl %s --now %s"
                                        .formatted(
                                                Problem.FREE_THE_PORT,
                                                unit.startsWith("postgresql@") ? "mask" : "disable",
                                                unit))
                .orElse(Problem.FREE_THE_PORT + ", or give it another port");
    }

    public static boolean isListening(int port) {
        return !listeningSockets(port).isEmpty();
    }

    /** As the links in /proc/PID/fd name them. */
    private static List<Path> listeningSockets(int port) {
        return Stream.of("/proc/net/tcp", "/proc/net/tcp6")
                .flatMap(file -> ProcFs.text(Path.of(file)).orElse("").lines())
                .map(line -> line.strip().split(" +"))
                .filter(row -> row[1].endsWith(":%04X".formatted(port)) && row[3].equals(LISTEN))
                .map(row -> Path.of("socket:[" + row[9] + "]"))
                .toList();
    }

    private static boolean hasAny(long pid, List<Path> sockets) {
        try (Stream<Path> files = Files.list(ProcFs.of(pid, "fd"))) {
            return files.flatMap(file -> ProcFs.link(pid, "fd/" + file.getFileName()).stream())
                    .anyMatch(sockets::contains);
        } catch (IOException | UncheckedIOException e) {
            // The process has ended, or belongs to another user.
            return false;
        }
    }
}
