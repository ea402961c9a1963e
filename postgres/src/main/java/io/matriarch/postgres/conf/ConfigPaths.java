package io.matriarch.postgres.conf;

import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.ServerFiles;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Where the configuration files are, and their copies in the data directory. */
public record ConfigPaths(Installation installation) {
    private static final Logger log = LoggerFactory.getLogger(ConfigPaths.class);

    private Path inConfigDirectory(String name) {
        return Path.of(installation.configured().configDir(), name);
    }

    public Path main() {
        return inConfigDirectory(installation.configured().configBaseName() + ".conf");
    }

    Path base() {
        return inConfigDirectory(installation.configured().configBaseName() + ".base.conf");
    }

    Path hba() {
        return inConfigDirectory("pg_hba.conf");
    }

    Path ident() {
        return inConfigDirectory("pg_ident.conf");
    }

    Path hosts() {
        return inConfigDirectory("pg_hosts.conf");
    }

    boolean hasHostsFile() {
        return PostgresFeature.HOSTS_FILE.isIn(installation.directory().major());
    }

    private List<Path> allFiles() {
        return hasHostsFile()
                ? List.of(main(), base(), hba(), ident(), hosts())
                : List.of(main(), base(), hba(), ident());
    }

    /**
     * The file that the running server reads, if it is not ours: what we write has an effect from
     * its next start on.
     */
    public Optional<Path> readInstead() {
        try {
            return LastStart.of(installation.dataPath())
                    .configuration()
                    .filter(file -> !ForeignConfig.same(file, main()));
        } catch (IOException e) {
            log.warn(
                    "could not determine which configuration file PostgreSQL uses, assuming the one"
                            + " that Matriarch writes: {}",
                    ErrorText.of(e));
            return Optional.empty();
        }
    }

    /** Copies the files into the data directory, so that a base backup carries them. */
    public void saveBackups() {
        for (Path file : allFiles()) {
            try {
                installation
                        .files()
                        .copy(
                                file,
                                installation.dataPath().resolve(file.getFileName() + ".backup"));
            } catch (IOException e) {
                log.warn("could not save a backup copy of {}: {}", file, ErrorText.of(e));
            }
        }
    }

    /** After a base backup: files that the source kept elsewhere come from their copies. */
    public void restoreBackups() throws IOException {
        installation.files().createDirectory(Path.of(installation.configured().configDir()));
        for (Path file : allFiles()) {
            Path backup = installation.dataPath().resolve(file.getFileName() + ".backup");
            if (!Files.exists(file)) {
                installation.files().copy(backup, file);
            }
        }
        Optional<String> included = ServerFiles.read(base());
        if (included.isPresent()) {
            // What names places of the source keeps a copy from starting.
            installation.files().update(base(), ForeignConfig.portable(included.get()));
        }
    }
}
