package io.matriarch.daemon.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads and writes the files of a host. */
final class TextFiles {
    static final String PRIVATE = "rw-------";
    static final String FOR_GROUP = "rw-r-----";
    static final String PUBLIC = "rw-r--r--";

    private TextFiles() {}

    /** Empty text if the file does not exist. Bytes that are not UTF-8 are replaced. */
    static String read(Path file) throws IOException {
        return Files.exists(file)
                ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                : "";
    }

    /** The first group of each match. */
    static List<String> find(String regex, String text) {
        return Pattern.compile(regex, Pattern.MULTILINE)
                .matcher(text)
                .results()
                .map(it -> it.group(1))
                .toList();
    }

    /** Creates it and its parents for all users to read, whatever the umask is. */
    static void createDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            createDirectory(directory.getParent());
            Files.createDirectories(directory);
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    static void write(Path file, String text, String mode) throws IOException {
        write(file, text, mode, Optional.empty());
    }

    /** A running program sees the old file or the new one, also after a power failure. */
    static void write(Path file, String text, String mode, Optional<String> group)
            throws IOException {
        createDirectory(file.getParent());
        Path next = file.resolveSibling("." + file.getFileName() + ".new");
        Files.write(next, new byte[0]);
        Files.setPosixFilePermissions(next, PosixFilePermissions.fromString(mode));
        if (group.isPresent()) {
            giveToGroup(next, group.get());
        }
        Files.writeString(next, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    static void giveToGroup(Path path, String group) throws IOException {
        Files.getFileAttributeView(path, PosixFileAttributeView.class)
                .setGroup(
                        path.getFileSystem()
                                .getUserPrincipalLookupService()
                                .lookupPrincipalByGroupName(group));
    }
}
