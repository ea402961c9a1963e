package io.matriarch.postgres.wal;

import io.matriarch.engine.model.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Finds records whose replay changes files without advancing the minimum recovery point, as
 * PostgreSQL's releases do up to December 2026. A recovery cannot be repeated to a target before
 * such a record.
 */
public final class FileChanges {
    private FileChanges() {}

    /**
     * Whether such a record may lie after the target, and has been replayed.
     *
     * @param flushed the minimum recovery point, where the scan begins
     * @param replayed how far replay has come; without it, all local WAL counts
     */
    public static boolean anyAfter(
            Path data, int timeline, Lsn flushed, Lsn target, Optional<Lsn> replayed)
            throws IOException {
        if (replayed.filter(end -> !end.after(target)).isPresent()) {
            return false;
        }
        try (WalReader reader =
                WalDirectory.read(data).reader(WalDirectory.timeline(data, timeline))) {
            Optional<WalReader.End> end =
                    reader.visit(
                            flushed,
                            ByteBuffer.allocate(0),
                            record -> !(changesFiles(record) && reader.position().after(target)));
            Lsn unchangedUpTo =
                    end.map(WalReader.End::valid)
                            .orElseGet(() -> new Lsn(reader.position().bytes() - 1));
            return replayed.map(it -> it.after(unchangedUpTo)).orElse(end.isEmpty());
        }
    }

    /** The numbers are those of rmgrlist.h, and of each resource manager's truncation record. */
    private static boolean changesFiles(WalRecord record) {
        int type = record.info() & 0xF0;
        return switch (record.resourceManager()) {
            case 4, 5, 7 -> true; // Databases, tablespaces and relation maps
            case 3, 18 -> type == 0x10; // pg_xact and pg_commit_ts
            case 6 -> type == 0x30; // Multixacts
            default -> false;
        };
    }
}
