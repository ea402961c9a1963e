package io.matriarch.faults;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.lab.Account;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** A file system in a file, on which every write can be made to wait, as on a disk that hangs. */
public final class FrozenDisk implements AutoCloseable {
    private final Path image;
    private final Path root;
    private boolean frozen;

    private FrozenDisk(Path image, Path root) {
        this.image = image;
        this.root = root;
    }

    /** The test is skipped, with the reason, if nothing can be mounted. */
    public static FrozenDisk mount(int megabytes) throws IOException {
        assumeTrue(
                "root".equals(System.getProperty("user.name")),
                "only root can mount a file system");
        Path image = Files.createTempFile("matriarch-disk-", ".img");
        Path root = Files.createTempDirectory("matriarch-frozen-");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength((long) megabytes << 20);
        }
        boolean mounted =
                run("mkfs.ext4", "-q", "-F", image.toString())
                        && run("mount", "-o", "loop", image.toString(), root.toString());
        if (!mounted) {
            Files.delete(root);
            Files.delete(image);
        }
        assumeTrue(mounted, "this machine does not allow to mount a file as an ext4 file system");
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        return new FrozenDisk(image, root);
    }

    /** A new folder on it that the servers may write. */
    public Path folder(String name) throws Exception {
        Path folder = Files.createDirectory(root.resolve(name));
        Account.choose().own(folder);
        return folder;
    }

    /** Who writes from now on waits, and cannot even be killed. */
    public void freeze() throws IOException {
        frozen = run("fsfreeze", "--freeze", root.toString());
        if (!frozen) {
            throw new IOException(root + " could not be frozen");
        }
    }

    public void thaw() throws IOException {
        if (frozen && !run("fsfreeze", "--unfreeze", root.toString())) {
            throw new IOException(root + " could not be thawed");
        }
        frozen = false;
    }

    private static boolean run(String... command) throws IOException {
        return new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue() == 0;
    }

    @Override
    public void close() throws IOException {
        thaw();
        if (!run("umount", root.toString())) {
            throw new IOException(root + " could not be unmounted");
        }
        Files.delete(root);
        Files.delete(image);
    }
}
