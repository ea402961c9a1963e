package io.matriarch.postgres.archive;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ArchiveGap;
import io.matriarch.postgres.conf.RestoreCommand;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.LifecycleView;
import io.matriarch.postgres.server.PostmasterTracker;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one {@link ArchiveBackfill} for each run of PostgreSQL. On a standby it only cleans up. */
final class BackfillRunner {
    private static final Logger log = LoggerFactory.getLogger(BackfillRunner.class);

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final LifecycleView lifecycle;
    private final Executor background;
    private Optional<Run> run = Optional.empty();
    private Optional<ArchiveBackfill> backfill = Optional.empty();
    private CompletableFuture<?> finished = CompletableFuture.completedFuture(null);

    private record Run(ServerProcess postmaster, Role role, Optional<String> restoreCommand) {}

    BackfillRunner(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            LifecycleView lifecycle,
            Executor background) {
        this.installation = installation;
        this.tracker = tracker;
        this.lifecycle = lifecycle;
        this.background = background;
    }

    /** Returns immediately, and reads no disk. */
    synchronized void update() {
        Role role = lifecycle.role();
        Optional<Run> now =
                tracker.lastSeen()
                        .filter(
                                any ->
                                        role == Role.PRIMARY
                                                || role == Role.REPLICA
                                                || role == Role.STANDBY_LEADER)
                        .map(
                                postmaster ->
                                        new Run(
                                                postmaster,
                                                role,
                                                RestoreCommand.of(installation.get().config())));
        if (!now.equals(run)) {
            cancel();
            run = now;
            backfill = now.map(any -> new ArchiveBackfill(installation, tracker, lifecycle));
            backfill.ifPresent(this::start);
        }
    }

    /** After the previous one has ended, because they use the same files. */
    private void start(ArchiveBackfill next) {
        finished =
                finished.thenRunAsync(next::run, background)
                        .exceptionally(
                                failure -> {
                                    log.error(
                                            "the check of the WAL archive failed unexpectedly",
                                            failure);
                                    return null;
                                });
    }

    synchronized Optional<ArchiveGap> gap() {
        return backfill.flatMap(ArchiveBackfill::gap);
    }

    /** The result completes when the backfill has ended. */
    synchronized CompletableFuture<?> cancel() {
        backfill.ifPresent(ArchiveBackfill::cancel);
        return finished;
    }
}
