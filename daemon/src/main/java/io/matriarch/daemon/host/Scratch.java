package io.matriarch.daemon.host;

import io.matriarch.postgres.os.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/** A temporary directory that only root can read. */
record Scratch(Path directory) implements AutoCloseable {
    /** It is in memory, so a full disk stops no repair, and no secret reaches a disk. */
    private static final Path PARENT = Path.of("/dev/shm");

    static Scratch create() throws IOException {
        return new Scratch(Files.createTempDirectory(PARENT, "matriarch-"));
    }

    Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    /** Writes a file that the members of the group can read too. */
    Path share(String name, String text, String group) throws IOException {
        TextFiles.giveToGroup(directory, group);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-x---"));
        TextFiles.write(directory.resolve(name), text, TextFiles.FOR_GROUP, Optional.of(group));
        return directory.resolve(name);
    }

    @Override
    public void close() throws IOException {
        FileTrees.delete(directory);
    }
}
