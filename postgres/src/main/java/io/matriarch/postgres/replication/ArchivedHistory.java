package io.matriarch.postgres.replication;

import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.rewind.WalCommand;
import io.matriarch.postgres.server.HistoryFile;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.server.WalDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads timeline history files from the WAL archive, without showing them to PostgreSQL. */
final class ArchivedHistory {
    private static final Logger log = LoggerFactory.getLogger(ArchivedHistory.class);

    /** As in PostgreSQL, a higher exit code means a signal or a command that could not be run. */
    private static final int LAST_NOT_FOUND_CODE = 125;

    /**
     * A switchpoint, or the comment of a placeholder. Some commands succeed for a missing file, and
     * leave an empty file or an error page. A promotion would then skip numbers without end.
     */
    private static final Pattern FIRST_LINE = Pattern.compile("\\s*([0-9]+\\s+[0-9A-F]+/|#)");

    private final Instance instance;
    private final String temporaryName;

    /** Readers that can run at the same time need different names. */
    ArchivedHistory(Instance instance, String reader) {
        this.instance = instance;
        this.temporaryName = "matriarch_history_" + reader + ".tmp";
    }

    /** The text of the file. Empty if the archive does not have it, or after a cancellation. */
    Optional<String> read(String restoreCommand, int timeline, Cancellation cancellation)
            throws IOException {
        String name = HistoryFile.of(instance.dataPath(), timeline).getFileName().toString();
        Path temporary = WalDirectory.path(instance.dataPath()).resolve(temporaryName);
        Files.deleteIfExists(temporary);
        try {
            Commands.Result result =
                    WalCommand.run(
                            instance,
                            restoreCommand,
                            temporary,
                            name,
                            instance.config().pgCtlTimeout(),
                            cancellation);
            if (cancellation.cancelled()) {
                return Optional.empty();
            }
            if (result.code() < 0) {
                throw new IOException("restore_command timed out for " + name);
            }
            if (result.code() > LAST_NOT_FOUND_CODE) {
                throw new IOException(
                        "restore_command failed for %s with exit code %d: %s"
                                .formatted(name, result.code(), result.lastLine()));
            }
            if (!result.ok() || !Files.exists(temporary)) {
                log.debug("restore_command did not find {}: {}", name, result.lastLine());
                return Optional.empty();
            }
            return Optional.of(HistoryFile.text(temporary))
                    .filter(text -> FIRST_LINE.matcher(text).lookingAt());
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
