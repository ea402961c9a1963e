package io.matriarch.postgres.replication;

import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.rewind.ArchiveReader;
import io.matriarch.postgres.server.HistoryFile;
import io.matriarch.postgres.server.Instance;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads timeline history files from the WAL archive, without showing them to PostgreSQL. */
final class ArchivedHistory {
    /**
     * A switchpoint, or the comment of a placeholder. Some commands succeed for a missing file, and
     * leave an empty file or an error page. A promotion would then skip numbers without end.
     */
    private static final Pattern FIRST_LINE = Pattern.compile("\\s*([0-9]+\\s+[0-9A-F]+/|#)");

    private final ArchiveReader archive;

    /** Readers that can run at the same time need different names. */
    ArchivedHistory(Instance instance, String reader) {
        this.archive = new ArchiveReader(instance, reader);
    }

    /** The text of the file. Empty if the archive does not have it, or after a cancellation. */
    Optional<String> read(String restoreCommand, int timeline, Cancellation cancellation)
            throws IOException {
        return archive.read(
                        restoreCommand, HistoryFile.name(timeline), HistoryFile::text, cancellation)
                .filter(text -> FIRST_LINE.matcher(text).lookingAt());
    }
}
