package io.matriarch.engine.shell;

import io.matriarch.engine.decide.state.RunningAction;
import io.matriarch.engine.port.ActionPort;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.Scheduler;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs at most one long action on PostgreSQL at a time. */
final class ActionSlot {

    private static final Logger LOG = LoggerFactory.getLogger(HaMember.class);

    private final Scheduler scheduler;
    private final ActionPort postgres;
    private final Runnable onProgress;
    private final BiConsumer<PostgresAction, ActionResult> onEnd;

    private Optional<RunningAction> running = Optional.empty();
    private ActionPort.Running handle = () -> {};

    ActionSlot(
            Scheduler scheduler,
            ActionPort postgres,
            Runnable onProgress,
            BiConsumer<PostgresAction, ActionResult> onEnd) {
        this.scheduler = scheduler;
        this.postgres = postgres;
        this.onProgress = onProgress;
        this.onEnd = onEnd;
    }

    Optional<RunningAction> running() {
        return running;
    }

    void start(PostgresAction action, long epoch, Runnable onSuccess) {
        if (running.isPresent()) {
            throw new IllegalStateException(
                    "Failed to run "
                            + action.title()
                            + ", "
                            + running.get().action().title()
                            + " is already in progress");
        }
        running =
                Optional.of(
                        new RunningAction(
                                action, scheduler.nanos(), epoch, Optional.empty(), false));
        handle = postgres.start(action, new Listener(action, onSuccess));
    }

    void cancel() {
        running = running.map(it -> updated(it, it.progress(), true));
        handle.cancel();
    }

    private static RunningAction updated(
            RunningAction it, Optional<ActionProgress> progress, boolean cancelled) {
        return new RunningAction(it.action(), it.startedAt(), it.epoch(), progress, cancelled);
    }

    private final class Listener implements ActionPort.ActionListener {
        private final PostgresAction action;
        private final Runnable onSuccess;

        Listener(PostgresAction action, Runnable onSuccess) {
            this.action = action;
            this.onSuccess = onSuccess;
        }

        @Override
        public void progress(ActionProgress progress) {
            running = running.map(it -> updated(it, Optional.of(progress), it.cancelled()));
            LOG.debug("{}: {}", action.title(), progress);
            onProgress.run();
        }

        @Override
        public void finished(ActionResult result) {
            running = Optional.empty();
            if (result.succeeded()
                    || result instanceof ActionResult.Divergence
                    || result instanceof ActionResult.EndOfWal) {
                LOG.info("{}: {}", action.title(), result.describe());
            } else {
                LOG.warn("{}: {}", action.title(), result.describe());
            }
            onEnd.accept(action, result);
            if (result.succeeded()) {
                onSuccess.run();
            }
        }
    }
}
