package io.matriarch.postgres.restore;

import io.matriarch.engine.restore.DataSet;
import io.matriarch.postgres.bootstrap.CronJobs;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists what the data of a settled {@link SideServer} will do when it starts as the primary. */
record StartupEffects(SideServer server) {
    private static final int LISTED = 10;
    private static final String SUBSCRIPTION_NAME =
            "(SELECT format('%I.%I', datname, subname) FROM pg_database d WHERE d.oid = subdbid)";
    private static final String UNLOGGED =
            "SELECT format('%I.%s', current_database(), oid::regclass) FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r' ORDER BY 1";
    private static final String CRON_JOBS =
            "SELECT format('%s (%s)', jobid, schedule) FROM cron.job WHERE active ORDER BY jobid";

    /**
     * Sentences for the operator.
     *
     * @param prepared the names of the open prepared transactions
     */
    List<String> list(List<String> prepared) throws IOException, SQLException {
        List<String> notes = new ArrayList<>();
        note(
                        "These prepared transactions will be open, and hold their locks until you run COMMIT PREPARED or ROLLBACK PREPARED",
                        prepared)
                .ifPresent(notes::add);
        if (!server.acceptsLogins()) {
            notes.add(
                    "Could not check roles, subscriptions, unlogged tables and pg_cron jobs, because the "
                            + server.set().text()
                            + " data accepts no connections before its promotion.");
            return notes;
        }
        List<String> databases;
        try (Connection connection = server.connect()) {
            ofSubscriptions(
                            Sql.column(
                                    connection,
                                    "SELECT "
                                            + SUBSCRIPTION_NAME
                                            + " FROM pg_subscription WHERE subenabled"))
                    .ifPresent(notes::add);
            databases =
                    Sql.column(
                            connection,
                            "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY 1");
        } catch (SQLException e) {
            notes.add(
                    "Could not check subscriptions, unlogged tables and pg_cron jobs: "
                            + SqlErrors.text(e)
                            + ".");
            return notes;
        }
        notes.addAll(ofDatabases(databases));
        return notes;
    }

    private List<String> ofDatabases(List<String> databases) throws IOException {
        List<String> unlogged = new ArrayList<>();
        List<String> jobs = new ArrayList<>();
        List<String> unchecked = new ArrayList<>();
        for (String database : databases) {
            server.programs().cancellation().check();
            try (Connection connection = server.connectOnce(database)) {
                unlogged.addAll(Sql.column(connection, UNLOGGED));
                if (server.set() == DataSet.RESTORED
                        && !Sql.column(connection, CronJobs.INSTALLED).isEmpty()) {
                    jobs.addAll(Sql.column(connection, CRON_JOBS));
                }
            } catch (SQLException e) {
                unchecked.add(database + " (" + SqlErrors.text(e) + ")");
            }
        }
        return Stream.of(
                        note("These unlogged tables will be empty", unlogged),
                        note("The cutover deactivates these pg_cron jobs", jobs),
                        note(
                                "Could not check these databases for unlogged tables and pg_cron jobs",
                                unchecked))
                .flatMap(Optional::stream)
                .toList();
    }

    /**
     * A publisher does not send again what the other data has confirmed, so a subscription would
     * skip those rows. ALTER SUBSCRIPTION does the same, but needs a login to each database.
     *
     * @return the same sentence as in {@link #list}
     */
    static Optional<String> disableSubscriptions(Connection promoted) throws SQLException {
        return ofSubscriptions(
                Sql.column(
                        promoted,
                        "UPDATE pg_subscription SET subenabled = false WHERE subenabled RETURNING "
                                + SUBSCRIPTION_NAME));
    }

    /** The previous data keeps its jobs. A failure is a warning, because the cluster is down. */
    List<String> deactivateCronJobs(Connection promoted) {
        if (server.set() != DataSet.RESTORED) {
            return List.of();
        }
        List<String> notes = new ArrayList<>();
        try {
            for (String database : Sql.column(promoted, CronJobs.DATABASE)) {
                try (Connection connection = server.connectOnce(database)) {
                    List<String> ids =
                            Sql.column(connection, CronJobs.INSTALLED).isEmpty()
                                    ? List.of()
                                    : Sql.column(connection, CronJobs.DEACTIVATE);
                    if (!ids.isEmpty()) {
                        notes.add(
                                "The pg_cron jobs are deactivated. To activate them, run "
                                        + CronJobs.remedy(database, ids));
                    }
                }
            }
        } catch (SQLException e) {
            notes.add("Warning: could not deactivate the pg_cron jobs: " + SqlErrors.text(e) + ".");
        }
        return notes;
    }

    private static Optional<String> ofSubscriptions(List<String> names) {
        return note(
                "The cutover disables these subscriptions, because they could skip rows. Compare their tables with the publisher before you enable them",
                names.stream().sorted().toList());
    }

    /** Empty without names. A name can contain escape sequences for a terminal. */
    static Optional<String> note(String text, Collection<String> names) {
        String listed = names.stream().limit(LISTED).collect(Collectors.joining(", "));
        String rest = names.size() > LISTED ? " and " + (names.size() - LISTED) + " more" : "";
        return Optional.of(text + ": " + listed.replaceAll("\\p{Cc}", " ") + rest + ".")
                .filter(any -> !names.isEmpty());
    }
}
