package io.matriarch.postgres.upgrade;

import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.procedure.FileTree;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/**
 * Builds a standby's new data directory from the leader's package and the standby's own files. It
 * does not change the old data directory. See {@link PackageWriter} for the format.
 */
final class PackageReader {
    private static final Pattern MAP_FORK = Pattern.compile("\\d+_(fsm|vm)(\\.\\d+)?");
    private static final Pattern LATER_SEGMENT = Pattern.compile("\\d+\\.\\d+");

    private final Path oldData;
    private final Path newData;
    private final Set<PosixFilePermission> directoryMode;
    private final Set<PosixFilePermission> fileMode;
    private final byte[] buffer = new byte[1 << 16];

    PackageReader(Path oldData, Path newData) throws IOException {
        this.oldData = oldData;
        this.newData = newData;
        boolean group =
                Files.getPosixFilePermissions(oldData).contains(PosixFilePermission.GROUP_READ);
        this.directoryMode = PosixFilePermissions.fromString(group ? "rwxr-x---" : "rwx------");
        this.fileMode = PosixFilePermissions.fromString(group ? "rw-r-----" : "rw-------");
    }

    /**
     * @param own what the standby's pg_control says
     * @return why the standby's files cannot be used; the new directory is then incomplete
     * @throws IOException also if the package is damaged
     */
    Optional<String> unpack(InputStream compressed, PackageWriter.Header own) throws IOException {
        try (DataInputStream in =
                new DataInputStream(
                        new BufferedInputStream(new GZIPInputStream(compressed, 1 << 16)))) {
            if (!in.readUTF().equals(PackageWriter.FORMAT)) {
                throw new IOException(
                        "the package has an unknown format; run the same Matriarch release on all members");
            }
            PackageWriter.Header leader =
                    new PackageWriter.Header(in.readUTF(), new Lsn(in.readLong()), in.readUTF());
            if (!leader.checksums().equals(own.checksums())) {
                return Optional.of("its data checksum setting differs from the leader's");
            }
            if (!leader.equals(own)) {
                return Optional.of("it has not stopped at the leader's shutdown checkpoint");
            }
            createDirectory(newData);
            for (int kind = in.readByte(); kind != PackageWriter.END; kind = in.readByte()) {
                Optional<String> mismatch = entry(kind, in);
                if (mismatch.isPresent()) {
                    return mismatch;
                }
            }
            // Reading to the end makes the stream verify its checksum.
            if (in.read() >= 0) {
                throw new IOException("the package has data after its end");
            }
            return Optional.empty();
        }
    }

    private Optional<String> entry(int kind, DataInputStream in) throws IOException {
        Path path = relative(in.readUTF());
        Path target = newData.resolve(path);
        switch (kind) {
            case PackageWriter.DIRECTORY -> createDirectory(target);
            case PackageWriter.FILE -> copy(in, in.readLong(), target);
            case PackageWriter.TABLESPACE, PackageWriter.MOVED_TABLESPACE -> {
                Path link = kind == PackageWriter.TABLESPACE ? path : relative(in.readUTF());
                if (!Files.isSymbolicLink(oldData.resolve(link))) {
                    return Optional.of("it has no link \"" + link + "\"");
                }
                Files.createSymbolicLink(target, Files.readSymbolicLink(oldData.resolve(link)));
            }
            case PackageWriter.LINK -> {
                return link(relative(in.readUTF()), in.readLong(), target);
            }
            default -> throw new IOException("the package has an entry of unknown kind " + kind);
        }
        return Optional.empty();
    }

    private static Path relative(String text) throws IOException {
        Path path = Path.of(text).normalize();
        if (path.isAbsolute() || path.startsWith("..")) {
            throw new IOException("the package has a path outside the data directory: " + text);
        }
        return path;
    }

    private Optional<String> link(Path path, long usedLength, Path target) throws IOException {
        Path file = oldData.resolve(path);
        // Each server maintains these maps itself, and a missing one only costs time.
        boolean map = MAP_FORK.matcher(FileTree.name(file)).matches();
        if (Files.notExists(file)) {
            boolean unused =
                    usedLength == 0 && LATER_SEGMENT.matcher(FileTree.name(file)).matches();
            return map || unused
                    ? Optional.empty()
                    : Optional.of("it has no file \"" + path + "\"");
        }
        if (!map && PackageWriter.usedLength(file) != usedLength) {
            return Optional.of("its file \"" + path + "\" has another length than the leader's");
        }
        Files.createLink(target, file);
        return Optional.empty();
    }

    private void createDirectory(Path directory) throws IOException {
        Files.setPosixFilePermissions(Files.createDirectory(directory), directoryMode);
    }

    private void copy(DataInputStream in, long length, Path target) throws IOException {
        // CREATE_NEW never writes through a link into a file of the old cluster.
        try (OutputStream out = Files.newOutputStream(target, StandardOpenOption.CREATE_NEW)) {
            Files.setPosixFilePermissions(target, fileMode);
            for (long left = length; left > 0; left -= buffer.length) {
                int count = (int) Math.min(left, buffer.length);
                in.readFully(buffer, 0, count);
                out.write(buffer, 0, count);
            }
        }
    }
}
