package io.matriarch.postgres.pooler;

import io.matriarch.engine.config.PoolersConfig;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.postgres.sql.PoolerConnections;
import io.matriarch.postgres.sql.SqlErrors;
import java.net.InetAddress;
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
import java.util.function.BooleanSupplier;

/**
 * Tests whether a pooler's route reaches a primary, by connecting to the address that the pooler
 * would connect to. It remembers a success, so an instance serves one wait. Thread-safe.
 */
final class RouteProbe {
    /** For a moment, a load balancer can alternate between the former and the new primary. */
    private static final int PROBES_OF_PROXY = 4;

    private static final String TOO_MANY_CONNECTIONS = "53300";
    private static final String FULL = "leads to a server without a free connection slot";

    private static final String QUERY =
            "SELECT pg_catalog.pg_is_in_recovery(), pg_catalog.host(pg_catalog.inet_server_addr()),"
                    + " pg_catalog.inet_server_port()";

    private final Map<String, String> login;
    private final BooleanSupplier formerPrimaryIsSettled;
    private final Map<HostPort, Object> locks = new ConcurrentHashMap<>();
    private final Set<HostPort> confirmed = ConcurrentHashMap.newKeySet();

    private enum Reached {
        STANDBY,
        PRIMARY,
        PRIMARY_THROUGH_PROXY
    }

    /**
     * @param formerPrimaryIsSettled false while the former primary's port is closed but will open
     *     again. A load balancer skips a closed port, so probes cannot show that it still counts
     *     that server as a primary.
     */
    RouteProbe(PoolersConfig config, BooleanSupplier formerPrimaryIsSettled) {
        this.login = new HashMap<>(config.login());
        // The TLS settings describe the pooler's certificate, not PostgreSQL's.
        login.keySet().retainAll(Set.of("user", "password"));
        this.formerPrimaryIsSettled = formerPrimaryIsSettled;
    }

    RouteProbe(PoolersConfig config) {
        this(config, () -> true);
    }

    /** Like {@link #problem}, but accepts a full server, because stopping it frees its slots. */
    Optional<String> problemBeforeStop(Marker marker) {
        return problem(marker).filter(problem -> !problem.endsWith(FULL));
    }

    /** Empty if the route reaches a primary and nothing else; otherwise the reason. */
    Optional<String> problem(Marker marker) {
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
            boolean settled = formerPrimaryIsSettled.getAsBoolean();
            for (int i = 0; i < PROBES_OF_PROXY; i++) {
                Reached reached = connect(route, database);
                if (reached == Reached.PRIMARY) {
                    return Optional.empty();
                }
                if (reached == Reached.STANDBY) {
                    return Optional.of("leads to a standby");
                }
                if (!settled) {
                    break;
                }
            }
            return settled && formerPrimaryIsSettled.getAsBoolean()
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
        try (Connection connection =
                        PoolerConnections.open(route, database, login, "Matriarch (route check)");
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(QUERY)) {
            row.next();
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
