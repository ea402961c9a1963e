package io.matriarch.postgres;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Settings;
import io.matriarch.postgres.sql.SqlErrors;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A piece of routine work after each cycle of the HA loop. A failure is logged once for each cause,
 * and kept until the work succeeds or no longer applies. One thread runs it, and any may read it.
 */
final class Duty {
    private static final Logger LOG = LoggerFactory.getLogger(Duty.class);

    /**
     * What a cycle of the HA loop passes on.
     *
     * @param view empty if the DCS could not be read
     */
    record Cycle(Settings settings, Optional<ClusterView> view) {}

    /** Does nothing if nothing is due. It is called again after a failure. */
    interface Work {
        void run(Cycle cycle) throws IOException, SQLException;
    }

    private final String name;
    private final String task;
    private final Predicate<Cycle> applies;
    private final Work work;
    private volatile Optional<String> failure = Optional.empty();

    /**
     * @param name precedes "has recovered"
     * @param task follows "could not"
     */
    Duty(String name, String task, Predicate<Cycle> applies, Work work) {
        this.name = name;
        this.task = task;
        this.applies = applies;
        this.work = work;
    }

    /** Throws no exception. */
    void run(Cycle cycle) {
        try {
            if (applies.test(cycle)) {
                work.run(cycle);
                failure.ifPresent(any -> LOG.info("{} has recovered", name));
            }
            failure = Optional.empty();
        } catch (IOException | UncheckedIOException e) {
            failed(ErrorText.of(e), null);
        } catch (SQLException e) {
            failed(SqlErrors.text(e), null);
        } catch (RuntimeException e) {
            failed(ErrorText.of(e), e);
        }
    }

    /** Why the last attempt has failed, as a sentence. */
    Optional<String> failure() {
        return failure;
    }

    private void failed(String cause, RuntimeException bug) {
        Optional<String> next = Optional.of("could not " + task + ": " + cause);
        if (!next.equals(failure)) {
            LOG.atWarn().setCause(bug).log(next.get());
        }
        failure = next;
    }
}
