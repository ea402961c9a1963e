package io.matriarch.postgres.pooler;

import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.PoolersConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.PoolerConnections;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;
import org.postgresql.PGConnection;

/**
 * Tests whether a pooler's route reaches a primary, by connecting to the address that the pooler
 * would connect to. It remembers a success, so an instance serves one wait. Thread-safe.
 */
final class RouteProbe {
    /** For a moment, a load balancer can alternate between the former and the new primary. */
    private static final int PROBES_OF_PROXY = 4;

    private static final String APPLICATION = "Matriarch (route check)";
    private static final String TOO_MANY_CONNECTIONS = "53300";
    private static final String FULL = "leads to a server without a free connection slot";

    private static final String TO_STANDBY = "leads to a standby";
    private static final int LOCAL_CONNECT_MILLIS = 1000;
    private static final String LOCAL_HINT =
            "; if each node has a PgBouncer for its own PostgreSQL, list only that one in poolers.hosts, and set poolers.local";
    private static final String QUERY =
            "SELECT pg_catalog.pg_is_in_recovery(), pg_catalog.host(pg_catalog.inet_server_addr()),"
                    + " pg_catalog.inet_server_port(), pg_catalog.pg_backend_pid()";

    private final Map<String, String> login;
    private final Map<String, String> poolerLogin;
    private final PostgresConfig postgres;
    private final boolean local;
    private final Stop stop;

    /** The backends that probes have reached through a pooler. */
    private final Set<String> pooledBackends = ConcurrentHashMap.newKeySet();

    private final Map<HostPort, Object> locks = new ConcurrentHashMap<>();
    private final Set<HostPort> confirmed = ConcurrentHashMap.newKeySet();

    private enum Reached {
        STANDBY,
        PRIMARY,
        PRIMARY_THROUGH_PROXY
    }

    /** How the pause stops this member's PostgreSQL. */
    enum Stop {
        NONE,
        TEMPORARY,
        FINAL
    }

    RouteProbe(PoolersConfig config, PostgresConfig postgres, Stop stop) {
        this.login = new HashMap<>(config.login());
        // The TLS settings describe the pooler's certificate, not PostgreSQL's.
        login.keySet().retainAll(Set.of("user", "password"));
        login.putAll(serverVerification(postgres.replication()));
        this.poolerLogin = config.login();
        this.postgres = postgres;
        this.local = config.local();
        this.stop = stop;
    }

    RouteProbe(PoolersConfig config, PostgresConfig postgres) {
        this(config, postgres, Stop.NONE);
    }

    /** As members verify each other, except for the host name, which can be that of a proxy. */
    private static Map<String, String> serverVerification(Credentials replication) {
        Map<String, String> keys = new HashMap<>(replication.values());
        if ("system".equals(keys.get("sslrootcert"))) {
            // Without the host name, a public CA proves nothing.
            return Map.of("sslmode", "require");
        }
        keys.keySet().retainAll(Set.of("sslmode", "sslrootcert", "sslcrl", "sslcrldir"));
        keys.replace("sslmode", "verify-full", "verify-ca");
        return keys.getOrDefault("sslmode", "").matches("require|verify-ca") ? keys : Map.of();
    }

    /** The route can lead to another pooler, which presents its own certificate. */
    private Connection open(HostPort route, String database) throws SQLException {
        try {
            return PoolerConnections.open(route, database, login, APPLICATION);
        } catch (SQLException e) {
            if (e.getCause() instanceof SSLException
                    && poolerLogin.getOrDefault("sslmode", "").startsWith("verify-")) {
                return PoolerConnections.open(route, database, poolerLogin, APPLICATION);
            }
            throw e;
        }
    }

    /**
     * A load balancer skips a closed port, so until the former primary's port has opened again,
     * probes cannot show that it still counts that server as a primary.
     */
    private boolean formerPrimaryIsSettled() {
        return stop != Stop.TEMPORARY || localPortIsOpen();
    }

