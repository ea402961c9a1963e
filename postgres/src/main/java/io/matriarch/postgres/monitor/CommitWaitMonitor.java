package io.matriarch.postgres.monitor;

import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.ParameterOverrides;
import io.matriarch.postgres.sql.SqlErrors;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link CommitWaitProbe} in the background after each change of {@code
 * synchronous_standby_names}, until one succeeds. Any thread may call this.
 */
public final class CommitWaitMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(CommitWaitMonitor.class);
    private static final Duration RETRY = Duration.ofMillis(500);

    /**
     * What the result of a probe holds for.
     *
     * @param names empty on a standby, where all that matters is that there are names
     */
    public record Subject(String postmasterStartTime, long switches, Optional<StandbyNames> names) {
        /** Whether the setting has not been empty between the two, and the server is the same. */
        boolean continues(Subject earlier) {
            return postmasterStartTime.equals(earlier.postmasterStartTime)
                    && switches == earlier.switches;
        }
    }

    private final Supplier<Installation> installation;
    private final ParameterOverrides overrides;
    private final Executor background;
    private final Runnable onConfirmed;

    private Optional<Subject> current = Optional.empty();
    private boolean confirmed;

    /** Whether the checkpointer is known to have turned the waiting on, for any names. */
    private boolean waitingIsOn;

    private boolean probing;
    private long nextProbeAt = System.nanoTime();
    private boolean warned;
    private volatile Optional<SQLException> error = Optional.empty();

    public CommitWaitMonitor(
            Supplier<Installation> installation,
            ParameterOverrides overrides,
            Executor background,
            Runnable onConfirmed) {
        this.installation = installation;
        this.overrides = overrides;
        this.background = background;
        this.onConfirmed = onConfirmed;
    }

    /** Call this before the status query, whose WAL position must be later than the probe. */
    public synchronized Optional<Subject> confirmed() {
        return current.filter(subject -> confirmed);
    }

    /** Whether the names in this status are known to be enforced. Starts a probe if one is due. */
    public synchronized boolean isEnforced(
            PostgresStatus status, Optional<Subject> confirmedBefore) {
        Optional<Subject> subject = subject(status);
        if (!subject.equals(current)) {
            waitingIsOn &=
                    current.flatMap(old -> subject.filter(next -> next.continues(old))).isPresent();
            current = subject;
            confirmed = false;
            warned = false;
            error = Optional.empty();
            nextProbeAt = System.nanoTime();
        }
        if (subject.isPresent() && !confirmed && isProbeDue(status)) {
            boolean onlyNames = waitingIsOn;
            background.execute(() -> probe(subject.get(), onlyNames));
            probing = true;
        }
        return subject.isPresent() && subject.equals(confirmedBefore);
    }

    /** Why the last probe has failed, if it has. */
    public Optional<String> error() {
        return error.map(SqlErrors::text);
    }

    /** Empty if commits need not wait, or if the user manages the setting. */
    private Optional<Subject> subject(PostgresStatus status) {
        StandbyNames names = status.synchronous().names();
        return names.count() > 0 && overrides.awaitsStandbys()
                ? Optional.of(
                        new Subject(
                                status.postmasterStartTime(),
                                overrides.awaitSwitches(),
                                status.inRecovery() ? Optional.empty() : Optional.of(names)))
                : Optional.empty();
    }

    /** Without a synchronous standby, there is none to list, and the commit would only block. */
    private boolean isProbeDue(PostgresStatus status) {
        return !probing
                && System.nanoTime() - nextProbeAt >= 0
                && (status.inRecovery() || status.synchronous().hasNamedStandby());
    }

    private void probe(Subject subject, boolean onlyNames) {
        boolean passed = false;
        try {
            CommitWaitProbe probe = new CommitWaitProbe(installation.get().login(), background);
            if (subject.names().isEmpty()) {
                passed = probe.passesRestartpoint();
            } else {
                StandbyNames names = subject.names().get();
                passed = onlyNames ? probe.shows(names) : probe.seesWaitingCommit(names);
            }
            error = Optional.empty();
        } catch (SQLException e) {
            error = Optional.of(e);
            if (SqlErrors.isDisconnect(e)) {
                // The status query reports a server that has gone without being asked to.
                LOG.debug("the check of synchronous_standby_names was interrupted", e);
            } else {
                warnOnce(e);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            finish(subject, passed);
        }
    }

    private synchronized void warnOnce(SQLException e) {
        if (!warned) {
            LOG.warn(
                    "could not check that PostgreSQL enforces synchronous_standby_names: {}",
                    SqlErrors.text(e));
        }
        warned = true;
    }

    private synchronized void finish(Subject subject, boolean passed) {
        probing = false;
        if (current.equals(Optional.of(subject))) {
            confirmed = passed;
            nextProbeAt = System.nanoTime() + RETRY.toNanos();
            if (passed) {
                waitingIsOn = true;
                onConfirmed.run();
            }
        }
    }
}
