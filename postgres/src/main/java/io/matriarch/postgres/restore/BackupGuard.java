package io.matriarch.postgres.restore;

import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Role;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.LifecycleView;
import io.matriarch.postgres.server.ProgramRunner;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Keeps a member from bootstrapping an empty cluster while the repository may have backups of the
 * real one.
 */
public final class BackupGuard {
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private final Supplier<Installation> installation;
    private final LifecycleView lifecycle;
    private final DcsCache dcs;
    private final Supplier<Optional<RestoreConfig>> config;
    private final Executor threads;
    private volatile Optional<String> objection =
            Optional.of("the backup repository has not been checked yet");
    private volatile boolean checking;
    private volatile long nextCheck = System.nanoTime();

    public BackupGuard(
            Supplier<Installation> installation,
            LifecycleView lifecycle,
            DcsCache dcs,
            Supplier<Optional<RestoreConfig>> config,
            Executor threads) {
        this.installation = installation;
        this.lifecycle = lifecycle;
        this.dcs = dcs;
        this.config = config;
        this.threads = threads;
    }

    /** Never blocks. The repository is read only while the DCS shows no cluster. */
    public Optional<String> objection() {
        Optional<RestoreConfig> tool = config.get();
        if (tool.isPresent()
                && !checking
                && lifecycle.role() == Role.UNINITIALIZED
                && dcs.view().flatMap(ClusterView::systemId).isEmpty()
                && System.nanoTime() - nextCheck >= 0) {
            checking = true;
            threads.execute(() -> check(tool.get()));
        }
        return tool.flatMap(any -> objection);
    }

    /**
     * @param labels empty if the tool cannot list its backups
     */
    private Optional<String> objectionFor(Optional<List<String>> labels) {
        if (labels.filter(List::isEmpty).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(
                "%s (to restore them, run: matriarchctl restore %s --to-end --promote)"
                        .formatted(
                                labels.isPresent()
                                        ? "the repository has backups"
                                        : "restore.command may have backups, which it cannot list",
                                installation.get().setup().scope()));
    }

    private void check(RestoreConfig tool) {
        try {
            ProgramRunner programs =
                    ProgramRunner.ofRestore(
                            installation, UUID.randomUUID().toString(), new Cancellation());
            objection = objectionFor(BackupTool.of(tool, programs).labels());
        } catch (IOException | IllegalArgumentException e) {
            objection =
                    Optional.of(
                            "the backup repository could not be read (" + ErrorText.of(e) + ")");
        } finally {
            nextCheck = System.nanoTime() + INTERVAL.toNanos();
            checking = false;
        }
    }
}
