package io.matriarch.postgres.rewind;

import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.replication.WalSegments;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import io.matriarch.postgres.wal.HistoryFile;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;

/** Asks the leader's server what a divergence check and a rewind need to know. */
public final class LeaderProbe {
    /** Control timeline, and the name of the current WAL file; no file name while in recovery. */
    private static final String CHECKPOINTED =
            "SELECT c.timeline_id, CASE WHEN pg_catalog.pg_is_in_recovery() THEN NULL"
                    + " ELSE pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn()) END"
                    + " FROM pg_catalog.pg_control_checkpoint() c";

    private final PostgresConfig config;
    private final String connUrl;

    public LeaderProbe(PostgresConfig config, Member leader) {
        this.config = config;
        this.connUrl = leader.connUrl().orElse("");
    }

    /**
     * @param writable it is not in recovery
     * @param checkpointed its control file shows the current timeline, so that pg_rewind can use it
     * @param login the role that got a connection slot, and that pg_rewind should therefore use
     */
    record Readiness(boolean writable, boolean checkpointed, Credentials login) {}

    /**
     * pg_rewind cannot use a replication connection, so it needs a connection slot on the leader.
     * If the rewind role gets none, the superuser may get a reserved one. It also stands in for a
     * role that has lost its privileges, or that the leader rejects.
     */
    Readiness readiness() throws SQLException {
        Credentials rewind = Addresses.rewind(config);
        try {
            return readiness(rewind);
        } catch (SQLException refusal) {
            if (!(SqlErrors.loginRejected(refusal) || SqlErrors.isServerFault(refusal))
                    || rewind.equals(config.superuser())) {
                throw refusal;
            }
            try {
                return readiness(config.superuser());
            } catch (SQLException e) {
                refusal.addSuppressed(e);
                throw refusal;
            }
        }
    }

    private Readiness readiness(Credentials login) throws SQLException {
        try (Connection connection = Sql.regularMonitor(Addresses.remote(config, connUrl, login));
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(CHECKPOINTED)) {
            if (!row.next()) {
                throw new SQLException("the checkpoint query on the leader returned no rows");
            }
            RewindPrivileges.require(connection);
            String file = row.getString(2);
            return new Readiness(
                    file != null,
                    file != null && WalSegments.timelineOf(file) == row.getInt(1),
                    login);
        }
    }

    /**
     * Makes the leader write a commit record. It needs no privilege, and waits for no synchronous
     * standby, because the transaction changes nothing.
     */
    void writeRecord(Credentials login) throws SQLException {
        try (Connection connection = Sql.regularMonitor(Addresses.remote(config, connUrl, login))) {
            Sql.column(connection, "SELECT pg_catalog.txid_current()");
        }
    }

    /** See {@link SourceFiles#firstError}. */
    Optional<String> unreadableFile(Credentials login) throws SQLException {
        try (Connection connection = Sql.regularMonitor(Addresses.remote(config, connUrl, login))) {
            return SourceFiles.firstError(connection);
        }
    }

    /**
     * Whether the leader has left recovery. Asks over a replication connection, because pg_hba.conf
     * admits that one even in a cluster that does not use pg_rewind.
     */
    boolean isPrimary() throws SQLException {
        try (Connection connection =
                Sql.replication(Addresses.remote(config, connUrl, config.replication()))) {
            return Sql.takesWrites(connection);
        }
    }

    /**
     * @param timeline its current one
     * @param history the timelines behind it; empty on the first
     * @param flushed the end of its WAL
     */
    public record Timelines(int timeline, List<HistoryLine> history, Lsn flushed) {}

    /** Names the leader's timeline. Two promotions can choose the same number. */
    String branch() throws SQLException {
        Timelines there = timelinesWithHistory(Integer.MAX_VALUE);
        Lsn begin = there.history().isEmpty() ? Lsn.ZERO : there.history().getLast().switchedAt();
        return "on timeline %d from %s".formatted(there.timeline(), begin);
    }

    /** With the history, also if the leader's timeline is older than the local one. */
    Timelines timelinesWithHistory(int known) throws SQLException {
        Timelines there = timelines(known);
        return there.timeline() < known ? timelines(there.timeline()) : there;
    }

    /**
     * @param known the local timeline: the history is not fetched if the leader's is older
     */
    public Timelines timelines(int known) throws SQLException {
        try (Connection connection =
                        Sql.replication(Addresses.remote(config, connUrl, config.replication()));
                Statement statement = connection.createStatement()) {
            int timeline;
            Lsn flushed;
            try (ResultSet row = statement.executeQuery("IDENTIFY_SYSTEM")) {
                if (!row.next()) {
                    throw new SQLException("IDENTIFY_SYSTEM returned no rows");
                }
                timeline = row.getInt("timeline");
                flushed = Lsn.parse(row.getString("xlogpos"));
            }
            return new Timelines(timeline, history(statement, timeline, known), flushed);
        }
    }

    /**
     * The history for {@link #timelines(int)}, on an open replication connection.
     *
     * @param timeline the result of IDENTIFY_SYSTEM
     */
    public static List<HistoryLine> history(Statement statement, int timeline, int known)
            throws SQLException {
        if (timeline < known || timeline <= 1) {
            return List.of();
        }
        try {
            return HistoryFile.parse(historyText(statement, timeline));
        } catch (SQLException e) {
            if (timeline > known) {
                throw e;
            }
            // A server after pg_resetwal has no such file. The numbers are all there is then.
            return List.of();
        }
    }

    /** The leader's history file of a timeline. */
    String historyText(int timeline) throws SQLException {
        try (Connection connection =
                        Sql.replication(Addresses.remote(config, connUrl, config.replication()));
                Statement statement = connection.createStatement()) {
            return historyText(statement, timeline);
        }
    }

    private static String historyText(Statement statement, int timeline) throws SQLException {
        try (ResultSet row = statement.executeQuery("TIMELINE_HISTORY " + timeline)) {
            if (!row.next()) {
                throw new SQLException("TIMELINE_HISTORY returned no rows");
            }
            return row.getString("content");
        }
    }
}
