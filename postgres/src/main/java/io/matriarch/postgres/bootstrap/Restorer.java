package io.matriarch.postgres.bootstrap;

import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.Recovery;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.Instance;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;

/**
 * Gives the copy that a custom method has made all rows that it is to have, and the accounts of the
 * configuration: those of the backup may have other passwords, or none.
 */
final class Restorer {
    private final Instance instance;
    private final ConfigFiles files;
    private final RecoveringServer server;

    Restorer(Instance instance, ConfigFiles files) {
        this.instance = instance;
        this.files = files;
        this.server = new RecoveringServer(instance, files);
    }

    /**
     * Afterwards the server is stopped, and its WAL has a clean end.
     *
     * @param archive empty for the WAL in the copy alone
     */
    void restore(Optional<Recovery> archive, Cancellation cancellation)
            throws IOException, BootstrapFailure {
        DataDirectory directory = instance.directory();
        directory.removeRecoverySignals();
        files.write(Role.PRIMARY, archive.orElse(Recovery.NONE));
        if (archive.isPresent() || !shutDown()) {
            if (archive.isPresent()) {
                instance.files().write(directory.path().resolve("recovery.signal"), "");
            }
            instance.enter(MemberState.STARTING_AFTER_CUSTOM_BOOTSTRAP);
            server.recover(archive, cancellation);
        }
        Optional<String> missing =
                new Accounts(instance, files)
                        .make(Accounts.Existing.RENEWED, files.configured(), cancellation);
        if (missing.isPresent()) {
            throw new BootstrapFailure(missing.get());
        }
        server.removeFiles();
    }

    private boolean shutDown() {
        return !Files.exists(instance.dataPath().resolve("backup_label"))
                && ControlFile.is(instance, ControlFile.State.SHUT_DOWN);
    }
}
