package io.matriarch.daemon.logging;

import io.matriarch.engine.codec.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log file that becomes {@code FILE.1} when it is full, and that one {@code FILE.2}, up to a
 * number. It is opened with the first line, and again after each failure: the disk may be back.
 */
final class RolledFile implements Outlet.Sink {
    private static final Logger LOG = LoggerFactory.getLogger(RolledFile.class);
    private static final String LETTERS = "rwxrwxrwx";

    private final Path file;
    private final long limit;
    private final int kept;
    private final Optional<Set<PosixFilePermission>> rights;
    private Optional<FileChannel> channel = Optional.empty();

    /**
     * @param limit bytes
     * @param kept full files
     * @param mode access rights, as octal numbers say them; empty = as the umask does
     */
    RolledFile(Path file, long limit, int kept, OptionalInt mode) {
        this.file = file;
        this.limit = Math.max(1, limit);
        this.kept = Math.max(1, kept);
        this.rights = mode.isPresent() ? Optional.of(rights(mode.getAsInt())) : Optional.empty();
    }

    @Override
    public void write(byte[] line) throws IOException {
        try {
            FileChannel open = open();
            if (open.size() > 0 && open.size() + line.length > limit) {
                close();
                roll();
                open = open();
            }
            append(open, line);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Of a line that did not fit on the disk no half stays. */
    private static void append(FileChannel open, byte[] line) throws IOException {
        long before = open.size();
        ByteBuffer rest = ByteBuffer.wrap(line);
        try {
            while (rest.hasRemaining()) {
                open.write(rest);
            }
        } catch (IOException e) {
            if (rest.position() > 0) {
                open.truncate(before);
            }
            throw e;
        }
    }

    private FileChannel open() throws IOException {
        if (channel.isEmpty()) {
            Files.createDirectories(file.toAbsolutePath().getParent());
            channel =
                    Optional.of(
                            FileChannel.open(
                                    file,
                                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
                                    rights.map(PosixFilePermissions::asFileAttribute).stream()
                                            .toArray(FileAttribute<?>[]::new)));
            rights.ifPresent(this::protect);
        }
        return channel.get();
    }

    /** The umask took something from a new file, and an old one may have had other rights. */
    private void protect(Set<PosixFilePermission> wanted) {
        try {
            Files.setPosixFilePermissions(file, wanted);
        } catch (IOException e) {
            // Not for this the log is given up: it may be a file of another user.
            LOG.warn("could not apply log.mode to file \"{}\": {}", file, FileErrors.reason(e));
        }
    }

    private static Set<PosixFilePermission> rights(int mode) {
        StringBuilder letters = new StringBuilder(LETTERS);
        for (int i = 0; i < LETTERS.length(); i++) {
            if ((mode >> (LETTERS.length() - 1 - i) & 1) == 0) {
                letters.setCharAt(i, '-');
            }
        }
        return PosixFilePermissions.fromString(letters.toString());
    }

    private void roll() throws IOException {
        for (int i = kept; i > 0; i--) {
            Path from = i == 1 ? file : numbered(i - 1);
            if (Files.exists(from)) {
                Files.move(from, numbered(i), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private Path numbered(int i) {
        return file.resolveSibling(file.getFileName() + "." + i);
    }

    @Override
    public void close() throws IOException {
        if (channel.isPresent()) {
            FileChannel open = channel.get();
            channel = Optional.empty();
            open.close();
        }
    }
}
