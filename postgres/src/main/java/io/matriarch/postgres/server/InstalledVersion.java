package io.matriarch.postgres.server;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the major version of a member's PostgreSQL before the rest of the module exists. */
public final class InstalledVersion {
    private static final Logger log = LoggerFactory.getLogger(InstalledVersion.class);
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private InstalledVersion() {}

    /** That of the data directory, or else of the programs; 0 if it is unknown. */
    public static int major(PostgresConfig config) {
        int ofData = new DataDirectory(Path.of(config.dataDir())).major();
        // The daemon is about to refuse root, and must not run the user's programs before.
        if (ofData > 0 || ProcFs.ownUser() == 0) {
            return ofData;
        }
        String postgres =
                Path.of(config.binDir(), config.binNames().getOrDefault("postgres", "postgres"))
                        .toString();
        try {
            Commands commands =
                    new Commands(List.of(), task -> new Thread(task, "postgres-version").start());
            return DataDirectory.majorIn(
                            commands.run(List.of(postgres, "--version"), Map.of(), LIMIT).output())
                    .orElse(0);
        } catch (IOException e) {
            log.debug(
                    "could not run {}; a bootstrap or a start reports that: {}",
                    postgres,
                    ErrorText.of(e));
            return 0;
        }
    }
}
