package io.matriarch.postgres.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file for one run of a PostgreSQL program, alone in a directory that only its user can read. */
public record TemporaryFile(Path path) implements AutoCloseable {
    /** Beside the password file if possible, because a container may have no writable /tmp. */
    public static TemporaryFile write(Installation installation, String name, String content)
            throws IOException {
        Path parent = Path.of(installation.config().pgpass()).toAbsolutePath().getParent();
        Path directory =
                Files.isWritable(parent)
                        ? Files.createTempDirectory(parent, ".matriarch-")
                        : Files.createTempDirectory("matriarch-");
        TemporaryFile file = new TemporaryFile(directory.resolve(name));
        try {
            if (installation.commands().hasPrefix()) {
                Files.setOwner(directory, Files.getOwner(directory.getParent()));
            }
            installation.files().writePrivate(file.path, content);
            return file;
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(path);
        Files.deleteIfExists(path.resolveSibling(path.getFileName() + ".new"));
        Files.deleteIfExists(path.getParent());
    }
}
