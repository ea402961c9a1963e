package io.matriarch.postgres.conf;

import io.matriarch.engine.model.StandbyNames;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.ParameterOverrides;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.spi.ErrorText;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the server whose word its commits wait for. */
public final class AwaitedStandbys {
    public static final String SETTING = "synchronous_standby_names";

    private static final Logger log = LoggerFactory.getLogger(AwaitedStandbys.class);
    private static final Duration LIMIT = Duration.ofSeconds(2);

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final ParameterOverrides overrides;
    private final Reloader reloader;

    /** The values for which a login is in progress. A repeated request starts no second one. */
    private final Set<StandbyNames> loggingIn = ConcurrentHashMap.newKeySet();

    public AwaitedStandbys(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            ParameterOverrides overrides,
            Reloader reloader) {
        this.installation = installation;
        this.tracker = tracker;
        this.overrides = overrides;
        this.reloader = reloader;
    }

    /**
     * Writes the value, also for the next start. Waits up to 2 s after its login for the reload.
     */
    public void tell(StandbyNames names) {
        overrides.await(names);
        // The failure may be that of another file, so the server is reloaded in any case.
        reloader.write()
                .failure()
                .ifPresent(
                        e ->
                                log.error(
                                        "could not write all configuration files for a change of {}: {}",
                                        SETTING,
                                        ErrorText.of(e)));
        try {
            if (reloader.signal()) {
                awaitAndStir(names);
            }
        } catch (SQLException e) {
            // What is in force is looked at in any case.
            log.debug("could not query {}: {}", SETTING, e.getMessage());
        }
    }

    private void awaitAndStir(StandbyNames names) throws SQLException {
        if (!loggingIn.add(names)) {
            return;
        }
        try (Connection connection = logIn(names);
                Statement statement = connection.createStatement()) {
            long end = System.nanoTime() + LIMIT.toNanos();
            Cancellation wait = new Cancellation();
            while (!value(statement).equals(names.text()) && System.nanoTime() < end) {
                if (!wait.tick()) {
                    return;
                }
            }
            stir(statement);
            new StandbySlotList(installation, tracker, overrides).createMissing(connection);
        }
    }

    private Connection logIn(StandbyNames names) throws SQLException {
        try {
            return Sql.unhurried(Sql.withLongLoginTimeout(installation.get().login()));
        } finally {
            loggingIn.remove(names);
        }
    }

    private static String value(Statement statement) throws SQLException {
        try (ResultSet row =
                statement.executeQuery("SELECT pg_catalog.current_setting('" + SETTING + "')")) {
            return row.next() ? row.getString(1) : "";
        }
    }

    /**
     * Commits that wait are looked at by the new value only when a standby confirms something, and
     * one that has everything has nothing to say.
     */
    private static void stir(Statement statement) throws SQLException {
        statement.execute(
                "SELECT CASE WHEN NOT pg_catalog.pg_is_in_recovery()"
                        + " THEN pg_catalog.pg_logical_emit_message(true, 'matriarch', '') END");
    }
}
