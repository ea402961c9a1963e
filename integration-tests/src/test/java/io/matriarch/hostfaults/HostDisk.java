package io.matriarch.hostfaults;

import io.matriarch.conformance.server.Programs;
import io.matriarch.faults.FrozenDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

/** The only data disk of a host: an ext4 file system for PostgreSQL and for Raft or etcd. */
final class HostDisk {
    static final int MEGABYTES = 2000;

    /** Taken from the 5% that ext4 reserves for root, so that deleting a WAL file frees nothing. */
    private static final long OVERFILL_BYTES = 64L << 20;

    private final FrozenDisk fileSystem;
    private final Path directory;
    private final Path slowFsync;
    private final Path delayFile;

    /**
     * @param slowFsync the result of {@link #compileSlowFsync}
     * @param delayFile a file on another disk
     */
    HostDisk(FrozenDisk fileSystem, Path slowFsync, Path delayFile) throws Exception {
        this.fileSystem = fileSystem;
        this.directory = fileSystem.folder("data");
        this.slowFsync = slowFsync;
        this.delayFile = delayFile;
        delayFsync(Duration.ZERO);
    }

    static Path compileSlowFsync(Path directory) throws IOException {
        Path source = directory.resolve("slow-fsync.c");
        Path program = directory.resolve("slow-fsync");
        try (InputStream text = HostDisk.class.getResourceAsStream("slow-fsync.c")) {
            Files.copy(text, source);
        }
        Programs.run(List.of("cc", "-pthread", "-o", program.toString(), source.toString()));
        return program;
    }

    /** A directory that the servers may write. */
    Path directory() {
        return directory;
    }

    /** What precedes the command line of a process that {@link #delayFsync} must affect. */
    List<String> commandPrefix() {
        return List.of(slowFsync.toString(), delayFile.toString());
    }

    void delayFsync(Duration delay) throws IOException {
        delayFsync(delay, Path.of("/"));
    }

    /** Affects only the files whose real path begins with {@code prefix}. */
    void delayFsync(Duration delay, Path prefix) throws IOException {
        String setting = delay.toMillis() + " " + prefix + "\n";
        Path next = Files.writeString(Path.of(delayFile + ".new"), setting);
        Files.move(next, delayFile, StandardCopyOption.ATOMIC_MOVE);
    }

    void stall() throws IOException {
        fileSystem.freeze();
    }

    void resume() throws IOException {
        fileSystem.thaw();
    }

    void fill() {
        long bytes = directory.toFile().getUsableSpace() + OVERFILL_BYTES;
        Programs.run(List.of("fallocate", "--length", Long.toString(bytes), filler().toString()));
    }

    void free() throws IOException {
        Files.deleteIfExists(filler());
    }

    private Path filler() {
        return directory.resolve("filler");
    }
}
