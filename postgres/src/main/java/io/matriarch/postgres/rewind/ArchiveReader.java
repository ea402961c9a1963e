package io.matriarch.postgres.rewind;

import io.matriarch.postgres.conf.RestoreCommand;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.server.WalDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads files from the WAL archive with {@code restore_command}, without showing them to
 * PostgreSQL.
 */
public final class ArchiveReader {
    private static final Logger log = LoggerFactory.getLogger(ArchiveReader.class);

    /** As in PostgreSQL, a higher exit code means a signal or a command that could not be run. */
    private static final int LAST_NOT_FOUND_CODE = 125;

    private final Instance instance;
    private final String temporaryName;

    /** Examines the temporary copy of an archived file. */
    public interface Parser<T> {
        T parse(Path copy) throws IOException;
    }

    /** Readers that can run at the same time need different names. */
    public ArchiveReader(Instance instance, String reader) {
        this.instance = instance;
        // pg_rewind does not copy files with this prefix.
        this.temporaryName = "pgsql_tmp_matriarch_" + reader + ".tmp";
    }

    /** Empty if the archive does not have the file, or after a cancellation. */
    public <T> Optional<T> read(
            String restoreCommand, String name, Parser<T> parser, Cancellation cancellation)
            throws IOException {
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
            return Optional.of(parser.parse(temporary));
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /**
     * Whether the archive has this file with the same content, because another member has archived
     * it. An {@code archive_command} may fail in that case. False without a {@code
     * restore_command}.
     */
    public boolean hasCopyOf(Path file, Cancellation cancellation) throws IOException {
        Optional<String> command = RestoreCommand.of(instance.config());
        return command.isPresent()
                && read(
                                command.get(),
                                file.getFileName().toString(),
                                copy -> Files.mismatch(copy, file) < 0,
                                cancellation)
                        .orElse(false);
    }
}
