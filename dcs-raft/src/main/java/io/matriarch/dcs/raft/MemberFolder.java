package io.matriarch.dcs.raft;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a member of the store finds of itself on disk. The library makes anew what is missing, and
 * would then vote as if it had never voted before.
 */
final class MemberFolder {
    private static final String LOG_PREFIX = "log_";
    private static final String SNAPSHOTS = "sm";
    private static final String GROUP_NAME = "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";

    /** Names the member's group, unless that is the original one. */
    private static final String GROUP = "group-id";

    /** Exists from when the member leaves a group until it has joined one again. */
    private static final String LEFT = "left-group";

    /** The data of the group that the member left last. It is never read. */
    private static final String FORMER = "former-group";

    /** Where a recovery builds the new group. */
    private static final String STAGE = "recovery";

    private MemberFolder() {}

    static GroupIdentity group(Path folder) throws IOException {
        Path file = folder.resolve(GROUP);
        try {
            return Files.exists(file)
                    ? GroupIdentity.parse(Files.readString(file))
                    : GroupIdentity.ORIGINAL;
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    file
                            + " is damaged; empty "
                            + folder
                            + ", and this member will rejoin the Raft group",
                    e);
        }
    }

    /** Whether the member must wait for {@code raft add}. */
    static boolean hasLeft(Path folder) {
        return Files.exists(folder.resolve(LEFT));
    }

    /** Whether the member has data that it may vote with. */
    static boolean hasData(Path folder) throws IOException {
        return holdsEntries(data(folder)) && !Files.exists(unfinished(folder)) && !hasLeft(folder);
    }

    /** Makes sure that the member never votes with its present data again. It must be stopped. */
    static void leave(Path folder) throws IOException {
        Files.writeString(folder.resolve(LEFT), "this member has left its Raft group");
        SnapshotFiles.force(folder);
    }

    /** Assigns the directory to another group. The member must be stopped. */
    static void switchTo(Path folder, GroupIdentity group) throws IOException {
        if (hasData(folder)) {
            leave(folder);
        }
        prepare(folder);
        assign(folder, group);
    }

    /** An empty storage directory for a recovery. */
    static Path emptyStage(Path folder) throws IOException {
        remove(folder.resolve(STAGE));
        return Files.createDirectory(folder.resolve(STAGE));
    }

    /**
     * Replaces the member's group with the staged one. The member must be stopped. After a crash,
     * the directory has either the old group or the new one, with all its data.
     */
    static void adoptStaged(Path folder, GroupIdentity group) throws IOException {
        prepare(folder);
        Files.move(
                folder.resolve(STAGE).resolve(group.toString()), folder.resolve(group.toString()));
        remove(folder.resolve(STAGE));
        SnapshotFiles.force(folder);
        assign(folder, group);
    }

    private static void assign(Path folder, GroupIdentity group) throws IOException {
        Path temporary = folder.resolve(GROUP + ".tmp");
        SnapshotFiles.write(temporary, (group + "\n").getBytes(StandardCharsets.US_ASCII));
        Files.move(temporary, folder.resolve(GROUP), StandardCopyOption.ATOMIC_MOVE);
        SnapshotFiles.force(folder);
    }

    /** If the process ends before {@link #joined}, the data written from now on is deleted. */
    static void beginJoining(Path folder) throws IOException {
        Files.writeString(unfinished(folder), "this member has not joined the Raft group yet");
        SnapshotFiles.force(folder);
    }

    /** Records that the member is a voter with complete data. */
    static void joined(Path folder) throws IOException {
        Files.deleteIfExists(folder.resolve(LEFT));
        Files.deleteIfExists(unfinished(folder));
        SnapshotFiles.force(folder);
    }

    /** A file that exists while the member is inside the store without a vote. */
    static Path unfinished(Path folder) {
        return folder.resolve("joining");
    }

    /** Whether this member took part before; if not, what is left of another try is removed. */
    static boolean prepare(Path folder) throws IOException {
        Path data = data(folder);
        // Ratis would start every group that it finds here.
        for (Path other : groupDirectories(folder)) {
            if (!other.equals(data)) {
                setAside(other);
            }
        }
        boolean joined = !Files.exists(unfinished(folder));
        if (joined && hasLeft(folder) && holdsEntries(data)) {
            setAside(data);
        }
        if (joined && holdsEntries(data)) {
            return true;
        }
        remove(data);
        Files.deleteIfExists(unfinished(folder));
        return false;
    }

    private static List<Path> groupDirectories(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.filter(entry -> entry.getFileName().toString().matches(GROUP_NAME))
                    .toList();
        }
    }

    private static void setAside(Path data) throws IOException {
        Path former = data.resolveSibling(FORMER);
        remove(former);
        Files.move(data, former);
        SnapshotFiles.force(data.getParent());
    }

    /** The directory in which Ratis keeps the member's group. */
    static Path data(Path folder) throws IOException {
        return folder.resolve(group(folder).toString());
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

    /** Deletes a directory with its content, if it exists. */
    static void remove(Path data) throws IOException {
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
