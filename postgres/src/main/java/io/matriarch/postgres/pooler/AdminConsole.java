package io.matriarch.postgres.pooler;

import io.matriarch.engine.config.PoolersConfig;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.port.PoolerStatus;
import io.matriarch.engine.port.PoolerStatus.State;
import io.matriarch.postgres.sql.PoolerConnections;
import io.matriarch.postgres.sql.SqlErrors;
import java.io.EOFException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A session on the admin console of one PgBouncer. It connects on first use, and again after a lost
 * connection. Every call has a timeout. For one thread at a time.
 */
final class AdminConsole implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AdminConsole.class);

    /** The application name of a session that is responsible for a pause begins with this. */
    private static final String OWNER = "Matriarch pause ";

    /** All of them reach the same one of two processes in one case of 65,536. */
    private static final int TRIAL_SESSIONS = 16;

    private static final int STALLED_SECONDS = 5;
    private static final int PAUSE_RESPONSE_MILLIS = 500;
    private static final String LOOPBACK = "localhost|::1|127(\\.\\d+){3}";

    private final PoolersConfig config;
    private final HostPort address;
    private final String application;
    private Connection connection;

    private AdminConsole(PoolersConfig config, HostPort address, String application) {
        this.config = config;
        this.address = address;
        this.application = application;
    }

    /** While this session sends commands, other members leave the pause to it. */
    static AdminConsole ofOwner(PoolersConfig config, HostPort address) {
        return new AdminConsole(config, address, OWNER + UUID.randomUUID());
    }

    static AdminConsole ofObserver(PoolersConfig config, HostPort address) {
        return new AdminConsole(config, address, "Matriarch");
    }

    HostPort address() {
        return address;
    }

    Marker marker() throws SQLException {
        for (Map<String, String> row : show("DATABASES")) {
            if (config.database().equals(row.get("name"))) {
                return new Marker(
                        "1".equals(row.get("paused")),
                        "1".equals(row.get("disabled")),
                        route(row.get("host"), row.get("port")),
                        row.get("database"));
            }
        }
        throw new SQLException(
                "database \"%s\" is not defined; add it to [databases] in pgbouncer.ini, with the"
                                .formatted(config.database())
                        + " host and port of the primary");
    }

    private Optional<HostPort> route(String host, String port) {
        if (host == null || !host.matches("[\\w.:%-]+")) {
            return Optional.empty();
        }
        // A loopback address means the pooler's host, not this one.
        boolean loopback = host.matches(LOOPBACK);
        return Optional.of(
                new HostPort(List.of(loopback ? address.host() : host), Integer.parseInt(port)));
    }

    /**
     * Describes the other sessions that are responsible for a pause. The result changes from second
     * to second while one of them is active.
     */
    Set<String> otherOwners() throws SQLException {
        return show("CLIENTS").stream()
                .filter(row -> "pgbouncer".equals(row.get("database")))
                .filter(row -> String.valueOf(row.get("application_name")).startsWith(OWNER))
                .filter(row -> !application.equals(row.get("application_name")))
                .map(row -> row.get("application_name") + " " + row.get("request_time"))
                .collect(Collectors.toSet());
    }

    /** Whether new sessions can reach another process, which this session would not pause. */
    boolean sharesAddress() throws SQLException {
        for (int i = 0; i < TRIAL_SESSIONS; i++) {
            String name = "Matriarch check " + UUID.randomUUID();
            try (AdminConsole other = new AdminConsole(config, address, name)) {
                other.connection();
                if (show("CLIENTS").stream()
                        .noneMatch(
                                row -> name.equals(row.getOrDefault("application_name", name)))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The pooler's connections to PostgreSQL. A paused pooler closes each one once it is idle. */
    List<Map<String, String>> servers() throws SQLException {
        return show("SERVERS");
    }

    /** Describes a pool whose clients get no server connection. */
    Optional<String> stalledPool() throws SQLException {
        return show("POOLS").stream()
                .filter(row -> Long.parseLong(row.get("maxwait")) >= STALLED_SECONDS)
                .findFirst()
                .map(
                        row ->
                                "clients of database \"%s\" have waited %s s for a server connection, with %s in use"
                                        .formatted(
                                                row.get("database"),
                                                row.get("maxwait"),
                                                row.get("sv_active")));
    }

    /** Returns false, and changes nothing, if the whole pooler is paused already. */
    boolean setMarker() throws SQLException {
        return runUnless("PAUSE " + quotedMarker(), "already suspended/paused");
    }

    void hold() throws SQLException {
        run("DISABLE " + quotedMarker());
    }

    void clearHold() throws SQLException {
        run("ENABLE " + quotedMarker());
    }

    void clearMarker() throws SQLException {
        clearHold();
        runUnless("RESUME " + quotedMarker(), "is not paused");
    }

    /**
     * Makes clients wait. Open transactions may still be running when this returns.
     *
     * @return false if the pooler was paused already
     */
    boolean pause() throws SQLException {
        connection().setNetworkTimeout(Runnable::run, PAUSE_RESPONSE_MILLIS);
        try {
            return runUnless("PAUSE", "already suspended/paused");
        } catch (SQLException e) {
            // PgBouncer responds only when the last transaction has ended, and never if a RESUME
            // comes first. The pause stays in effect after this connection has been closed.
            if (e.getCause() instanceof SocketTimeoutException) {
                return true;
            }
            throw e;
        } finally {
            if (connection != null) {
                connection.setNetworkTimeout(
                        Runnable::run, PoolerConnections.TIMEOUT_SECONDS * 1000);
            }
        }
    }

    /** PgBouncer otherwise keeps telling new clients the server_version of its first connection. */
    void reconnect() throws SQLException {
        run("RECONNECT");
    }

    /**
     * An entry that connects to the PostgreSQL on the pooler's own host, if no entry takes the
     * marker's route.
     *
     * @param port that of the members' PostgreSQL
     */
    Optional<String> localEntry(Marker marker, int port) throws SQLException {
        List<Map<String, String>> entries =
                show("DATABASES").stream()
                        .filter(
                                row ->
                                        !List.of("pgbouncer", config.database())
                                                .contains(row.get("name")))
                        .toList();
        String markerPort = Integer.toString(marker.route().orElseThrow().port());
        if (entries.stream().anyMatch(row -> markerPort.equals(row.get("port")))) {
            return Optional.empty();
        }
        return entries.stream()
                .filter(row -> Integer.toString(port).equals(row.get("port")))
                .filter(
                        row ->
                                row.get("host") == null
                                        || row.get("host").matches("/.*|" + LOOPBACK))
                .map(row -> row.get("name"))
                .findFirst();
    }

    /** The marker is cleared last, so that another member completes an interrupted call. */
    void resume() throws SQLException {
        runUnless("RESUME", "is not paused");
        clearMarker();
    }

    private String quotedMarker() {
        return '"' + config.database() + '"';
    }

    /** PgBouncer has one SQLSTATE for all errors, and does not translate its messages. */
    private boolean runUnless(String command, String expectedError) throws SQLException {
        try {
            run(command);
            return true;
        } catch (SQLException e) {
            if (SqlErrors.fromServer(e) && SqlErrors.text(e).contains(expectedError)) {
                return false;
            }
            throw e;
        }
    }

    private List<Map<String, String>> show(String what) throws SQLException {
        return run("SHOW " + what);
    }

    private List<Map<String, String>> run(String command) throws SQLException {
        try (Statement statement = connection().createStatement()) {
            return statement.execute(command) ? rows(statement.getResultSet()) : List.of();
        } catch (SQLException e) {
            if (!SqlErrors.fromServer(e) || connection == null || connection.isClosed()) {
                close();
            }
            throw e;
        }
    }

    private static List<Map<String, String>> rows(ResultSet result) throws SQLException {
        List<Map<String, String>> rows = new ArrayList<>();
        while (result.next()) {
            Map<String, String> row = new HashMap<>();
            for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                row.put(result.getMetaData().getColumnLabel(i), result.getString(i));
            }
            rows.add(row);
        }
        return rows;
    }

    private Connection connection() throws SQLException {
        if (connection == null) {
            connection = PoolerConnections.open(address, "pgbouncer", config.login(), application);
        }
        return connection;
    }

    /** Whether the pooler is down or hangs, as opposed to one that has rejected a request. */
    static boolean isUnreachable(SQLException failure) {
        return failure.getCause() instanceof SocketException
                || failure.getCause() instanceof SocketTimeoutException
                || failure.getCause() instanceof UnknownHostException
                || failure.getCause() instanceof EOFException;
    }

    PoolerStatus status(State state) {
        return PoolerStatus.of(address.toString(), state);
    }

    /** An unreachable pooler serves no clients, so it is only a warning. */
    PoolerStatus status(String verb, SQLException failure) {
        String message = couldNot(verb, SqlErrors.text(failure));
        return isUnreachable(failure)
                ? status(State.UNREACHABLE).withWarning(message)
                : status(State.UNKNOWN).withError(message);
    }

    String couldNot(String verb, String reason) {
        return "could not %s pooler \"%s\": %s".formatted(verb, address, reason);
    }

    @Override
    public void close() {
        try {
            if (connection != null) {
                connection.close();
            }
        } catch (SQLException e) {
            LOG.debug("could not close the connection to pooler \"{}\"", address, e);
        } finally {
            connection = null;
        }
    }
}
