package io.matriarch.postgres;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.ActionPort;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.conf.AwaitedStandbys;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.spi.ErrorText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the actions of the HA loop and of the procedures to their threads. */
record LocalActions(PostgresWiring parts) implements ActionPort {
    private static final Logger log = LoggerFactory.getLogger(LocalActions.class);

    @Override
    public Running start(PostgresAction action, ActionListener listener) {
        if (action.clonesData()) {
            parts.memberFiles.termFile().renewId();
        }
        Cancellation cancellation = new Cancellation();
        parts.running.add(cancellation);
        parts.lanes.action().execute(() -> run(action, listener, cancellation));
        return cancellation::cancel;
    }

    private void run(PostgresAction action, ActionListener listener, Cancellation cancellation) {
        ActionResult result;
        try {
            if (action instanceof PostgresAction.Bootstrap) {
                parts.formerMembers.removeOverride();
            }
            Consumer<ActionProgress> progress =
                    step -> parts.scheduler.execute(() -> listener.progress(step));
            result =
                    parts.procedures.isHeld()
                            ? parts.procedures.refuse(cancellation)
                            : parts.confirmedWal
                                    .before(action)
                                    .orElseGet(
                                            () ->
                                                    parts.actions.run(
                                                            action, progress, cancellation));
        } catch (RuntimeException | Error e) { // The HA loop must get a result.
            log.error("{} failed unexpectedly", action.title(), e);
            result =
                    new ActionResult.Failed(
                            action.title() + " failed unexpectedly: " + ErrorText.of(e));
        }
        log.debug("{}: {}", action.title(), result.describe());
        parts.running.remove(cancellation);
        ActionResult last = result;
        parts.scheduler.execute(() -> listener.finished(last));
        parts.applier.again();
    }

    /** Waits for the result. */
    ActionResult runForProcedure(PostgresAction action, Cancellation cancellation) {
        parts.running.add(cancellation);
        try {
            return CompletableFuture.supplyAsync(
                            () -> parts.actions.run(action, progress -> {}, cancellation),
                            parts.lanes.action())
                    .join();
        } finally {
            parts.running.remove(cancellation);
            parts.applier.again();
            parts.wakeLoop(action.title());
        }
    }

    @Override
    public void checkpoint(Consumer<Boolean> done) {
        parts.lanes
                .readers()
                .execute(
                        () -> {
                            boolean worked = checkpoint();
                            parts.scheduler.execute(() -> done.accept(worked));
                        });
    }

    private boolean checkpoint() {
        try (Connection connection =
                        Sql.unhurried(Sql.withLongLoginTimeout(parts.installation.get().login()));
                Statement statement = connection.createStatement()) {
            statement.execute("CHECKPOINT");
            return true;
        } catch (SQLException e) {
            log.warn("CHECKPOINT failed: {}", e.getMessage());
            return false;
        }
    }

    @Override
    public void apply(Settings settings, Optional<ClusterView> view) {
        parts.dcs.update(view, settings.pause());
        parts.guardian.configure(settings);
        parts.configuration.accept(settings, view, parts.isBusy());
        parts.applier.apply(settings, view);
        parts.archive.check();
    }

    @Override
    public void reload() {
        parts.configuration.requestReload();
    }

    @Override
    public void awaitStandbys(StandbyNames names) {
        parts.lanes
                .readers()
                .execute(
                        () -> {
                            parts.awaited.tell(names);
                            parts.wakeLoop(AwaitedStandbys.SETTING);
                        });
    }
}
