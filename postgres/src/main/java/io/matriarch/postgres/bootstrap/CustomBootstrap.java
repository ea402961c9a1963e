package io.matriarch.postgres.bootstrap;

import io.matriarch.engine.config.BootstrapConfig;
import io.matriarch.engine.config.value.Words;
import io.matriarch.postgres.clone.ReplicaCreator;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.Recovery;
import io.matriarch.postgres.conf.StoppedSettings;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.ShellWords;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.FailsafeNotes;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.LeaseNote;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.ServerLifecycle;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Makes the data directory of a new cluster by a command of the operator's. */
final class CustomBootstrap {
    private static final Set<String> NOT_PASSED =
            Set.of(
                    "command",
                    "no_params",
                    "keep_existing_recovery_conf",
                    "recovery_conf",
                    "scope",
                    "datadir");

    private final Supplier<Installation> installation;
    private final MemberFiles memberFiles;
    private final ConfigFiles files;
    private final RestoreSettings settings;
    private final Restorer restorer;

    CustomBootstrap(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            ServerLifecycle lifecycle,
            MemberFiles memberFiles,
            ConfigFiles files) {
        this.installation = installation;
        this.memberFiles = memberFiles;
        this.files = files;
        this.settings = new RestoreSettings(installation, new StoppedSettings(installation, files));
        this.restorer = new Restorer(installation, tracker, lifecycle, memberFiles, files);
    }

    /** The operator's command with the options that it expects. */
    List<String> words(BootstrapConfig config) {
        Map<String, Object> section = config.methodSection();
        List<String> words = new ArrayList<>(ShellWords.split(section.get("command").toString()));
        if (!Words.on(section.get("no_params"))) {
            words.add("--scope=" + installation.get().setup().scope());
            words.add("--datadir=" + installation.get().config().dataDir());
        }
        section.forEach(
                (key, value) -> {
                    if (!NOT_PASSED.contains(key)) {
                        words.add("--" + key + "=" + ReplicaCreator.argument(value));
                    }
                });
        return words;
    }

    /** Makes a server of what the command has left, with all rows that it is to have. */
    void complete(BootstrapConfig config, Cancellation cancellation)
            throws IOException, BootstrapFailure {
        DataDirectory directory = installation.get().directory();
        if (directory.major() == 0) {
            throw new BootstrapFailure(
                    "the command of bootstrap."
                            + config.method()
                            + " succeeded, but did not create a data directory in "
                            + directory.path());
        }
        memberFiles.unfinished().witness();
        directory.closeToOthers();
        Files.deleteIfExists(directory.path().resolve("promote"));
        Files.deleteIfExists(directory.path().resolve(LeaseNote.NAME));
        Files.deleteIfExists(directory.path().resolve(FailsafeNotes.MEMBERS));
        files.paths().restoreBackups();
        Optional<Recovery> archive = settings.read(config);
        files.existing().appendHba(config.pgHba());
        if (!files.existing().hasAuthRules()) {
            throw new BootstrapFailure(
                    "the backup contains no pg_hba.conf, and PostgreSQL cannot start without it;"
                            + " set postgresql.pg_hba");
        }
        restorer.restore(archive, cancellation);
    }
}
