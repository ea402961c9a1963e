package io.matriarch.postgres.slots;

import io.matriarch.engine.model.SlotSettings.Decoding;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Statements on logical slots. They may take long, because they read WAL or wait for transactions,
 * so they run beside everything else, one a slot.
 */
final class SlotJobs {
    private static final Logger log = LoggerFactory.getLogger(SlotJobs.class);

    /** The file is not there, or the server has given the slot up. */
    private static final Set<String> WAL_GONE = Set.of("58P01", "55000");

    /** The server would write several lines each time that a slot is moved. */
    private static final String QUIET =
            "SELECT pg_catalog.set_config('log_min_messages', 'error', false)"
                    + " FROM pg_catalog.pg_roles WHERE rolname = current_user AND rolsuper";

    private final Instance instance;
    private final Executor executor;
    private final SlotTroubles troubles;
    private final Set<String> busy = ConcurrentHashMap.newKeySet();
    private final Set<String> broken = ConcurrentHashMap.newKeySet();

    SlotJobs(Instance instance, Executor executor, SlotTroubles troubles) {
        this.instance = instance;
        this.executor = executor;
        this.troubles = troubles;
    }

    /**
     * @return false if a former statement on this slot still runs: then nothing is done
     */
    boolean run(String slot, Decoding decoding, String sql) {
        if (!busy.add(slot)) {
            return false;
        }
        executor.execute(
                () -> {
                    try {
                        run(slot, decoding.database(), sql);
                    } finally {
                        busy.remove(slot);
                    }
                });
        return true;
    }

    private void run(String slot, String database, String sql) {
        SlotTroubles.Subject subject = subject(slot);
        Map<String, String> keys =
                Addresses.local(instance.config(), instance.config().superuser());
        keys.put("dbname", database);
        try (Connection connection = Sql.unhurried(keys);
                Statement statement = connection.createStatement()) {
            statement.execute(QUIET);
            statement.execute(sql);
            troubles.over(subject);
            log.debug("{}", sql);
        } catch (SQLException e) {
            troubles.failed(subject, e);
            if (WAL_GONE.contains(String.valueOf(e.getSQLState()))) {
                broken.add(slot);
            }
        }
    }

    /** Whether a slot was found to lack WAL; asks and forgets. */
    boolean foundBroken(String slot) {
        return broken.remove(slot);
    }

    static SlotTroubles.Subject subject(String slot) {
        return new SlotTroubles.Subject(
                "could not maintain replication slot '" + slot + "'",
                "maintenance of replication slot '" + slot + "' has recovered");
    }
}
