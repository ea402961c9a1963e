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
    private final Set<Key> running = ConcurrentHashMap.newKeySet();
    private final Semaphore connections = new Semaphore(MAX_CONNECTIONS, true);

    private record Key(String slot, Class<?> kind) {}

    interface Job {
        void run(Connection sql) throws SQLException;
    }

    SlotJobs(Supplier<Installation> installation, Executor executor, SlotTroubles troubles) {
        this.installation = installation;
        this.executor = executor;
        this.troubles = troubles;
    }

    /** Returns false, and does nothing, while the slot has another job of this kind. */
    boolean start(SlotAction action, String database, Job job) {
        Key key = new Key(action.name(), action.getClass());
        boolean started = running.add(key);
        if (started) {
            executor.execute(() -> run(key, database, job));
        }
        return started;
    }

    private void run(Key key, String database, Job job) {
        Map<String, String> keys = installation.get().login();
        keys.put("dbname", database);
        connections.acquireUninterruptibly();
        try (Connection connection = Sql.unhurried(keys)) {
            Sql.column(connection, QUIET);
            job.run(connection);
            troubles.over(subject(key.slot()));
        } catch (SQLException e) {
            troubles.failed(subject(key.slot()), e);
        } finally {
            connections.release();
            running.remove(key);
        }
    }

    static SlotTroubles.Subject subject(String slot) {
        return new SlotTroubles.Subject(
                "could not maintain replication slot '" + slot + "'",
                "maintenance of replication slot '" + slot + "' has recovered");
    }
}
