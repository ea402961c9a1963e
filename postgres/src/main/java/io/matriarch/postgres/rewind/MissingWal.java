package io.matriarch.postgres.rewind;

import io.matriarch.postgres.archive.WalArchive;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.Installation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches from the archive what pg_rewind lacks, for versions that do not do so themselves. */
final class MissingWal {
    private static final Logger log = LoggerFactory.getLogger(MissingWal.class);
    private static final Pattern MISSING =
            Pattern.compile("could not open file \"[^\"]*/pg_wal/([0-9A-F]{24})\"");

    /** PostgreSQL fetches under this name, too, and removes what it finds. */
    private static final String FETCHED = "RECOVERYXLOG";

    private final Supplier<Installation> installation;

    MissingWal(Supplier<Installation> installation) {
        this.installation = installation;
    }

    /**
     * @param output of a pg_rewind that failed
     * @return whether it is worth another try
     */
    boolean fetch(String output, String restoreCommand, Cancellation cancellation)
            throws IOException {
        Matcher matcher = MISSING.matcher(output);
        if (!matcher.find()) {
            return false;
        }
        String name = matcher.group(1);
        Path wal = installation.get().dataPath().resolve("pg_wal");
        Path file = wal.resolve(name);
        if (Files.exists(file)) {
            return false; // it is there and cannot be read: another copy would not help
        }
        // Half a file under its own name would be taken for the whole one at the next try.
        Path fetched = wal.resolve(FETCHED);
        Files.deleteIfExists(fetched);
        Commands.Result result =
                new WalArchive(installation, "rewind")
                        .restore(restoreCommand, name, fetched, cancellation);
        if (!result.ok() || !Files.exists(fetched)) {
            Files.deleteIfExists(fetched);
            log.error("could not restore {} from the archive: {}", name, result.lastLine());
            return false;
        }
        Files.move(fetched, file);
        log.info("restored {} from the archive for pg_rewind", name);
        return true;
    }
}
