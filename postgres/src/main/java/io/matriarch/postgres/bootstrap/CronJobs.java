package io.matriarch.postgres.bootstrap;

import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deactivates the pg_cron jobs in a restored backup. In a copy, they would act on the original's
 * other systems a second time. In the cluster itself, a job that has been removed would run again.
 */
public final class CronJobs {
    /** The database with the jobs; no row if the server does not load pg_cron. */
    public static final String DATABASE =
            "SELECT datname AS answer FROM pg_catalog.pg_database"
                    + " WHERE datname = pg_catalog.current_setting('cron.database_name', true)";

    /** A row if this database has the table of jobs. */
    public static final String INSTALLED =
            "SELECT extname AS answer FROM pg_catalog.pg_extension WHERE extname = 'pg_cron'";

    /** Returns the IDs of the jobs. */
    public static final String DEACTIVATE =
            "UPDATE cron.job SET active = false WHERE active RETURNING jobid AS answer";

    private static final Logger LOG = LoggerFactory.getLogger(CronJobs.class);
    private static final Pattern ANSWER = Pattern.compile("1: answer = \"(.*)\"\t");

    private final SingleUserSession session;
    private final Path file;
    private final Cancellation cancellation;

    /**
     * @param file the configuration that the server is started with
     */
    CronJobs(SingleUserSession session, Path file, Cancellation cancellation) {
        this.session = session;
        this.file = file;
        this.cancellation = cancellation;
    }

    /** What the operator runs to activate these jobs again. */
    public static String remedy(String database, List<String> ids) {
        return "in database %s: UPDATE cron.job SET active = true WHERE jobid IN (%s)"
                .formatted(database.replaceAll("\\p{Cc}", "?"), String.join(", ", ids));
    }

    /** The server must be stopped. */
    void deactivate() throws IOException, BootstrapFailure {
        for (String database : query("postgres", DATABASE)) {
            List<String> ids =
                    query(database, INSTALLED).isEmpty() ? List.of() : query(database, DEACTIVATE);
            if (!ids.isEmpty()) {
                LOG.warn(
                        "deactivated the pg_cron jobs in the backup; if this cluster replaces the original, run {}",
                        remedy(database, ids));
            }
        }
    }

    private List<String> query(String database, String sql) throws IOException, BootstrapFailure {
        Commands.Result result = session.run(database, List.of(sql), file, cancellation);
        Optional<String> error = SingleUserSession.error(result);
        if (error.isPresent()) {
            throw new BootstrapFailure(
                    "could not deactivate the pg_cron jobs in the backup: " + error.get());
        }
        return ANSWER.matcher(result.output()).results().map(row -> row.group(1)).toList();
    }
}
