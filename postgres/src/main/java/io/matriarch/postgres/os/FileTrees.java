package io.matriarch.postgres.os;

import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Operations on directory trees that may be missing, mounted, or behind symbolic links. */
public final class FileTrees {
    private static final Logger log = LoggerFactory.getLogger(FileTrees.class);

    /** Linux follows at most this many symbolic links in a path. */
    private static final int MAX_LINKS = 40;

    private FileTrees() {}

    /** Like {@link Path#toRealPath}, but the path and the targets of its links need not exist. */
    public static Path realPath(Path path) {
        return resolve(path.toAbsolutePath().normalize(), MAX_LINKS);
    }

    private static Path resolve(Path name, int links) {
        try {
            return name.toRealPath();
        } catch (IOException e) {
            // A part of the path does not exist.
            if (name.getParent() == null) {
                return name;
            }
            Optional<Path> target = links > 0 ? target(name) : Optional.empty();
            return target.isPresent()
                    ? resolve(target.get(), links - 1)
                    : resolve(name.getParent(), links).resolve(name.getFileName());
        }
    }

    private static Optional<Path> target(Path link) {
        try {
            return Files.isSymbolicLink(link)
                    ? Optional.of(link.resolveSibling(Files.readSymbolicLink(link)).normalize())
                    : Optional.empty();
        } catch (IOException e) {
            log.debug("could not read symbolic link {}: {}", link, ErrorText.of(e));
            return Optional.empty();
        }
    }

    /** Whether the directory is missing or empty. False if it cannot be read. */
    public static boolean hasNoEntries(Path path) {
        if (Files.notExists(path)) {
            return true;
        }
        try (Stream<Path> entries = Files.list(path)) {
            return entries.findAny().isEmpty();
        } catch (IOException e) {
            log.debug("could not list directory {}: {}", path, ErrorText.of(e));
            return false;
        }
    }

    /** Deletes a file or a directory with its contents, if it exists. Follows no symbolic link. */
    public static void delete(Path root) throws IOException {
        if (Files.notExists(root, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        Files.walkFileTree(
                root,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                            throws IOException {
                        Files.deleteIfExists(file);
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult postVisitDirectory(Path directory, IOException failure)
                            throws IOException {
                        if (failure != null) {
                            throw failure;
                        }
                        deleteDirectory(directory, directory.equals(root));
                        return FileVisitResult.CONTINUE;
                    }
                });
    }

    /** A root that is a mount point, or whose parent has another owner, is only emptied. */
    private static void deleteDirectory(Path directory, boolean root) throws IOException {
        try {
            Files.deleteIfExists(directory);
        } catch (FileSystemException e) {
            if (!root || !hasNoEntries(directory)) {
                throw e;
            }
            log.info("emptied {} but could not remove it: {}", directory, ErrorText.of(e));
        }
    }
}
