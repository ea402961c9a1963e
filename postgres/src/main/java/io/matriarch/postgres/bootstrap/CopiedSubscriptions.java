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
 * Disables the subscriptions in a restored backup. They use the original cluster's slots on the
 * publisher, which sends each change only once: a copy would take changes from the original, and a
 * replacement would skip those that the original has confirmed since the backup.
 */
record CopiedSubscriptions(SingleUserSession session) {
    private static final Logger LOG = LoggerFactory.getLogger(CopiedSubscriptions.class);

    /** ALTER SUBSCRIPTION does the same, but needs a session in each database. */
    private static final String DISABLE =
            "UPDATE pg_catalog.pg_subscription SET subenabled = false WHERE subenabled RETURNING"
                    + " pg_catalog.regexp_replace(pg_catalog.format('in database %I: ALTER SUBSCRIPTION %I ENABLE',"
                    + " (SELECT datname FROM pg_catalog.pg_database d WHERE d.oid = subdbid), subname),"
                    + " '[[:cntrl:]]', '?', 'g') AS remedy";

    private static final Pattern REMEDY = Pattern.compile("1: remedy = \"(.*)\"\t");

    /**
     * @param file the configuration that the server is started with
     */
    void disable(Path file, Cancellation cancellation) throws IOException, BootstrapFailure {
        Commands.Result result = session.run(List.of(DISABLE), file, cancellation);
        Optional<String> error = SingleUserSession.error(result);
        if (error.isPresent()) {
            throw new BootstrapFailure(
                    "could not disable the subscriptions in the backup: " + error.get());
        }
        REMEDY.matcher(result.output())
                .results()
                .forEach(
                        remedy ->
                                LOG.warn(
                                        "disabled a subscription in the backup, because it uses the"
                                                + " original cluster's slot on the publisher; if this"
                                                + " cluster replaces the original, compare the tables"
                                                + " with the publisher, and then run {}",
                                        remedy.group(1)));
    }
}
