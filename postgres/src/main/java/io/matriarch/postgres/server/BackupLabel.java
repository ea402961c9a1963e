package io.matriarch.postgres.server;

import io.matriarch.engine.model.Lsn;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The file backup_label. PostgreSQL renames it once it has found the checkpoint that it names.
 *
 * @param start where recovery begins
 */
public record BackupLabel(int timeline, Lsn start) {
    /** The name of the WAL file begins with the timeline. */
    private static final Pattern START =
            Pattern.compile("START WAL LOCATION: (\\S+) \\(file (\\p{XDigit}{8})");

    /** Empty unless the directory is a base backup or was rewound, and has not been started. */
    public static Optional<BackupLabel> read(Path data) throws IOException {
        return START.matcher(ServerFiles.read(data.resolve("backup_label")).orElse(""))
                .results()
                .findFirst()
                .map(
                        it ->
                                new BackupLabel(
                                        Integer.parseInt(it.group(2), 16), Lsn.parse(it.group(1))));
    }
}
