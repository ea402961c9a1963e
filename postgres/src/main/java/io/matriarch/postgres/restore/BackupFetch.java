package io.matriarch.postgres.restore;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Sizes;
import io.matriarch.engine.restore.DataSet;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.procedure.OperatorFiles;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.ServerFiles;
import io.matriarch.postgres.server.WalDirectory;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Restores a base backup beside the data directory, with no link to any live file. */
record BackupFetch(
        RestoreDirectory directory,
        RestorePrograms programs,
        BackupTool tool,
        RestoreCluster cluster) {
    private static final String HOMES = "homes.json";
    private static final String SCRATCH = "tablespaces";
    private static final String WAL = "pg_wal";

    /** They describe the member that the backup was taken from. */
    private static final Pattern NOT_RESTORED =
            Pattern.compile(
                    "postmaster\\.(pid|opts)|\\w+\\.signal|promote|tablespace_map|matriarch\\..*");

    /** Replay of CREATE TABLESPACE empties the tablespace's location in these releases. */
    private static final Pattern EMPTIES_TABLESPACES =
            Pattern.compile("\\) (12\\.[0-8]|13\\.[0-4])\\b");

    private Path copy() {
        return directory.aside(DataSet.RESTORED);
    }

    private String version() throws IOException {
        return programs.query(List.of(programs.instance().tool("postgres"), "--version"));
    }

    private int major() throws IOException {
        return DataDirectory.majorIn(version())
                .orElseThrow(
                        () -> new IOException("could not determine the version of PostgreSQL"));
    }

    /** Chooses the backup, and checks what can be checked without restoring it. */
    RestoreSource plan(RestoreTarget target) throws IOException {
        SideServer.requireShortPath(directory);
        tool.restoreCommand(copy());
        if (!hasBegun(directory) && Files.exists(copy())) {
            throw new IOException(
                    "\""
                            + copy()
                            + "\" is left from an earlier restore; move it away or delete it");
        }
        if (!FileTree.entries(directory.data().resolve("pg_tblspc")).isEmpty()
                && EMPTIES_TABLESPACES.matcher(version()).find()) {
            throw new IOException(
                    "a restore beside live tablespaces needs PostgreSQL 12.9, 13.5 or later");
        }
        RestoreSource source =
                RestoreSource.choose(target, tool, major(), cluster.read(), directory.data());
        Map<String, Path> homes = homes(source);
        disks(homes.values()).check();
        homes.remove(WAL);
        disks(homes.values())
                .require(source.backup().map(Backup::bytes).orElse(0L) - FileTree.size(copy()));
        return source;
    }

    /**
     * Where each tablespace and a separate WAL directory belong on this member, by the name of the
     * link.
     */
    private Map<String, Path> homes(RestoreSource source) throws IOException {
        Map<String, Path> homes = new TreeMap<>();
        source.backup()
                .ifPresent(
                        backup ->
                                backup.tablespaces()
                                        .forEach((oid, space) -> homes.put(oid, space.location())));
        for (Path link : DataSwitch.links(directory.data())) {
            if (link.endsWith(WAL)
                    || source.backup().isEmpty()
                    || homes.containsKey(FileTree.name(link))) {
                homes.put(FileTree.name(link), DataSwitch.target(link));
            }
        }
        for (Path home : homes.values()) {
            requireOutside(home);
        }
        return homes;
    }

    private void requireOutside(Path home) throws IOException {
        if (!home.isAbsolute() || new DataDirectory(home).realPath().startsWith(directory.data())) {
            throw new IOException(
                    "cannot restore \"" + home + "\", because it is inside the data directory");
        }
    }

    private DiskWatch disks(Collection<Path> homes) throws IOException {
        return new DiskWatch(Stream.concat(Stream.of(directory.data()), homes.stream()).toList());
    }

    DiskWatch disks() throws IOException {
        return disks(recordedHomes(directory));
    }

    private static List<Path> recordedHomes(RestoreDirectory directory) throws IOException {
        return directory.read(HOMES).texts("homes").stream().map(Path::of).toList();
    }

    private void record(Map<String, Path> homes) throws IOException {
        directory.write(
                HOMES, Map.of("homes", homes.values().stream().map(Path::toString).toList()));
    }

    /**
     * Whether the backup that is there is known to end before this LSN, or nothing is known of it.
     */
    boolean canReach(RestoreTarget target) throws IOException {
        Optional<String> label = RestoredCopy.require(directory).backup();
        return label.isEmpty()
                || !tool.describe(label.get()).end().after(target.lsn().orElseThrow());
    }

    /** Keeps the copy that is there if replay can go on from it. Its server must not run. */
    void ensure(RestoreTarget target) throws IOException {
        RestoreSource source = plan(target);
        Optional<RestoredCopy> before = RestoredCopy.read(directory);
        if (before.isEmpty() || !continues(before.get(), confirmed(source, target), target)) {
            delete(directory);
            try {
                fetch(source, target);
            } catch (IOException e) {
                delete(directory);
                throw e;
            }
        }
        source = confirmed(source, target);
        SideTimelines.install(programs.instance(), copy(), source);
        new RestoredCopy(
                        source.backup().map(Backup::label),
                        source.timeline(),
                        target,
                        Optional.empty())
                .save(directory);
    }

    /**
     * Some tools do not list the system identifier. The cluster's timeline says nothing about
     * another cluster.
     */
    private RestoreSource confirmed(RestoreSource source, RestoreTarget target) throws IOException {
        ClusterView view = cluster.read();
        return view.systemId().filter(id -> !ControlFile.beginsWith(copy(), id)).isPresent()
                ? RestoreSource.along(
                        target, tool, source.backup(), Optional.empty(), directory.data())
                : source;
    }

    private boolean continues(RestoredCopy before, RestoreSource source, RestoreTarget target)
            throws IOException {
        if (!before.backup().equals(source.backup().map(Backup::label))
                || !before.target().backup().equals(target.backup())
                || !new DataDirectory(copy()).standbyConfigured()) {
            return false;
        }
        Lsn flushed =
                Lsn.parse(programs.controlData(copy()).get("Minimum recovery ending location"));
        // A copy that has been started may have local WAL past a later switchpoint.
        return (before.timeline() == source.timeline()
                        || Files.exists(copy().resolve("backup_label")))
                && before.precedes(target, flushed);
    }

    static boolean hasBegun(RestoreDirectory directory) {
        return Files.exists(directory.file(HOMES));
    }

    static void delete(RestoreDirectory directory) throws IOException {
        // The links of a partial copy are as the tool has left them, and can lead anywhere.
        boolean complete = RestoredCopy.read(directory).isPresent();
        RestoredCopy.forget(directory);
        DataSwitch directories = new DataSwitch(directory);
        if (complete) {
            directories.deleteReplayedTablespaces();
        }
        directories.deleteAside(DataSet.RESTORED, recordedHomes(directory));
        DataDirectory.deleteTree(directory.file(SCRATCH));
    }

    private Path scratch() {
        return directory.file(SCRATCH);
    }

    private void fetch(RestoreSource source, RestoreTarget target) throws IOException {
        Map<String, Path> homes = homes(source);
        record(homes);
        Map<String, Path> tablespaces = new TreeMap<>();
        for (String name : homes.keySet()) {
            tablespaces.put(
                    name,
                    RestoreDirectory.create(
                            RestoreDirectory.aside(homes.get(name), DataSet.RESTORED)));
        }
        tablespaces.remove(WAL);
        DiskWatch disks = disks();
        ProgressReport report = new ProgressReport(directory);
        tool.restore(
                new BackupTool.Job(
                        source.backup(),
                        target,
                        RestoreDirectory.create(copy()),
                        tablespaces,
                        RestoreDirectory.create(scratch())),
                () -> {
                    disks.check();
                    report.update(
                            () ->
                                    Sizes.text(size(tablespaces.values()))
                                            + source.backup()
                                                    .map(it -> " of " + Sizes.text(it.bytes()))
                                                    .orElse(""));
                });
        verify(target);
        Files.setPosixFilePermissions(
                copy(),
                programs.instance().vacant()
                        ? PosixFilePermissions.fromString("rwx------")
                        : Files.getPosixFilePermissions(directory.data()));
        linkTablespaces(homes);
        linkWal(Optional.ofNullable(homes.get(WAL)));
        clean();
        programs.sync(copy());
    }

    private long size(Collection<Path> tablespaces) throws IOException {
        long bytes = FileTree.size(copy().resolve("base"));
        for (Path path : tablespaces) {
            bytes += FileTree.size(path);
        }
        return bytes;
    }

    /** The operator's command may have restored anything. */
    private void verify(RestoreTarget target) throws IOException {
        if (Files.notExists(copy().resolve("global/pg_control"))) {
            throw new IOException("the restore command has put no data directory into " + copy());
        }
        String prefix = "cannot use the restored backup: ";
        if (new DataDirectory(copy()).major() != major()) {
            throw new IOException(
                    prefix
                            + RestoreSource.otherVersion(
                                    new DataDirectory(copy()).major(), major()));
        }
        Map<String, String> control = programs.controlData(copy());
        if (target.backup().isEmpty()
                && RestoreSource.isForeign(
                        Optional.of(control.get("Database system identifier")), cluster.read())) {
            throw new IOException(prefix + RestoreSource.otherCluster("NAME"));
        }
        Instant checkpoint =
                LocalDateTime.parse(
                                control.get("Time of latest checkpoint"),
                                DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss uuuu", Locale.US))
                        .toInstant(ZoneOffset.UTC);
        if (target.time().filter(time -> time.toInstant().isBefore(checkpoint)).isPresent()) {
            throw new IOException(
                    prefix
                            + "it was taken after the target, at "
                            + target.show(checkpoint)
                            + "; choose an earlier one with --backup");
        }
    }

    /**
     * Whatever the links or the tablespace map say, only the directories that the tool was given
     * count.
     */
    private void linkTablespaces(Map<String, Path> homes) throws IOException {
        Map<String, Path> original = new TreeMap<>();
        for (Path link : DataSwitch.links(copy())) {
            original.put(FileTree.name(link), DataSwitch.target(link));
        }
        original.remove(WAL);
        ServerFiles.read(copy().resolve("tablespace_map"))
                .orElse("")
                .lines()
                .map(line -> line.split(" ", 2))
                .forEach(fields -> original.put(fields[0], Path.of(fields[1])));
        for (String oid : original.keySet()) {
            if (!homes.containsKey(oid) && Files.isDirectory(scratch().resolve(oid))) {
                requireOutside(original.get(oid));
                homes.put(
                        oid,
                        original.get(oid).startsWith(scratch())
                                ? directory
                                        .data()
                                        .resolveSibling(
                                                FileTree.name(directory.data())
                                                        + ".tablespace-"
                                                        + oid)
                                : original.get(oid));
                record(homes);
                moveEntries(
                        scratch().resolve(oid),
                        RestoreDirectory.aside(homes.get(oid), DataSet.RESTORED));
            }
            if (!homes.containsKey(oid)
                    || FileTree.entries(RestoreDirectory.aside(homes.get(oid), DataSet.RESTORED))
                            .isEmpty()) {
                throw new IOException(
                        "the backup has tablespace %1$s, but the restore command has not put it into $RESTORE_TABLESPACE_DIR/%1$s"
                                .formatted(oid));
            }
            Path link = copy().resolve("pg_tblspc").resolve(oid);
            Files.deleteIfExists(link);
            Files.createSymbolicLink(
                    link, RestoreDirectory.aside(homes.get(oid), DataSet.RESTORED));
        }
    }

    private void linkWal(Optional<Path> home) throws IOException {
        Path wal = copy().resolve(WAL);
        if (Files.isSymbolicLink(wal)) {
            Files.delete(wal);
        }
        // No file from the backup is to be archived again.
        DataDirectory.deleteTree(wal.resolve("archive_status"));
        Files.createDirectories(wal.resolve("archive_status"));
        for (Path entry : FileTree.entries(wal)) {
            if (WalDirectory.isSegment(FileTree.name(entry))) {
                Files.createFile(WalDirectory.status(entry, "done"));
            } else if (FileTree.name(entry).startsWith("matriarch")) {
                DataDirectory.deleteTree(entry);
            }
        }
        if (home.isPresent()) {
            Path aside = RestoreDirectory.aside(home.get(), DataSet.RESTORED);
            moveEntries(wal, aside);
            Files.createSymbolicLink(wal, aside);
        }
    }

    private static void moveEntries(Path from, Path to) throws IOException {
        RestoreDirectory.create(to);
        for (Path entry : FileTree.entries(from)) {
            try {
                FileTree.rename(entry, to.resolve(entry.getFileName()));
            } catch (AtomicMoveNotSupportedException e) {
                FileTree.copy(entry, to.resolve(entry.getFileName()));
            }
        }
        DataDirectory.deleteTree(from);
    }

    private void clean() throws IOException {
        for (Path entry : FileTree.entries(copy())) {
            if (NOT_RESTORED.matcher(FileTree.name(entry)).matches()) {
                DataDirectory.deleteTree(entry);
            } else if (Files.isSymbolicLink(entry)
                    && OperatorFiles.belongsToServer(entry)
                    && !entry.endsWith(WAL)) {
                throw new IOException(
                        "cannot use the restored backup: \""
                                + entry
                                + "\" is a symbolic link, which may lead to live data");
            }
        }
        for (Path slot : FileTree.entries(copy().resolve("pg_replslot"))) {
            DataDirectory.deleteTree(slot);
        }
        Files.createFile(copy().resolve("standby.signal"));
    }
}
