package io.matriarch.cli.generate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Writes files that only their owner can read. A crash leaves no partial file under a real name.
 */
final class PrivateFiles {
    private static final String MODE = "rw-------";

    private PrivateFiles() {}

    /** Creates or replaces each file, in the order of the map. */
    static void write(Path directory, Map<String, String> files) throws IOException {
        for (Map.Entry<String, String> entry : files.entrySet()) {
            Path file = directory.resolve(entry.getKey());
            if (!Files.isDirectory(file.getParent())) {
                Files.createDirectories(
                        file.getParent(),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rwx------")));
            }
            // The new file inherits the mode of the old one, which a copy may have widened.
            if (Files.isRegularFile(file)) {
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(MODE));
            }
            new GeneratedFile(file, MODE).write(entry.getValue(), true);
        }
    }

    /** Creates a directory with all of these files, or nothing. */
    static void create(Path directory, Map<String, String> files) throws IOException {
        Files.createDirectories(directory.getParent());
        Path staged =
                Files.createTempDirectory(
                        directory.getParent(), "." + directory.getFileName() + ".new");
        try {
            write(staged, files);
            // This fails if another call has filled the directory in the meantime.
            Files.move(staged, directory, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            if (Files.exists(staged)) {
                deleteTree(staged);
            }
        }
    }

    static void deleteTree(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
