package io.matriarch.postgres.restore;

import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Role;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.server.ProgramRunner;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Keeps a member from bootstrapping an empty cluster while the repository has backups of the real
 * one.
 */
public final class BackupGuard {
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private final Instance instance;
    private final Supplier<Optional<RestoreConfig>> config;
    private final Executor threads;
    private volatile Optional<String> objection =
            Optional.of("the backup repository has not been checked yet");
    private volatile boolean checking;
    private volatile long nextCheck = System.nanoTime();

    public BackupGuard(
            Instance instance, Supplier<Optional<RestoreConfig>> config, Executor threads) {
        this.instance = instance;
        this.config = config;
        this.threads = threads;
    }

    /** Never blocks. The repository is read only while the DCS shows no cluster. */
    public Optional<String> objection() {
        Optional<RestoreConfig> tool = config.get();
        if (tool.isPresent()
                && !checking
                && instance.role() == Role.UNINITIALIZED
                && instance.view().flatMap(ClusterView::systemId).isEmpty()
                && System.nanoTime() - nextCheck >= 0) {
            checking = true;
            threads.execute(() -> check(tool.get()));
        }
        return tool.flatMap(any -> objection);
    }

    private void check(RestoreConfig tool) {
        try {
            objection =
                    BackupTool.of(
                                    tool,
                                    ProgramRunner.ofRestore(
                                            instance,
                                            UUID.randomUUID().toString(),
                                            new Cancellation()))
                            .labels()
                            .filter(labels -> !labels.isEmpty())
                            .map(
                                    any ->
                                            "the repository has backups (to restore them, run: matriarchctl restore "
                                                    + instance.setup().scope()
                                                    + " --to-end --promote)");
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
