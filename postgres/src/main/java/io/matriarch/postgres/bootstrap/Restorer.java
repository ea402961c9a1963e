package io.matriarch.postgres.bootstrap;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Role;
import io.matriarch.postgres.archive.OtherBranches;
import io.matriarch.postgres.archive.WalArchive;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.Recovery;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.ServerLifecycle;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Gives the copy that a custom method has made all rows that it is to have, and the accounts of the
 * configuration: those of the backup may have other passwords, or none.
 */
final class Restorer {
    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final ServerLifecycle lifecycle;
    private final ConfigFiles files;
    private final RecoveringServer server;

    Restorer(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            ServerLifecycle lifecycle,
            MemberFiles memberFiles,
            ConfigFiles files) {
        this.installation = installation;
        this.tracker = tracker;
        this.lifecycle = lifecycle;
        this.files = files;
        this.server = new RecoveringServer(installation, tracker, memberFiles, files);
    }

    /**
     * Afterwards the server is stopped, and its WAL has a clean end.
     *
     * @param archive empty for the WAL in the copy alone
     */
    void restore(Optional<Recovery> archive, Cancellation cancellation)
            throws IOException, BootstrapFailure {
        DataDirectory directory = installation.get().directory();
        directory.removeRecoverySignals();
        files.write(Role.PRIMARY, archive.orElse(Recovery.NONE));
        if (archive.isPresent() || !shutDown()) {
            if (archive.isPresent()) {
                installation.get().files().write(directory.path().resolve("recovery.signal"), "");
            }
            lifecycle.report(ServerLifecycle.Event.BOOTSTRAP_RECOVERY_BEGUN);
            WalDirectory.Position backup = checkpoint();
            server.recover(archive, cancellation);
            if (archive.isPresent()) {
                requireOwnTimeline(archive.get(), backup, cancellation);
            }
        }
        SingleUserSession session = new SingleUserSession(installation, tracker);
        new CopiedSubscriptions(session).disable(files.configured(), cancellation);
        new CronJobs(session, files.configured(), cancellation).deactivate();
        Optional<String> missing =
                new Accounts(installation, tracker, files)
                        .make(Accounts.Existing.RENEWED, files.configured(), cancellation);
        if (missing.isPresent()) {
            throw new BootstrapFailure(missing.get());
        }
        server.removeFiles();
    }

    /** Fails if the recovery may have followed a test copy, unless its timeline was chosen. */
    private void requireOwnTimeline(
            Recovery recovery, WalDirectory.Position backup, Cancellation cancellation)
            throws IOException, BootstrapFailure {
        Path data = installation.get().dataPath();
        List<HistoryLine> history = WalDirectory.timeline(data, checkpoint().timeline()).history();
        if (recovery.parameters().containsKey(RestoreSettings.TIMELINE)
                || history.getLast().timeline() <= backup.timeline()) {
            return;
        }

        String command = recovery.parameters().get(RestoreSettings.COMMAND);
        WalArchive archive = new WalArchive(installation, "bootstrap");
        OtherBranches branches =
                new OtherBranches(
                        name -> archive.has(command, name, cancellation),
                        timeline -> archive.history(command, timeline, cancellation),
                        data,
                        backup,
                        history.getLast().timeline());
        Set<Integer> others =
                branches.unsettled(
                        Optional.of(history.getLast().switchedAt())
                                .filter(any -> RestoreSettings.hasTarget(recovery)));
        if (!others.isEmpty()) {
            throw new BootstrapFailure(
                    branches.refusal(others)
                            + "; set recovery_target_timeline to the number of the cluster's own timeline");
        }
    }

    private WalDirectory.Position checkpoint() throws IOException {
        return ControlFile.head(installation.get())
                .map(head -> new WalDirectory.Position(head.timeline(), head.checkpoint()))
                .orElseThrow(() -> new IOException("could not read pg_control of the backup"));
    }

    private boolean shutDown() {
        return !Files.exists(installation.get().dataPath().resolve("backup_label"))
                && ControlFile.is(installation.get(), ControlFile.State.SHUT_DOWN);
    }
}
