package io.matriarch.postgres.diagnostics;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.ParameterOverrides;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs each {@link FaultQuery}, and the {@link HostDefectMonitor}. It has a connection of its own,
 * so that a slow query cannot delay the HA loop. It renews that connection at intervals, because an
 * open session does not show that logins fail.
 */
final class FaultCheck {
    private static final Logger log = LoggerFactory.getLogger(FaultCheck.class);

    /** Clients of the REST API must not be able to multiply the load on PostgreSQL. */
    private static final Duration INTERVAL = Duration.ofSeconds(4);

    private static final Duration LOGIN_INTERVAL = Duration.ofSeconds(30);

    private final Supplier<Installation> installation;
    private final ParameterOverrides overrides;
    private final HostDefectMonitor hostDefects;
    private final Set<String> failing = new HashSet<>();
    private final AtomicReference<Connection> kept = new AtomicReference<>();
    private List<Fault> faults = List.of();
    private long loggedInAt;
    private long dueAt = System.nanoTime();

    FaultCheck(
            Supplier<Installation> installation,
            ParameterOverrides overrides,
            HostDefectMonitor hostDefects) {
        this.installation = installation;
        this.overrides = overrides;
        this.hostDefects = hostDefects;
    }

    /**
     * @param status empty if the server does not respond to queries
     */
    List<Fault> run(Optional<PostgresStatus> status) {
        // A major upgrade makes the primary read-only on purpose.
        if (status.isEmpty() || overrides.writesHeld()) {
            disconnect();
            faults = List.of();
        } else if (System.nanoTime() - dueAt >= 0) {
            dueAt = System.nanoTime() + INTERVAL.toNanos();
            faults = find(status.get().inRecovery());
        }
        return faults;
    }

    private List<Fault> find(boolean standby) {
        List<Fault> found = new ArrayList<>();
        try {
            renewConnection().ifPresent(found::add);
            Connection connection = kept.get();
            if (connection == null) {
                return found;
            }
            for (FaultQuery query : FaultQuery.values()) {
                if (query.appliesTo(standby)) {
                    run(
                            query.name(),
                            () -> query.run(connection, ownRoles()).ifPresent(found::add));
                }
            }
            // On a full server, the reserved slots are left to the operator.
            if (Sql.usesWalSender(connection)
                    || found.stream().anyMatch(it -> it.kind() == Fault.Kind.NO_FREE_CONNECTION)) {
                disconnect();
            } else {
                run("HOST_DEFECTS", () -> hostDefects.poll(connection, standby));
            }
        } catch (SQLException e) {
            log.debug("the connection for diagnostics failed: {}", SqlErrors.text(e));
            disconnect();
        }
        return found;
    }

    /** Keeps the old connection if the login fails. */
    private Optional<Fault> renewConnection() throws SQLException {
        if (kept.get() != null && System.nanoTime() - loggedInAt < LOGIN_INTERVAL.toNanos()) {
            return Optional.empty();
        }
        Connection old;
        try {
            old = kept.getAndSet(Sql.diagnostics(installation.get().login()));
        } catch (SQLException e) {
            log.debug("the login for diagnostics failed: {}", SqlErrors.text(e));
            return ofLogin(e);
        }
        loggedInAt = System.nanoTime();
        if (old != null) {
            old.close();
        }
        return Optional.empty();
    }

    /** A server that is down, full or rejects the daemon has a problem of another kind. */
    static Optional<Fault> ofLogin(SQLException failure) {
        return Optional.of(failure)
                .filter(SqlErrors::loginBroken)
                .map(e -> Fault.of(Fault.Kind.BROKEN_LOGIN, SqlErrors.text(e)));
    }

    private interface Query {
        void run() throws SQLException;
    }

    private void run(String name, Query query) throws SQLException {
        try {
            query.run();
            failing.remove(name);
        } catch (SQLException e) {
            if (Sql.connectionLost(e)) {
                throw e;
            }
            if (failing.add(name)) {
                log.warn("could not run the diagnostic query {}: {}", name, SqlErrors.text(e));
            }
        }
    }

    private String[] ownRoles() {
        PostgresConfig config = installation.get().config();
        return Stream.of(config.superuser(), config.replication(), config.rewind())
                .filter(login -> login.password().isPresent())
                .map(login -> login.values().get("username"))
                .toArray(String[]::new);
    }

    /** Closes the socket without waiting for the server. Any thread may call this. */
    void disconnect() {
        Connection connection = kept.getAndSet(null);
        try {
            if (connection != null) {
                connection.abort(Runnable::run);
            }
        } catch (SQLException e) {
            log.debug("could not close the connection for diagnostics: {}", SqlErrors.text(e));
        }
    }
}
