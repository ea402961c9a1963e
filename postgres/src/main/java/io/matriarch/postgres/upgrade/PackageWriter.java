package io.matriarch.postgres.upgrade;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.UpgradePlan;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.procedure.OperatorFiles;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Describes the data directory that pg_upgrade has made, so that a standby can build the same from
 * its own files. The package is a gzip stream of a header and entries; each entry has a kind and a
 * path relative to the new data directory.
 */
final class PackageWriter {
    static final String FORMAT = "matriarch upgrade package 1";

    static final int END = 0;
    static final int DIRECTORY = 1;

    /** A link in pg_tblspc. Each member keeps its own target. */
    static final int TABLESPACE = 2;

    /** Followed by the length and the bytes. */
    static final int FILE = 3;

    /** Followed by the path in the old data directory, and by the {@link #usedLength}. */
    static final int LINK = 4;

    /**
     * A {@link #TABLESPACE} that is followed by its old path. Before version 15, its OID changes.
     */
    static final int MOVED_TABLESPACE = 5;

    private static final Logger LOG = LoggerFactory.getLogger(PackageWriter.class);
    private static final int PAGE = 8192;
    private static final ByteBuffer ZERO_PAGE = ByteBuffer.allocate(PAGE).asReadOnlyBuffer();
    private static final Pattern RELATION = Pattern.compile("(\\d+)(_fsm|_vm)?(\\.\\d+)?");

    /**
     * What a standby's pg_control must say for the links to be valid.
     *
     * @param checksums the data page checksum version
     */
    record Header(String oldSystemId, Lsn checkpoint, String checksums) {}

    private final Path oldData;
    private final Path newData;
    private final UpgradePlan plan;
    private final FileManifest manifest;
    private final String lastSegment;
    private final List<String> slots;

    /**
     * By inode. Only needed for files that pg_upgrade has renamed, as it does before version 15.
     */
    private final Map<Object, Path> renamed = new HashMap<>();

    /**
     * @param lastSegment the name of the last WAL segment in use
     * @param slots the replication slots that the standbys get
     */
    PackageWriter(
            Path oldData,
            Path newData,
            UpgradePlan plan,
            FileManifest manifest,
            String lastSegment,
            List<String> slots) {
        this.oldData = oldData;
        this.newData = newData;
        this.plan = plan;
        this.manifest = manifest;
        this.lastSegment = lastSegment;
        this.slots = slots;
    }

    void write(Header header, Path file) throws IOException {
        try (DataOutputStream out =
                new DataOutputStream(
                        new BufferedOutputStream(new FastGzip(Files.newOutputStream(file))))) {
            out.writeUTF(FORMAT);
            out.writeUTF(header.oldSystemId());
            out.writeLong(header.checkpoint().bytes());
            out.writeUTF(header.checksums());
            for (Path entry : FileTree.entries(newData)) {
                if (OperatorFiles.belongsToServer(entry)) {
                    add(out, entry);
                }
            }
            out.writeByte(END);
        }
        FileTree.sync(file);
    }

