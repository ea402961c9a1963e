package io.matriarch.postgres.restore;

import io.matriarch.engine.model.Sizes;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Keeps a restore from filling a disk that the member's own PostgreSQL needs. */
final class DiskWatch {
    private static final long MAX_RESERVE = 2L << 30;
    private static final int RESERVE_PERCENT = 5;

    private final Map<FileStore, Path> stores = new LinkedHashMap<>();

    /** The restore must give its space back. */
    static final class DiskFull extends IOException {
        private static final long serialVersionUID = 1L;

        DiskFull(String message) {
            super(message);
        }
    }

    /** Watches the directories beside these homes. */
    DiskWatch(Collection<Path> homes) throws IOException {
        for (Path home : homes) {
            Path beside = RestoreDirectory.beside(home);
            stores.putIfAbsent(
                    Files.getFileStore(RestoreDirectory.requireWritable(beside)), beside);
        }
    }

    private static long spare(FileStore store) throws IOException {
        return store.getUsableSpace()
                - Math.min(MAX_RESERVE, store.getTotalSpace() / 100 * RESERVE_PERCENT);
    }

    /** The backup tools do not list the size of each tablespace, so the disks count together. */
    void require(long bytes) throws IOException {
        long spare = 0;
        for (FileStore store : stores.keySet()) {
            spare += Math.max(0, spare(store));
        }
        if (spare < bytes) {
            throw new DiskFull(
                    "not enough disk space in %s: the backup needs %s, but only %s can be used; free some space, or choose another member with --member"
                            .formatted(
                                    stores.values().stream()
                                            .map(Path::toString)
                                            .collect(Collectors.joining(" and ")),
                                    Sizes.text(bytes),
                                    Sizes.text(spare)));
        }
    }

    void check() throws IOException {
        for (Map.Entry<FileStore, Path> entry : stores.entrySet()) {
            if (spare(entry.getKey()) < 0) {
                throw new DiskFull(
                        "not enough disk space in "
                                + entry.getValue()
                                + ": the restore was stopped before it filled the disk; free some space");
            }
        }
    }
}
