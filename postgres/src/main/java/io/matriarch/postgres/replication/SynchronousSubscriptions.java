package io.matriarch.postgres.replication;

import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the primary's subscriptions wait for the synchronous standbys. With PostgreSQL's default,
 * {@code synchronous_commit = off}, a subscription confirms changes that only the primary has, and
 * the publisher does not send them again after a failover.
 *
 * <p>It updates the shared catalog, because ALTER SUBSCRIPTION needs a login to each database, and
 * fires event triggers. A running worker reads the new value before its next transaction.
 */
public final class SynchronousSubscriptions {
    private static final Logger LOG = LoggerFactory.getLogger(SynchronousSubscriptions.class);

    /** A new subscription is unprotected for at most this long. */
    public static final Duration INTERVAL = Duration.ofSeconds(2);

    /** DROP SUBSCRIPTION can lock the catalog while it waits for the publisher. */
    private static final String SHORT_WAIT = "SET LOCAL lock_timeout = '50ms'; ";

    /** The catalog keeps the value as it was written. */
    private static final String IS_OFF = "lower(subsynccommit) IN ('off', 'false', 'no', '0')";

    private static final String NAME =
            "(SELECT format('\"%%s\" in database \"%%s\"', %s, %s) FROM pg_database d WHERE d.oid = subdbid)"
                    .formatted(Sql.sendable("subname"), Sql.sendable("datname"));

    private static final String FIND =
            "SELECT %s FROM pg_subscription WHERE %s".formatted(NAME, IS_OFF);

    private static final String CHANGE =
            """
            UPDATE pg_subscription SET subsynccommit = 'on'
            WHERE oid IN (SELECT oid FROM pg_subscription WHERE %s FOR UPDATE SKIP LOCKED)
            RETURNING %s
            """
                    .formatted(IS_OFF, NAME);

    private SynchronousSubscriptions() {}

    /**
     * Only reads if no subscription needs the change.
     *
     * @param primary a session whose commits wait for no standby. A change that a failover loses is
     *     repeated by the next primary.
     * @throws SQLException also if a subscription is locked; the others are changed
     */
    public static void enforce(Connection primary) throws SQLException {
        List<String> found = query(primary, FIND);
        if (found.isEmpty()) {
            return;
        }
        List<String> changed = query(primary, CHANGE);
        for (String name : changed) {
            LOG.info(
                    "changed synchronous_commit of subscription {} from off to on, so that a failover loses none of its rows; set it to local if it must not wait for standbys",
                    name);
        }
        if (changed.size() < found.size()) {
            throw new SQLException(
                    "another transaction has locked subscription "
                            + String.join(
                                    ", ",
                                    found.stream().filter(it -> !changed.contains(it)).toList()));
        }
    }

    /** Both statements are one message, and therefore one transaction. */
    private static List<String> query(Connection primary, String sql) throws SQLException {
        try (Statement statement = primary.createStatement()) {
            statement.execute(SHORT_WAIT + sql);
            statement.getMoreResults();
            List<String> names = new ArrayList<>();
            try (ResultSet rows = statement.getResultSet()) {
                while (rows.next()) {
                    names.add(rows.getString(1));
                }
            }
            return names;
        }
    }
}
