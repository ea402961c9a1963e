package io.matriarch.dcs.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Syncs the directory of the Raft log and of {@code raft-meta}. Ratis syncs only the content of
 * these files, so a power failure could undo a new segment, or the rename that stores a vote.
 * Thread-safe.
 */
final class LogDirectory {
    /** The time alone is too coarse, and the names alone miss a file that was replaced. */
    private record Listing(FileTime modified, Set<Path> files) {}

    private final Path path;
    private Optional<Listing> synced = Optional.empty();
    private volatile byte[] syncedVote = new byte[0];

    LogDirectory(Path path) {
        this.path = path;
    }

    private synchronized void sync() throws IOException {
        Listing listing = list();
        byte[] vote = vote();
        SnapshotFiles.force(path);
        synced = Optional.of(listing);
        syncedVote = vote;
    }

    /** Waits for the disk only if the term or the vote has changed. */
    void syncVote() throws IOException {
        if (Arrays.equals(syncedVote, vote())) {
            return;
        }
        synchronized (this) {
            if (!Arrays.equals(syncedVote, vote())) {
                sync();
            }
        }
    }

    private byte[] vote() throws IOException {
        return Files.readAllBytes(path.resolve("raft-meta"));
    }

    /**
     * For the start. A killed process can leave entries that are only in the page cache, and Ratis
     * acknowledges whatever it has read.
     */
    synchronized void syncWithFiles() throws IOException {
        for (Path file : list().files()) {
            SnapshotFiles.force(file);
        }
        sync();
    }

    /** For each write of the log, where a second fsync would add to the latency. */
    synchronized void syncIfChanged() throws IOException {
        if (!synced.equals(Optional.of(list()))) {
            sync();
        }
    }

    private Listing list() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return new Listing(Files.getLastModifiedTime(path), files.collect(Collectors.toSet()));
        }
    }
}