    /** The primary is down while this runs. */
    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out, 1 << 16);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }

    private void add(DataOutputStream out, Path entry) throws IOException {
        Path path = newData.relativize(entry);
        if (isLeftOut(path)) {
            return;
        }
        if (Files.isDirectory(entry)) {
            boolean tablespace = Files.isSymbolicLink(entry);
            boolean moved = tablespace && !oldLink(entry).equals(path);
            out.writeByte(moved ? MOVED_TABLESPACE : tablespace ? TABLESPACE : DIRECTORY);
            out.writeUTF(path.toString());
            if (moved) {
                out.writeUTF(oldLink(entry).toString());
            }
            for (Path child : FileTree.entries(entry)) {
                if (!tablespace || FileTree.name(child).startsWith("PG_" + plan.to() + "_")) {
                    add(out, child);
                }
            }
            return;
        }
        Optional<Path> origin = origin(entry);
        if (origin.isPresent() && !manifest.isUnchanged(origin.get())) {
            LOG.info(
                    "sending file \"{}\" to the standbys, because it has changed since the shutdown",
                    path);
            origin = Optional.empty();
        }
        out.writeByte(origin.isPresent() ? LINK : FILE);
        out.writeUTF(path.toString());
        if (origin.isPresent()) {
            out.writeUTF(oldData.relativize(origin.get()).toString());
            out.writeLong(usedLength(entry));
        } else {
            out.writeLong(Files.size(entry));
            Files.copy(entry, out);
        }
    }

    private Path oldLink(Path tablespace) throws IOException {
        for (Path link : FileTree.entries(oldData.resolve("pg_tblspc"))) {
            if (Files.isSameFile(link, tablespace)) {
                return oldData.relativize(link);
            }
        }
        throw new IOException(
                "the old cluster has no tablespace in \"" + tablespace.toRealPath() + "\"");
    }

    private boolean isLeftOut(Path path) {
        String name = FileTree.name(path);
        String parent = path.getParent() == null ? "" : path.getParent().toString();
        return switch (parent) {
            case "" -> name.startsWith("postmaster.") || name.equals("pg_upgrade_output.d");
            case "pg_replslot" -> !slots.contains(name);
            case "pg_wal/archive_status" -> true;
            case "pg_wal" ->
                    name.compareTo(lastSegment) > 0 && !Files.isDirectory(newData.resolve(path));
            default -> isUnloggedData(newData.resolve(path));
        };
    }

    /** A standby has only the init fork of an unlogged relation. */
    private static boolean isUnloggedData(Path file) {
        Matcher relation = RELATION.matcher(FileTree.name(file));
        return relation.matches() && Files.exists(file.resolveSibling(relation.group(1) + "_init"));
    }

    /** The file of the old cluster that this file is a hard link to. */
    private Optional<Path> origin(Path file) throws IOException {
        if (!isLinked(file)) {
            return Optional.empty();
        }
        Optional<Path> namesake = namesake(newData.relativize(file), oldData, plan.from());
        if (namesake.isPresent() && Files.isSameFile(namesake.get(), file)) {
            return namesake;
        }
        if (renamed.isEmpty()) {
            findRenamed(oldData.resolve("base"));
            for (Path tablespace : FileTree.tablespaceDirectories(oldData, plan.from())) {
                findRenamed(tablespace);
            }
        }
        return Optional.ofNullable(renamed.get(inode(file)));
    }

    private void findRenamed(Path directory) throws IOException {
        for (Path entry : FileTree.entries(directory)) {
            if (Files.isDirectory(entry)) {
                findRenamed(entry);
            } else if (isLinked(entry)) {
                Optional<Path> namesake = namesake(oldData.relativize(entry), newData, plan.to());
                if (namesake.isEmpty() || !Files.isSameFile(namesake.get(), entry)) {
                    renamed.put(inode(entry), entry);
                }
            }
        }
    }

    /** The file with the same path in the data directory of another version, if it exists. */
    private static Optional<Path> namesake(Path path, Path data, int major) throws IOException {
        if (!path.startsWith("pg_tblspc")) {
            return Optional.of(data.resolve(path)).filter(Files::exists);
        }
        return FileTree.entries(data.resolve(path.subpath(0, 2))).stream()
                .filter(version -> FileTree.name(version).startsWith("PG_" + major + "_"))
                .map(version -> version.resolve(path.subpath(3, path.getNameCount())))
                .filter(Files::exists)
                .findFirst();
    }

    private static boolean isLinked(Path file) throws IOException {
        return (Integer) Files.getAttribute(file, "unix:nlink") > 1;
    }

    private static Object inode(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    /**
     * The length without the zero pages at the end. PostgreSQL does not log the extension of a
     * relation, so the number of those pages differs between a primary and its standbys.
     */
    static long usedLength(Path file) throws IOException {
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            byte[] page = new byte[PAGE];
            long length = in.length();
            while (length >= PAGE) {
                in.seek(length - PAGE);
                in.readFully(page);
                if (!ByteBuffer.wrap(page).equals(ZERO_PAGE)) {
                    break;
                }
                length -= PAGE;
            }
            return length;
        }
    }
}
