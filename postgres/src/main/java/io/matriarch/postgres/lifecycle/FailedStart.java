package io.matriarch.postgres.lifecycle;

import io.matriarch.engine.config.value.HostPort;
import io.matriarch.postgres.conf.SocketLocks;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.PortHolder;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.Installation;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Why a server did not come up, each cause in one sentence with what to do. It is looked for only
 * afterwards: before a start nothing could be said for sure, and a good one has to be quick.
 */
final class FailedStart {
    private static final Logger log = LoggerFactory.getLogger(FailedStart.class);
    private static final int LAST_PRIVILEGED_PORT = 1023;
    private static final Duration LIMIT = Duration.ofSeconds(5);

    /** No server starts with less, which is what is left of a disk that is full. */
    private static final long LEAST_SPACE = 1 << 20;

    /** As pg_controldata warns of it, in the words of any version. */
    private static final Pattern DAMAGE = Pattern.compile("(?i)calculated CRC checksum");

    private final Supplier<Installation> installation;

    FailedStart(Supplier<Installation> installation) {
        this.installation = installation;
    }

    /** Empty if there is nothing to be seen from outside: then the server's own log tells it. */
    Optional<String> cause() {
        return Commands.missing(installation.get().tool("postgres"))
                .map(none -> none + "; correct postgresql.bin_dir")
                .or(this::owner)
                .or(this::mode)
                .or(this::version)
                .or(this::damage)
                .or(this::space)
                .or(this::port)
                .or(this::socket);
    }

    private Optional<String> owner() {
        try {
            Commands.Result user =
                    installation.get().commands().run(List.of("id", "-un"), Map.of(), LIMIT);
            return user.ok()
                    ? installation
                            .get()
                            .directory()
                            .foreign(user.lastLine())
                            .map(why -> "the data directory " + why)
                    : Optional.empty();
        } catch (IOException e) {
            return unknown("the user that PostgreSQL runs as", e);
        }
    }

    private Optional<String> mode() {
        try {
            return installation.get().directory().openToOthers()
                    ? Optional.of(
                            "the data directory has invalid permissions (must be 0700 or 0750);"
                                    + " run: chmod 700 "
                                    + installation.get().dataPath())
                    : Optional.empty();
        } catch (IOException e) {
            return unknown("the permissions of the data directory", e);
        }
    }

    private Optional<String> version() {
        int data = installation.get().directory().major();
        try {
            OptionalInt program =
                    DataDirectory.majorIn(
                            installation.get().runTool("postgres", List.of("--version")).output());
            return program.isPresent() && program.getAsInt() != data
                    ? Optional.of(
                            ("%s was initialized by PostgreSQL %d, but %s is version %d; set"
                                            + " postgresql.bin_dir to the binaries of version %d, or run"
                                            + " pg_upgrade")
                                    .formatted(
                                            installation.get().dataPath(),
                                            data,
                                            installation.get().tool("postgres"),
                                            program.getAsInt(),
                                            data))
                    : Optional.empty();
        } catch (IOException e) {
            return unknown("the version of the PostgreSQL binaries", e);
        }
    }

    private Optional<String> damage() {
        try {
            Commands.Result control =
                    installation
                            .get()
                            .runTool(
                                    "pg_controldata",
                                    List.of(installation.get().config().dataDir()));
            if (!control.ok()) {
                return control.code() < 0
                        ? Optional.empty()
                        : Optional.of("could not read pg_control: " + control.lastLine());
            }
            return !DAMAGE.matcher(control.output()).find()
                    ? Optional.empty()
                    : Optional.of(
                            ("%s is corrupt; restore the data directory from a backup, or"
                                            + " reinitialize this member: matriarchctl reinit %s %s")
                                    .formatted(
                                            installation
                                                    .get()
                                                    .dataPath()
                                                    .resolve("global/pg_control"),
                                            installation.get().setup().scope(),
                                            installation.get().memberName()));
        } catch (IOException e) {
            return unknown("the state of pg_control", e);
        }
    }

    private Optional<String> space() {
        for (Path place :
                List.of(
                        installation.get().dataPath(),
                        installation.get().dataPath().resolve("pg_wal"))) {
            try {
                if (Files.getFileStore(place).getUsableSpace() < LEAST_SPACE) {
                    return Optional.of("the file system of " + place + " is full; free some space");
                }
            } catch (IOException e) {
                return unknown("the free space for " + place, e);
            }
        }
        return Optional.empty();
    }

    private Optional<String> port() {
        HostPort listen = installation.get().config().listen();
        return listen.hosts().stream()
                .filter(host -> busy(host, listen.port()))
                .findFirst()
                .map(
                        host ->
                                "port %d on %s is in use by %s"
                                        .formatted(
                                                listen.port(),
                                                host,
                                                PortHolder.ofPort(listen.port())));
    }

    /** A server on another address of this host can still have the same Unix socket. */
    private Optional<String> socket() {
        int port = installation.get().config().listen().port();
        try {
            return SocketLocks.holder(installation.get())
                    .map(
                            pid ->
                                    "the Unix socket of port %d is in use by %s"
                                            .formatted(port, PortHolder.ofProcess(pid)));
        } catch (IOException | ProcFs.Unreadable e) {
            return unknown("the lock files of the Unix sockets", e);
        }
    }

    /**
     * The exception's text is in the language of the daemon's locale. If another port of the same
     * address can be bound, the address is not the cause; nor are privileges, above port 1023.
     */
    private static boolean busy(String host, int port) {
        return port > LAST_PRIVILEGED_PORT && !canBind(host, port) && canBind(host, 0);
    }

    private static boolean canBind(String host, int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(
                    host.equals("*")
                            ? new InetSocketAddress(port)
                            : new InetSocketAddress(host, port));
            return true;
        } catch (IOException e) {
            log.debug("could not bind to port {} on {}: {}", port, host, ErrorText.of(e));
            return false;
        }
    }

    private static Optional<String> unknown(String what, Exception why) {
        log.info("could not check {} after the failed start: {}", what, ErrorText.of(why));
        return Optional.empty();
    }
}
