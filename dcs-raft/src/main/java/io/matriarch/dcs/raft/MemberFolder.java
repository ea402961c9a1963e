package io.matriarch.dcs.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a member of the store finds of itself on disk. The library makes anew what is missing, and
 * would then vote as if it had never voted before.
 */
final class MemberFolder {
    /** Holds the term and the vote. */
    private static final String VOTE = "raft-meta";

    private static final String LOG_PREFIX = "log_";
    private static final String SNAPSHOTS = "sm";

    private MemberFolder() {}

    /** A file that exists while the member is inside the store without a vote. */
    static Path unfinished(Path folder) {
        return folder.resolve("joining");
    }

    /**
     * Whether this member took part before; if not, what is left of another try is removed.
     *
     * @throws IOException also if a part of what it knew is missing, so that it must not vote
     */
    static boolean prepare(Path folder) throws IOException {
        Path data = folder.resolve(Group.ID.getUuid().toString());
        boolean joined = !Files.exists(unfinished(folder));
        if (joined && holdsEntries(data)) {
            if (!Files.exists(data.resolve("current").resolve(VOTE))) {
                throw new IOException(
                        data
                                + " has a Raft log but no "
                                + VOTE
                                + " file, so this member's last vote is unknown; empty "
                                + folder
                                + ", and this member will rejoin the Raft group");
            }
            return true;
        }
        remove(data);
        Files.deleteIfExists(unfinished(folder));
        return false;
    }

    private static boolean holdsEntries(Path data) throws IOException {
        if (!Files.isDirectory(data)) {
            return false;
        }
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(Files::isRegularFile).anyMatch(MemberFolder::holdsEntry);
        }
    }

    private static boolean holdsEntry(Path file) {
        return file.getFileName().toString().startsWith(LOG_PREFIX)
                || file.getParent().getFileName().toString().equals(SNAPSHOTS);
    }

    private static void remove(Path data) throws IOException {
        if (!Files.isDirectory(data)) {
            return;
        }
        try (Stream<Path> files = Files.walk(data)) {
            List<Path> deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
            for (Path file : deepestFirst) {
                Files.delete(file);
            }
        }
    }
}
