package io.matriarch.postgres.replication;

import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the sessions that hold up the WAL replay of a promotion. PostgreSQL would wait for them for
 * {@code max_standby_streaming_delay}, and reads no new value of that parameter while it waits.
 */
final class ReplayBlockers {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayBlockers.class);

    /** Most promotions end before this, and need no login. Short queries can finish meanwhile. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private static final Duration POLL = Duration.ofMillis(50);

    /** Replay needs up to a second to notice that a snapshot is gone. */
    private static final Duration SNAPSHOT_RECHECK = Duration.ofMillis(1100);

    private static final String STARTUP =
            """
            SELECT pid, pg_last_wal_replay_lsn()::text, concat_ws(' ', wait_event_type, wait_event)
            FROM pg_stat_activity WHERE backend_type = 'startup'
            """;

    private static final String TERMINATE =
            """
            WITH blockers AS MATERIALIZED (
              SELECT * FROM pg_stat_activity
              WHERE datid IS NOT NULL AND pid <> pg_backend_pid() AND %%s)
            SELECT format('process %%%%s (user "%%%%s", application "%%%%s")', pid, %s, application_name)
            FROM blockers WHERE pg_terminate_backend(pid)
            """
                    .formatted(Sql.sendable("usename"));

    private static final String HOLDS_WANTED_LOCK =
            """
            pid IN (SELECT held.pid FROM pg_locks held JOIN pg_locks wanted USING (database, relation)
                    WHERE held.granted AND NOT wanted.granted AND wanted.pid = %d)
            """;

    private static final String OLDEST_SNAPSHOT =
            "backend_xmin IS NOT NULL ORDER BY age(backend_xmin) DESC LIMIT 1";

    /** No view shows who has pinned a page. Those who have locked its relation come first. */
    private static final String MAY_PIN_PAGE =
            """
            backend_xmin IS NOT NULL AND %1$s AND pid IN (SELECT pid FROM pg_locks WHERE relation IS NOT NULL)
            ORDER BY pid IN (SELECT pid FROM pg_locks WHERE relation = %2$d) DESC, xact_start
            LIMIT 1
            """;

    private final Supplier<Installation> installation;

    ReplayBlockers(Supplier<Installation> installation) {
        this.installation = installation;
    }

    /** Returns when the promotion is over, which the caller tells by cancelling. */
    void endUntil(Cancellation promotionOver) {
        while (promotionOver.pause(GRACE)) {
            try (Connection server = Sql.monitor(installation.get().login())) {
                watch(server, promotionOver);
            } catch (SQLException e) {
                LOG.debug(
                        "could not look for sessions that block WAL replay: {}", SqlErrors.text(e));
            }
        }
    }

    private void watch(Connection server, Cancellation promotionOver) throws SQLException {
        Optional<Lsn> before = Optional.empty();
        Optional<ReplayedRecord> record = Optional.empty();
        do {
            try (Statement statement = server.createStatement();
                    ResultSet row = statement.executeQuery(STARTUP)) {
                if (!row.next()) {
                    return;
                }
                Lsn position = Lsn.parse(row.getString(2));
                if (before.equals(Optional.of(position))) {
                    record =
                            record.or(
                                    () ->
                                            Optional.of(
                                                    ReplayedRecord.at(
                                                            installation.get(), position)));
                    String condition = blockers(row.getInt(1), row.getString(3), record.get());
                    terminate(server, condition);
                    if (condition.endsWith(OLDEST_SNAPSHOT)) {
                        promotionOver.pause(SNAPSHOT_RECHECK);
                    }
                } else {
                    record = Optional.empty();
                }
                before = Optional.of(position);
            }
        } while (promotionOver.pause(POLL));
    }

    /** The condition on pg_stat_activity, by what the startup process waits for. */
    private static String blockers(int startup, String wait, ReplayedRecord record) {
        String inDatabase = record.database() == 0 ? "true" : "datid = " + record.database();
        if (wait.startsWith("Lock ")) {
            return HOLDS_WANTED_LOCK.formatted(startup);
        } else if (wait.startsWith("Buffer")) {
            return MAY_PIN_PAGE.formatted(inDatabase, record.fileNumber());
        } else if (wait.endsWith("ConflictTablespace")) {
            // PostgreSQL waits for all transactions, because any may have temporary files there.
            return "xact_start IS NOT NULL";
        } else if (record.horizon() != 0) { // Version 12 has no wait event for this.
            return "%s AND age(backend_xmin) >= age('%d'::xid)"
                    .formatted(inDatabase, record.horizon());
        }
        return wait.endsWith("ConflictSnapshot") ? inDatabase + " AND " + OLDEST_SNAPSHOT : "false";
    }

    private static void terminate(Connection server, String condition) throws SQLException {
        for (String session : Sql.column(server, TERMINATE.formatted(condition))) {
            LOG.warn("terminated {}, because it blocked WAL replay during the promotion", session);
        }
    }
}
