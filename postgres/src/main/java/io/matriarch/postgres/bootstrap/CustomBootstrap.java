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
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.server.LeaseNote;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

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

    private final Instance instance;
    private final ConfigFiles files;
    private final RestoreSettings settings;
    private final Restorer restorer;

    CustomBootstrap(Instance instance, ConfigFiles files) {
        this.instance = instance;
        this.files = files;
        this.settings = new RestoreSettings(instance, new StoppedSettings(instance, files));
        this.restorer = new Restorer(instance, files);
    }

    /** The operator's command with the options that it expects. */
    List<String> words(BootstrapConfig config) {
        Map<String, Object> section = config.methodSection();
        List<String> words = new ArrayList<>(ShellWords.split(section.get("command").toString()));
        if (!Words.on(section.get("no_params"))) {
            words.add("--scope=" + instance.setup().scope());
            words.add("--datadir=" + instance.config().dataDir());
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
        DataDirectory directory = instance.directory();
        if (directory.major() == 0) {
            throw new BootstrapFailure(
                    "the command of bootstrap."
                            + config.method()
                            + " succeeded, but did not create a data directory in "
                            + directory.path());
        }
        instance.unfinished().witness();
        directory.closeToOthers();
        Files.deleteIfExists(directory.path().resolve("promote"));
        Files.deleteIfExists(directory.path().resolve(LeaseNote.NAME));
        Files.deleteIfExists(directory.path().resolve(FailsafeNotes.MEMBERS));
        files.restoreBackups();
        Optional<Recovery> archive = settings.read(config);
        files.appendHba(config.pgHba());
        if (!files.admitsSomebody()) {
            throw new BootstrapFailure(
                    "the backup contains no pg_hba.conf, and PostgreSQL cannot start without it;"
                            + " set postgresql.pg_hba");
        }
        restorer.restore(archive, cancellation);
    }
}
