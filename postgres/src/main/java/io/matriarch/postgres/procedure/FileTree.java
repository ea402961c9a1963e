package io.matriarch.postgres.procedure;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** File operations that survive a power failure, and the links of a data directory. */
public final class FileTree {
    private static final int TAIL_BYTES = 64 << 10;

    private FileTree() {}

    /** The entries in the order of their names; none if the directory does not exist. */
    public static List<Path> entries(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        }
    }

    public static String name(Path path) {
        return path.getFileName().toString();
    }

    public static void createPrivate(Path directory) throws IOException {
        Files.createDirectory(
                directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    public static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        sync(to.getParent());
        sync(from.getParent());
    }

    public static void copy(Path from, Path to) throws IOException {
        Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES);
        for (Path entry : entries(from)) {
            copy(entry, to.resolve(entry.getFileName()));
        }
        sync(to);
    }

    /** The WAL directory of a data directory, if it is a separate one. */
    public static Optional<Path> separateWal(Path data) throws IOException {
        Path link = data.resolve("pg_wal");
        return Files.isSymbolicLink(link)
                ? Optional.of(Files.readSymbolicLink(link))
                : Optional.empty();
    }

    /** The subdirectories that one major version has in the tablespaces of a data directory. */
    public static List<Path> tablespaceDirectories(Path data, int major) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path link : entries(data.resolve("pg_tblspc"))) {
            entries(link).stream()
                    .filter(entry -> name(entry).startsWith("PG_" + major + "_"))
                    .forEach(found::add);
        }
        return found;
    }

    /** The size of the files in a directory, without its subdirectories' own entries. */
    public static long size(Path directory) throws IOException {
        long bytes = 0;
        for (Path entry : entries(directory)) {
            bytes += Files.isDirectory(entry) ? size(entry) : entry.toFile().length();
        }
        return bytes;
    }

    /** A log file that is opened in the missing data directory creates that directory again. */
    public static void renameToData(Path directory, Path data) throws IOException {
        if (Files.exists(data) && !Files.exists(data.resolve("PG_VERSION"))) {
            rename(data, data.resolveSibling(name(data) + ".stray-" + System.currentTimeMillis()));
        }
        rename(directory, data);
    }

    /** The end of a log file. */
    public static String tail(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(Math.max(0, Files.size(file) - TAIL_BYTES));
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
