package io.matriarch.postgres.server;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.value.HostPort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * How the running server is reached. What is configured meanwhile holds from its next start: a
 * daemon that looked there would take its server for gone.
 *
 * @param listen where it listens
 * @param connectAddress what others connect to
 * @param sockets its {@code unix_socket_directories}; empty for the server's default
 * @param database for own connections
 */
record Reach(HostPort listen, HostPort connectAddress, Optional<String> sockets, String database) {
    private static final String SOCKETS = "unix_socket_directories";
    private static final Set<String> OF_NO_OTHER_MACHINE =
            Set.of("", "*", "0.0.0.0", "::", "localhost", "127.0.0.1", "::1");

    /** Of a server that is started with a configuration. */
    static Reach of(PostgresConfig config) {
        return new Reach(
                config.listen(),
                config.connectAddress(),
                Optional.ofNullable(config.parameters().get(SOCKETS)),
                config.database());
    }

    /** Of a server that somebody else has started, as its lock file tells. */
    static Reach of(PostmasterFile file, PostgresConfig config) {
        Reach configured = of(config);
        HostPort listen = config.listen();
        boolean sameHost = file.host().isEmpty() || listen.hosts().contains(file.host());
        if (file.port() == 0) {
            return configured;
        }
        HostPort found =
                new HostPort(sameHost ? listen.hosts() : List.of(file.host()), file.port());
        boolean sameSockets =
                file.sockets().isEmpty()
                        || configured
                                .sockets
                                .filter(all -> List.of(all.split(" *, *")).contains(file.sockets()))
                                .isPresent();
        return new Reach(
                found,
                found.equals(listen) ? config.connectAddress() : published(found, config),
                sameSockets ? configured.sockets : Optional.of(file.sockets()),
                config.database());
    }

    /** An address behind which another one lies, such as a forwarded port, says nothing of it. */
    private static HostPort published(HostPort found, PostgresConfig config) {
        HostPort listen = config.listen();
        HostPort connect = config.connectAddress();
        boolean direct =
                listen.hosts().contains(connect.host())
                        && !OF_NO_OTHER_MACHINE.contains(found.host());
        return new HostPort(
                direct ? found.hosts() : connect.hosts(),
                connect.port() == listen.port() ? found.port() : connect.port());
    }

    Reach with(String other) {
        return new Reach(listen, connectAddress, sockets, other);
    }

    /** The configuration as far as it is in force for a server that is reached in this way. */
    PostgresConfig in(PostgresConfig next) {
        Map<String, String> parameters = new HashMap<>(next.parameters());
        parameters.remove(SOCKETS);
        sockets.ifPresent(directories -> parameters.put(SOCKETS, directories));
        // Where the server itself does not move, another way to it is open at once.
        boolean stays = listen.equals(next.listen());
        return next.reachedAt(
                listen, stays ? next.connectAddress() : connectAddress, database, parameters);
    }
}
