package io.matriarch.postgres.bootstrap;

import io.matriarch.engine.model.Role;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.Recovery;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.ServerLifecycle;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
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
            server.recover(archive, cancellation);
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

    private boolean shutDown() {
        return !Files.exists(installation.get().dataPath().resolve("backup_label"))
                && ControlFile.is(installation.get(), ControlFile.State.SHUT_DOWN);
    }
}
