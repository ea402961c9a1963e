package io.matriarch.postgres.slots;

import io.matriarch.engine.replication.SlotAction;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.spi.Deadline;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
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

    /** After a failure or a check. The HA loop can have several cycles in a second. */
    private static final Duration RETRY = Duration.ofSeconds(3);

    /** Each attempt to alter a slot disconnects its consumer. */
    private static final Duration ALTER_RETRY = Duration.ofMinutes(1);

    /** The server would log several lines each time that a slot advances. */
    private static final String QUIET =
            "SELECT pg_catalog.set_config('log_min_messages', 'error', false) FROM pg_catalog.pg_roles WHERE rolname = current_user AND rolsuper";

    private final Supplier<Installation> installation;
    private final Executor executor;
    private final SlotTroubles troubles;
    private final Map<SlotTroubles.Subject, String> running = new ConcurrentHashMap<>();
    private final Map<SlotAction, Deadline> postponed = new ConcurrentHashMap<>();
    private final Semaphore connections = new Semaphore(MAX_CONNECTIONS, true);

    interface Job {
        void run(Connection sql) throws SQLException;
    }

    SlotJobs(Supplier<Installation> installation, Executor executor, SlotTroubles troubles) {
        this.installation = installation;
        this.executor = executor;
        this.troubles = troubles;
    }

    Set<String> busySlots() {
        return Set.copyOf(running.values());
    }

    /** Returns false, and does nothing, if this job is running or has to wait for its retry. */
    boolean start(SlotAction action, String database, Job job) {
        postponed.values().removeIf(Deadline::passed);
        boolean started =
                !postponed.containsKey(action)
                        && running.putIfAbsent(subject(action), action.name()) == null;
        if (started) {
            executor.execute(() -> run(action, database, job));
        }
        return started;
    }

    private void run(SlotAction action, String database, Job job) {
        SlotTroubles.Subject subject = subject(action);
        boolean waits = action instanceof SlotAction.CheckReplacement;
        boolean alters = action instanceof SlotAction.EnableFailover;
        Map<String, String> keys = installation.get().login();
        keys.put("dbname", database);
        connections.acquireUninterruptibly();
        try (Connection connection = alters ? Sql.walSender(keys) : Sql.unhurried(keys)) {
            Sql.column(connection, QUIET);
            job.run(connection);
            troubles.over(subject);
        } catch (SQLException e) {
            troubles.failed(subject, e, advice(action, e));
            waits = true;
        } finally {
            if (waits) {
                postponed.put(
                        action, Deadline.after(System::nanoTime, alters ? ALTER_RETRY : RETRY));
            }
            connections.release();
            running.remove(subject);
        }
    }

    /**
     * Whether a slot could not advance because a WAL file is missing or the slot is invalidated.
     */
    static boolean lostWal(SlotAction action, SQLException e) {
        return action instanceof SlotAction.Advance
                && Set.of("58P01", "55000").contains(String.valueOf(e.getSQLState()));
    }

    /** When a slot is created, the same error codes mean a missing plugin or a wrong wal_level. */
    static String advice(SlotAction action, SQLException e) {
        return lostWal(action, e)
                ? "the slot will be copied from the primary again"
                : SlotTroubles.advice(e);
    }

    static boolean isMismatch(SlotAction action) {
        return action instanceof SlotAction.Report it && it.notice() == SlotAction.Notice.DIFFERS;
    }

    /** The check of a replacement can run, and fail, beside another job. */
    static SlotTroubles.Subject subject(SlotAction action) {
        String slot = action.name();
        if (isMismatch(action)) {
            return new SlotTroubles.Subject(
                    "replication slot '" + slot + "' differs from its configuration",
                    "replication slot '" + slot + "' no longer differs from its configuration");
        }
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
