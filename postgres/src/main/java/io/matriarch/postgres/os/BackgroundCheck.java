package io.matriarch.postgres.os;

import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A check that may hang. It uses at most one thread, and keeps its last result while it hangs or
 * fails. Runs do not overlap, so a task needs no locks for its own state.
 */
public final class BackgroundCheck<T> {
    private static final Logger log = LoggerFactory.getLogger(BackgroundCheck.class);

    /** One run of the check. */
    public interface Task<T> {
        /** Returns the new result. */
        T run() throws IOException, SQLException;
    }

    private final String subject;
    private final Executor threads;
    private volatile T result;
    private CompletableFuture<Void> run = CompletableFuture.completedFuture(null);
    private boolean failing;

    /**
     * Creates a check that has not run yet.
     *
     * @param subject follows "could not check" in the log
     */
    public BackgroundCheck(String subject, T initial, Executor threads) {
        this.subject = subject;
        this.result = initial;
        this.threads = threads;
    }

    /**
     * Starts the task, unless the previous one is still running.
     *
     * @return completes when the new run ends; immediately if none was started
     */
    public synchronized CompletableFuture<Void> start(Task<T> task) {
        if (!run.isDone()) {
            return CompletableFuture.completedFuture(null);
        }
        run = CompletableFuture.runAsync(() -> execute(task), threads);
        return run;
    }

    /** Completes when no run is under way that began before this call. */
    public synchronized CompletableFuture<Void> current() {
        return run.copy();
    }

    /** The result of the last run that has succeeded. */
    public T result() {
        return result;
    }

    private void execute(Task<T> task) {
        try {
            result = task.run();
            failing = false;
        } catch (IOException | SQLException | RuntimeException e) {
            if (!failing) {
                log.warn("could not check {}: {}", subject, ErrorText.of(e));
            }
            log.debug("the check of {} has failed", subject, e);
            failing = true;
        }
    }
}
