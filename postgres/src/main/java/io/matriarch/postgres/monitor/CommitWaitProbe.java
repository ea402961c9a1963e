package io.matriarch.postgres.monitor;

import io.matriarch.engine.model.StandbyNames;
import io.matriarch.postgres.conf.AwaitedStandbys;
import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Finds out whether PostgreSQL enforces {@code synchronous_standby_names}. Commits wait only after
 * the checkpointer has read a value that is not empty, and no view shows that. The checkpointer
 * reads no configuration during an immediate checkpoint or an fsync.
 *
 * <p>Each probe opens new connections. If they show the value, the postmaster has signaled all its
 * children.
 */
final class CommitWaitProbe {
    /** A standby can confirm a commit before it has begun to wait. */
    private static final int COMMITS = 3;

    private static final Duration COMMIT_LIMIT = Duration.ofSeconds(1);

    /** A commit waits only if it has written WAL. This one needs no table. */
    private static final String COMMIT =
            "SELECT pg_catalog.pg_logical_emit_message(true, 'matriarch', '')";

    /** The wait can be shorter than a round trip, so the server takes many samples per query. */
    private static final String SAMPLE =
            """
            SELECT EXISTS (SELECT FROM pg_catalog.generate_series(1, 500) sample,
                LATERAL pg_catalog.pg_stat_get_activity(%d + 0 * sample) session
              WHERE session.wait_event = 'SyncRep')
            """;

    private final Map<String, String> address;
    private final Executor background;

    CommitWaitProbe(Map<String, String> address, Executor background) {
        this.address = Sql.withLongLoginTimeout(address);
        this.background = background;
    }

    /** Once commits wait, other names do not depend on the checkpointer, so this is enough. */
    boolean shows(StandbyNames names) throws SQLException {
        try (Connection connection = Sql.monitor(address);
                Statement statement = connection.createStatement()) {
            return names(statement).equals(names);
        }
    }

    /** On a primary: whether a commit was seen waiting for these standbys. */
    boolean seesWaitingCommit(StandbyNames names) throws SQLException, InterruptedException {
        try (Connection writerSession = Sql.monitor(address);
                Statement writer = writerSession.createStatement();
                Connection observerSession = Sql.monitor(address);
                Statement observer = observerSession.createStatement()) {
            if (!names(writer).equals(names)) {
                return false;
            }
            writer.execute("SET synchronous_commit = on");
            int pid = Integer.parseInt(value(writer, "SELECT pg_catalog.pg_backend_pid()"));
            for (int i = 0; i < COMMITS; i++) {
                if (waits(writer, observer, pid)) {
                    return true;
                }
            }
            return false;
        }
    }

    private boolean waits(Statement writer, Statement observer, int pid)
            throws SQLException, InterruptedException {
        long deadline = System.nanoTime() + COMMIT_LIMIT.toNanos();
        FutureTask<Boolean> commit = new FutureTask<>(() -> writer.execute(COMMIT));
        background.execute(commit);
        boolean seen = false;
        while (!seen && !commit.isDone() && System.nanoTime() < deadline) {
            seen = value(observer, SAMPLE.formatted(pid)).equals("t");
        }
        try {
            commit.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            // A commit that waits for a standby does not notice that its client has gone.
            observer.execute("SELECT pg_catalog.pg_cancel_backend(" + pid + ")");
            if (!seen) {
                throw new SQLException(
                        "a commit took more than " + COMMIT_LIMIT.toMillis() + " ms", e);
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof SQLException cause
                    ? cause
                    : new SQLException(e.getCause().getMessage(), e);
        }
        return seen;
    }

    /**
     * On a standby, which cannot commit: whether the checkpointer has read a value that is not
     * empty. It reads the configuration before each restartpoint. Blocks until one has ended.
     */
    boolean passesRestartpoint() throws SQLException {
        try (Connection connection = Sql.unhurried(address);
                Statement statement = connection.createStatement()) {
            if (names(statement).count() == 0) {
                return false;
            }
            // The first one may have been about to start when the signal arrived. The second one
            // has little or nothing to write.
            statement.execute("CHECKPOINT");
            statement.execute("CHECKPOINT");
            return true;
        }
    }

    private static StandbyNames names(Statement statement) throws SQLException {
        return StandbyNames.parse(
                value(
                        statement,
                        "SELECT pg_catalog.current_setting('" + AwaitedStandbys.SETTING + "')"));
    }

    private static String value(Statement statement, String query) throws SQLException {
        try (ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getString(1);
        }
    }
}
