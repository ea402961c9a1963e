package io.matriarch.postgres.replication;

import io.matriarch.postgres.server.AutoConfLines;
import io.matriarch.postgres.server.Installation;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Temporary settings that make PostgreSQL resolve recovery conflicts without waiting. */
final class StandbyDelayOverride {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyDelayOverride.class);
    static final String LINES =
            """

            # Matriarch removes these two settings at the end of the promotion.
            max_standby_streaming_delay = 0
            max_standby_archive_delay = 0
            """;

    private StandbyDelayOverride() {}

    static void add(Installation installation) {
        try {
            new AutoConfLines(LINES).add(installation);
        } catch (IOException e) {
            LOG.warn(
                    "could not set max_standby_streaming_delay to 0: {}; readers can slow the promotion down",
                    ErrorText.of(e));
        }
    }

    /** Returns whether the file has changed. */
    static boolean remove(Installation installation) {
        try {
            return new AutoConfLines(LINES).remove(installation);
        } catch (IOException e) {
            LOG.warn(
                    "could not remove the temporary settings of a promotion from postgresql.auto.conf: {}",
                    ErrorText.of(e));
            return false;
        }
    }
}
