package io.matriarch.postgres;

import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.ActionPort;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.postgres.archive.ArchiveMonitor;
import io.matriarch.postgres.conf.AwaitedStandbys;
import io.matriarch.postgres.lifecycle.Guardian;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Lanes;
import io.matriarch.postgres.replication.ConfirmedWalCheck;
import io.matriarch.postgres.server.CurrentInstallation;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.FormerMembersFile;
import io.matriarch.postgres.server.TermFile;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.spi.ErrorText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the actions of the HA loop and of the procedures to their threads. */
record LocalActions(
        CurrentInstallation installation,
        Lanes lanes,
        Scheduler scheduler,
        Consumer<String> wakeLoop,
        Set<Cancellation> running,
        ProcedureHold hold,
        TermFile termFile,
        FormerMembersFile formerMembers,
        ConfirmedWalCheck confirmedWal,
        Actions actions,
        DcsCache dcs,
        Guardian guardian,
        ServerConfiguration configuration,
        Applier applier,
        ArchiveMonitor archive,
        AwaitedStandbys awaited)
        implements ActionPort {
    private static final Logger log = LoggerFactory.getLogger(LocalActions.class);

    @Override
    public Running start(PostgresAction action, ActionListener listener) {
        if (action.clonesData()) {
            termFile.renewId();
        }
        Cancellation cancellation = new Cancellation();
        running.add(cancellation);
        lanes.action().execute(() -> run(action, listener, cancellation));
        return cancellation::cancel;
    }

    private void run(PostgresAction action, ActionListener listener, Cancellation cancellation) {
        ActionResult result;
        try {
            if (action instanceof PostgresAction.Bootstrap) {
                formerMembers.removeOverride();
            }
            Consumer<ActionProgress> progress =
                    step -> scheduler.execute(() -> listener.progress(step));
            result =
                    hold.isHeld()
                            ? hold.refuse(cancellation)
                            : confirmedWal
                                    .before(action)
                                    .orElseGet(() -> carryOut(action, progress, cancellation));
        } catch (RuntimeException | Error e) { // The HA loop must get a result.
            log.error("{} failed unexpectedly", action.title(), e);
            result =
                    new ActionResult.Failed(
                            action.title() + " failed unexpectedly: " + ErrorText.of(e));
        }
        log.debug("{}: {}", action.title(), result.describe());
        running.remove(cancellation);
        ActionResult last = result;
        scheduler.execute(() -> listener.finished(last));
        applier.again();
    }

    /** Waits for the result. */
    ActionResult runForProcedure(PostgresAction action, Cancellation cancellation) {
        running.add(cancellation);
        try {
            return CompletableFuture.supplyAsync(
                            () -> carryOut(action, progress -> {}, cancellation), lanes.action())
                    .join();
        } finally {
            running.remove(cancellation);
            applier.again();
            wakeLoop.accept(action.title());
        }
    }

    private ActionResult carryOut(
            PostgresAction action, Consumer<ActionProgress> progress, Cancellation cancellation) {
        return installation.withFrozenConfig(() -> actions.run(action, progress, cancellation));
    }

    @Override
    public void checkpoint(Consumer<Boolean> done) {
        lanes.readers()
                .execute(
                        () -> {
                            boolean worked = checkpoint();
                            scheduler.execute(() -> done.accept(worked));
                        });
    }

    private boolean checkpoint() {
        try (Connection connection =
                        Sql.unhurried(Sql.withLongLoginTimeout(installation.get().login()));
                Statement statement = connection.createStatement()) {
            statement.execute("CHECKPOINT");
            return true;
        } catch (SQLException e) {
            log.warn("CHECKPOINT failed: {}", e.getMessage());
            return false;
        }
    }

    @Override
    public void apply(EffectiveConfig config, Optional<ClusterView> view) {
        Settings settings = config.settings();
        dcs.update(view, settings.pause());
        guardian.configure(settings);
        configuration.accept(config, view, !running.isEmpty());
        applier.apply(settings, view);
        archive.check();
    }

    @Override
    public void requestReload() {
        configuration.requestReload();
    }

    @Override
    public void awaitStandbys(StandbyNames names) {
        lanes.readers()
                .execute(
                        () -> {
                            awaited.tell(names);
                            wakeLoop.accept(AwaitedStandbys.SETTING);
                        });
    }
}
