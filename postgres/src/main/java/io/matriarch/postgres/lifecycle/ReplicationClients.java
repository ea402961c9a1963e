package io.matriarch.postgres.lifecycle;

import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out before a shutdown who the clients of the WAL senders are, and which have stalled. */
final class ReplicationClients {
    private static final Logger log = LoggerFactory.getLogger(ReplicationClients.class);

    /** The primary still accepts writes during this time. */
    private static final Duration OBSERVATION = Duration.ofSeconds(2);

    private static final String QUERY =
            """
            SELECT r.pid, r.application_name, coalesce(pg_catalog.host(r.client_addr), 'local'),
                   s.slot_name, a.datid IS NOT NULL,
                   coalesce(r.flush_lsn, r.write_lsn, '0/0')::text,
                   coalesce(coalesce(r.flush_lsn, r.write_lsn, '0/0') < r.sent_lsn, false)
              FROM pg_catalog.pg_stat_replication r
              JOIN pg_catalog.pg_stat_activity a ON a.pid = r.pid
              LEFT JOIN pg_catalog.pg_replication_slots s ON s.active_pid = r.pid
            """;

    private ReplicationClients() {}

    /**
     * @param name describes the client for the log
     * @param confirmed the WAL position that it has confirmed
     * @param stalled whether it has left WAL unconfirmed for the whole observation
     */
    record Client(String name, boolean logical, String confirmed, boolean stalled) {
        private Client responding() {
            return new Client(name, logical, confirmed, false);
        }
    }

    /** The clients by the PID of their WAL sender; empty if the server cannot be queried. */
    static Map<Long, Client> find(Installation installation, Cancellation cancellation) {
        try (Connection connection = Sql.monitor(installation.login());
                Statement statement = connection.createStatement()) {
            Map<Long, Client> clients = query(statement);
            long deadline = System.nanoTime() + OBSERVATION.toNanos();
            while (clients.values().stream().anyMatch(Client::stalled)
                    && System.nanoTime() - deadline < 0
                    && cancellation.tick()) {
                Map<Long, Client> now = query(statement);
                clients.replaceAll(
                        (pid, client) ->
                                client.equals(now.get(pid)) ? client : client.responding());
            }
            clients.values().stream().filter(Client::stalled).forEach(ReplicationClients::warn);
            return clients;
        } catch (SQLException e) {
            log.info("could not list the replication clients before shutdown: {}", e.getMessage());
            return Map.of();
        }
    }

    private static void warn(Client client) {
        log.warn(
                "{} has not confirmed WAL for {} s; it is disconnected if it delays the shutdown",
                client.name(),
                OBSERVATION.toSeconds());
    }

    private static Map<Long, Client> query(Statement statement) throws SQLException {
        Map<Long, Client> clients = new HashMap<>();
        try (ResultSet row = statement.executeQuery(QUERY)) {
            while (row.next()) {
                boolean logical = row.getBoolean(5);
                String slot = row.getString(4);
                String name =
                        "%s replication client \"%s\" (%s%s)"
                                .formatted(
                                        logical ? "logical" : "physical",
                                        row.getString(2),
                                        row.getString(3),
                                        slot == null ? "" : ", slot \"" + slot + "\"");
                clients.put(
                        row.getLong(1),
                        new Client(name, logical, row.getString(6), row.getBoolean(7)));
            }
        }
        return clients;
    }
}
