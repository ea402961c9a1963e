package io.matriarch.postgres.diagnostics;

import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a standby's replication slot on its upstream. It does not acquire the slot, because that
 * could lock out the WAL receiver.
 */
final class UpstreamSlot {
    private static final Logger log = LoggerFactory.getLogger(UpstreamSlot.class);

    private static final String QUERY =
            """
            SELECT s.active_pid, pg_catalog.to_jsonb(s) ->> 'invalidation_reason'
              FROM pg_catalog.pg_replication_slots s WHERE s.slot_name = ?
            """;

    private final PostmasterTracker tracker;
    private final Map<String, String> keys;
    private final String name;

    UpstreamSlot(PostmasterTracker tracker, Map<String, String> keys, String name) {
        this.tracker = tracker;
        this.keys = keys;
        this.name = name;
    }

    /** Why the WAL receiver cannot use the slot. Empty if it can, or if that is not known. */
    Optional<String> error(Connection replication) throws SQLException {
        int major = replication.getMetaData().getDatabaseMajorVersion();
        if (PostgresFeature.READ_REPLICATION_SLOT.isIn(major) && !exists(replication)) {
            return missing();
        }
        try (Connection connection = Sql.regularMonitor(keys);
                PreparedStatement statement = connection.prepareStatement(QUERY)) {
            statement.setString(1, name);
            try (ResultSet row = statement.executeQuery()) {
                return row.next() ? unusable(row, major) : missing();
            }
        } catch (SQLException e) {
            // pg_hba.conf may admit the replication role only to replication connections.
            log.debug("could not query the upstream's replication slots: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private boolean exists(Connection replication) throws SQLException {
        try (Statement statement = replication.createStatement();
                ResultSet row =
                        statement.executeQuery("READ_REPLICATION_SLOT " + Sql.identifier(name))) {
            return row.next() && row.getString("slot_type") != null;
        }
    }

    private Optional<String> unusable(ResultSet row, int major) throws SQLException {
        String holder = row.getString(1);
        String invalidation = row.getString(2);
        if (invalidation != null && PostgresFeature.INVALID_SLOT_REFUSED.isIn(major)) {
            return describe("has been invalidated due to \"" + invalidation + "\"");
        }
        if (holder != null && ChildProcesses.walReceiver(tracker).isEmpty()) {
            return describe("is active for PID " + holder);
        }
        return Optional.empty();
    }

    private Optional<String> missing() {
        return describe("does not exist");
    }

    private Optional<String> describe(String state) {
        return Optional.of("replication slot \"" + name + "\" " + state);
    }
}