    private boolean localPortIsOpen() {
        HostPort address = HostPort.ofUrl(postgres.connUrl(), 5432);
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(address.host(), address.port()), LOCAL_CONNECT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Like {@link #problemOfLayout}, but accepts a full server, because stopping it frees its
     * slots.
     */
    Optional<String> problemBeforeStop(AdminConsole console, Marker marker) throws SQLException {
        return problemOfLayout(console, marker).filter(problem -> !problem.endsWith(FULL));
    }

    /**
     * Like {@link #problem}, but also refuses a layout in which a pause cannot protect the clients.
     */
    Optional<String> problemOfLayout(AdminConsole console, Marker marker) throws SQLException {
        if (local) {
            return Optional.empty();
        }
        Optional<String> problem = problem(marker);
        if (problem.isPresent()) {
            return problem.map(
                    text ->
                            marker.route().isEmpty() || text.endsWith(TO_STANDBY)
                                    ? text + LOCAL_HINT
                                    : text);
        }
        if (console.servers().stream()
                .anyMatch(row -> pooledBackends.contains(String.valueOf(row.get("remote_pid"))))) {
            return Optional.of(
                    "its route leads back to this pooler, which cannot be tested while it is paused"
                            + LOCAL_HINT);
        }
        return console.localEntry(marker, HostPort.ofUrl(postgres.connUrl(), 5432).port())
                .map(
                        name ->
                                "its database \""
                                        + name
                                        + "\" does not follow the primary"
                                        + LOCAL_HINT);
    }

    private Optional<String> localProblem() {
        try {
            Sql.monitor(Addresses.local(postgres, postgres.superuser())).close();
            return Optional.empty();
        } catch (SQLException e) {
            return Optional.of("the local PostgreSQL accepts no connections: " + SqlErrors.text(e));
        }
    }

    /**
     * Empty if the route reaches a primary and nothing else, or if the server of a local pooler
     * runs; otherwise the reason.
     */
    Optional<String> problem(Marker marker) {
        if (local) {
            return stop == Stop.FINAL ? Optional.empty() : localProblem();
        }
        if (marker.route().isEmpty()) {
            return Optional.of("its route to the primary is not a single TCP address");
        }
        HostPort route = marker.route().get();
        // Concurrent probes could take turns with a round-robin balancer, and each see one server.
        synchronized (locks.computeIfAbsent(route, key -> new Object())) {
            if (confirmed.contains(route)) {
                return Optional.empty();
            }
            Optional<String> problem = probe(route, marker.database());
            if (problem.isEmpty()) {
                confirmed.add(route);
            }
            return problem.map(text -> "its route " + route + " " + text);
        }
    }

    private Optional<String> probe(HostPort route, String database) {
        try {
            boolean settled = formerPrimaryIsSettled();
            for (int i = 0; i < PROBES_OF_PROXY; i++) {
                Reached reached = connect(route, database);
                if (reached == Reached.PRIMARY) {
                    return Optional.empty();
                }
                if (reached == Reached.STANDBY) {
                    return Optional.of(TO_STANDBY);
                }
                if (!settled) {
                    break;
                }
            }
            return settled && formerPrimaryIsSettled()
                    ? Optional.empty()
                    : Optional.of("may still include the former primary, which has not started");
        } catch (SQLException e) {
            return Optional.of(
                    TOO_MANY_CONNECTIONS.equals(e.getSQLState())
                            ? FULL
                            : "does not reach a primary: " + SqlErrors.text(e));
        }
    }

    private Reached connect(HostPort route, String database) throws SQLException {
        try (Connection connection = open(route, database);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(QUERY)) {
            row.next();
            if (row.getInt(4) != connection.unwrap(PGConnection.class).getBackendPID()) {
                pooledBackends.add(row.getString(4));
            }
            if (row.getBoolean(1)) {
                return Reached.STANDBY;
            }
            boolean direct = row.getInt(3) == route.port() && isAddressOf(route, row.getString(2));
            return direct ? Reached.PRIMARY : Reached.PRIMARY_THROUGH_PROXY;
        }
    }

    private static boolean isAddressOf(HostPort route, String serverAddress) throws SQLException {
        try {
            return serverAddress != null
                    && List.of(InetAddress.getAllByName(route.host()))
                            .contains(InetAddress.getByName(serverAddress.split("%")[0]));
        } catch (UnknownHostException e) {
            throw new SQLException("could not resolve " + route.host(), e);
        }
    }
}
