package io.matriarch.dcs.zookeeper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.stream.Stream;

/** A private temporary directory for key stores. A cleanup job may remove it at any time. */
record KeyDirectory(Path path, UserPrincipal owner) {
    static KeyDirectory create() throws IOException {
        Path path = Files.createTempDirectory("zookeeper-tls");
        return new KeyDirectory(path, Files.getOwner(path));
    }

    /** False if the directory was removed, even if another user has since taken its name. */
    boolean exists() throws IOException {
        try {
            PosixFileAttributes found =
                    Files.readAttributes(
                            path, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return found.isDirectory() && found.owner().equals(owner);
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    void delete() throws IOException {
        if (!exists()) {
            return;
        }
        List<Path> files;
        try (Stream<Path> listed = Files.list(path)) {
            files = listed.toList();
        }
        for (Path file : files) {
            Files.deleteIfExists(file);
        }
        Files.deleteIfExists(path);
    }
}
