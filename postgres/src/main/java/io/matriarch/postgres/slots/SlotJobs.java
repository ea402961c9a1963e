package io.matriarch.postgres.slots;

import io.matriarch.engine.replication.SlotAction;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Runs statements on logical slots in the background, because they read WAL or wait for
 * transactions.
 */
final class SlotJobs {
    /** Many slots must not use up the connections of the clients. */
    private static final int MAX_CONNECTIONS = 8;

    /** The server would log several lines each time that a slot advances. */
    private static final String QUIET =
            "SELECT pg_catalog.set_config('log_min_messages', 'error', false) FROM pg_catalog.pg_roles WHERE rolname = current_user AND rolsuper";

    private final Supplier<Installation> installation;
    private final Executor executor;
    private final SlotTroubles troubles;
    private final Set<SlotTroubles.Subject> running = ConcurrentHashMap.newKeySet();
    private final Semaphore connections = new Semaphore(MAX_CONNECTIONS, true);

    interface Job {
        void run(Connection sql) throws SQLException;
    }

    SlotJobs(Supplier<Installation> installation, Executor executor, SlotTroubles troubles) {
        this.installation = installation;
        this.executor = executor;
        this.troubles = troubles;
    }

    /** Returns false, and does nothing, while the slot has another job with the same subject. */
    boolean start(SlotAction action, String database, Job job) {
        SlotTroubles.Subject subject = subject(action);
        boolean started = running.add(subject);
        if (started) {
            executor.execute(() -> run(subject, database, job));
        }
        return started;
    }

    private void run(SlotTroubles.Subject subject, String database, Job job) {
        Map<String, String> keys = installation.get().login();
        keys.put("dbname", database);
        connections.acquireUninterruptibly();
        try (Connection connection = Sql.unhurried(keys)) {
            Sql.column(connection, QUIET);
            job.run(connection);
            troubles.over(subject);
        } catch (SQLException e) {
            troubles.failed(subject, e);
        } finally {
            connections.release();
            running.remove(subject);
        }
    }

    /** The check of a replacement can run, and fail, beside another job. */
    static SlotTroubles.Subject subject(SlotAction action) {
        String slot = action.name();
        if (action instanceof SlotAction.CheckReplacement) {
            return new SlotTroubles.Subject(
                    "could not replace replication slot '" + slot + "'",
                    "the configuration of replication slot '" + slot + "' is usable again");
        }
        return new SlotTroubles.Subject(
                "could not maintain replication slot '" + slot + "'",
                "maintenance of replication slot '" + slot + "' has recovered");
    }
}
