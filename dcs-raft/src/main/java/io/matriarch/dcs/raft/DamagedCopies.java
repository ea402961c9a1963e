package io.matriarch.dcs.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The directory {@code damaged}, which keeps what the last repairs have removed. The copies are
 * only for the operator. Each has the original name and the number of the repair.
 */
final class DamagedCopies {
    private static final int KEPT = 3;
    private static final Pattern NAME = Pattern.compile(".+\\.(\\d{1,9})");

    private final Path directory;

    DamagedCopies(Path memberDirectory) {
        this.directory = memberDirectory.resolve("damaged");
    }

    /** Returns the copy, which is durable. */
    Path copy(Path file) throws IOException {
        Path copy = makeRoomFor(file);
        // On a full disk, every retry reuses this name.
        Path partial = directory.resolve("copy.tmp");
        SnapshotFiles.write(partial, Files.readAllBytes(file));
        return rename(partial, copy);
    }

    /** Moves an entry of the member's directory, durably, and returns its new path. */
    Path move(Path original) throws IOException {
        return rename(original, makeRoomFor(original));
    }

    private Path rename(Path from, Path to) throws IOException {
        Files.move(from, to);
        SnapshotFiles.force(directory);
        SnapshotFiles.force(directory.getParent());
        return to;
    }

    /** Deletes the oldest copies, and returns the path for the next one. */
    private Path makeRoomFor(Path original) throws IOException {
        List<Path> copies;
        try (Stream<Path> files = Files.list(Files.createDirectories(directory))) {
            copies = files.filter(file -> number(file) > 0).toList();
        }
        int next = copies.stream().mapToInt(DamagedCopies::number).max().orElse(0) + 1;
        for (Path copy : copies) {
            if (number(copy) <= next - KEPT) {
                MemberFolder.remove(copy);
                Files.deleteIfExists(copy);
            }
        }
        return directory.resolve(original.getFileName() + "." + next);
    }

    /** Returns 0 for a file that is no copy. */
    private static int number(Path file) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        return name.matches() ? Integer.parseInt(name.group(1)) : 0;
    }
}
