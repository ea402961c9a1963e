package io.matriarch.postgres.server;

import io.matriarch.postgres.os.LosslessText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;

/**
 * Writes files for the server: complete or not at all, with the mode that the data directory asks
 * for, and with its owner when that is another user than ours (tests that run as root).
 */
public final class ServerFiles {
    private static final Set<PosixFilePermission> PRIVATE =
            PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> GROUP =
            PosixFilePermissions.fromString("rw-r-----");

    private final boolean givesAway;

    /**
     * @param givesAway new files get the owner of their directory
     */
    ServerFiles(boolean givesAway) {
        this.givesAway = givesAway;
    }

    /** Replaces a file of the data or configuration directory. */
    public void write(Path file, String content) throws IOException {
        write(file, content, mode(file.toAbsolutePath().getParent()));
    }

    /** Like {@link #write}, and the new file also survives a power failure. */
    public void writeDurably(Path file, String content) throws IOException {
        write(file, content);
        sync(file.toAbsolutePath().getParent());
    }

    /** Renames a complete file over another in the same directory, and syncs both. */
    public void moveDurably(Path from, Path to) throws IOException {
        finish(from);
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        sync(to.toAbsolutePath().getParent());
    }

    /** Like {@link #moveDurably}, but it keeps the old name, and fails if the new one exists. */
    public void linkDurably(Path from, Path to) throws IOException {
        finish(from);
        Files.createLink(to, from);
        sync(to.toAbsolutePath().getParent());
    }

    private void finish(Path file) throws IOException {
        Files.setPosixFilePermissions(file, mode(file.toAbsolutePath().getParent().toRealPath()));
        giveAway(file);
        sync(file);
    }

    /** Replaces a file that holds a secret. */
    public void writePrivate(Path file, String content) throws IOException {
        write(file, content, PRIVATE);
    }

    private void write(Path file, String content, Set<PosixFilePermission> mode)
            throws IOException {
        write(file, LosslessText.encode(content), mode);
    }

    private void write(Path file, byte[] content, Set<PosixFilePermission> mode)
            throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(temporary);
        Files.createFile(temporary, PosixFilePermissions.asFileAttribute(mode));
        Files.setPosixFilePermissions(temporary, mode);
        try {
            Files.write(temporary, content, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        } catch (IOException e) {
            Files.deleteIfExists(temporary);
            throw LosslessText.naming(file, e);
        }
        giveAway(temporary);
        Files.move(
                temporary,
                file,
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    /**
     * Makes a directory with one file, whole on the disk or not there at all. What an interrupted
     * call leaves has a name that ends in {@code .tmp}.
     */
    public void writeDirectory(Path directory, String file, byte[] content) throws IOException {
        Path temporary = directory.resolveSibling(directory.getFileName() + ".tmp");
        if (Files.exists(temporary)) {
            Files.deleteIfExists(temporary.resolve(file));
            Files.deleteIfExists(temporary.resolve(file + ".new"));
            Files.delete(temporary);
        }
        Set<PosixFilePermission> mode = mode(directory.toAbsolutePath().getParent());
        Files.createDirectory(temporary);
        Files.setPosixFilePermissions(
                temporary,
                PosixFilePermissions.fromString(mode.equals(GROUP) ? "rwxr-x---" : "rwx------"));
        giveAway(temporary);
        write(temporary.resolve(file), content, mode);
        sync(temporary);
        Files.move(temporary, directory, StandardCopyOption.ATOMIC_MOVE);
        sync(directory.toAbsolutePath().getParent());
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Replaces the file only if its content differs; true if it did. */
    public boolean update(Path file, String content) throws IOException {
        if (read(file).filter(content::equals).isPresent()) {
            return false;
        }
        write(file, content);
        return true;
    }

    /** The file may have any bytes; see {@link LosslessText}. Empty if it does not exist. */
    public static Optional<String> read(Path file) throws IOException {
        return Files.exists(file) ? Optional.of(LosslessText.read(file)) : Optional.empty();
    }

    public void copy(Path from, Path to) throws IOException {
        if (Files.isRegularFile(from)) {
            update(to, LosslessText.read(from));
        }
    }

    public void createDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
            giveAway(directory);
        }
    }

    private void giveAway(Path file) throws IOException {
        if (givesAway) {
            Files.setOwner(file, Files.getOwner(file.toAbsolutePath().getParent()));
        }
    }

    private static Set<PosixFilePermission> mode(Path directory) throws IOException {
        return Files.getPosixFilePermissions(directory, LinkOption.NOFOLLOW_LINKS)
                        .contains(PosixFilePermission.GROUP_READ)
                ? GROUP
                : PRIVATE;
    }
}
