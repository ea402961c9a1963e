package io.matriarch.postgres.restore;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Sizes;
import io.matriarch.engine.restore.DataSet;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.postgres.archive.ArchiveProbe;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.ProgramRunner;
import io.matriarch.postgres.wal.FileChanges;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses a base backup, and restores it beside the data directory. */
record BackupFetch(
        RestoreDirectory directory,
        ProgramRunner programs,
        BackupTool tool,
        RestoreCluster cluster) {
    private static final Logger log = LoggerFactory.getLogger(BackupFetch.class);

    /** Replay of CREATE TABLESPACE empties the tablespace's location in these releases. */
    private static final Pattern EMPTIES_TABLESPACES =
            Pattern.compile("\\) (12\\.[0-8]|13\\.[0-4])\\b");

    RestoredFiles files() {
        return new RestoredFiles(directory);
    }

    /** Reads the WAL archive for a server in this data directory. */
    ArchiveProbe archive(Path data) throws IOException {
        return new ArchiveProbe(programs, tool.restoreCommand(data), tool.lastNotFoundCode());
    }

    private Path copy() {
        return directory.aside(DataSet.RESTORED);
    }

    private String version() throws IOException {
        return programs.query(List.of(programs.installation().get().tool("postgres"), "--version"));
    }

    private int major() throws IOException {
        return DataDirectory.majorIn(version())
                .orElseThrow(
                        () -> new IOException("could not determine the version of PostgreSQL"));
    }

    /**
     * Chooses the backup, and checks what can be checked without restoring it.
     *
     * @param notes gets what the operator should know about the choice
     */
    RestoreSource plan(RestoreTarget target, Consumer<String> notes) throws IOException {
        SideServer.requireShortPath(directory);
        tool.restoreCommand(copy());
        if (!files().hasBegun() && Files.exists(copy())) {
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
                new BackupChoice(target, tool, major(), cluster.read(), directory.data())
                        .choose(notes);
        Map<String, Path> homes = homes(source);
        disks(homes.values()).check();
        homes.remove(RestoredFiles.WAL);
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
            if (link.endsWith(RestoredFiles.WAL)
                    || source.backup().isEmpty()
                    || homes.containsKey(FileTree.name(link))) {
                homes.put(FileTree.name(link), DataSwitch.target(link));
            }
        }
        if (directory.live().unfinished().vacant()) {
            directory
                    .live()
                    .unfinished()
                    .external()
                    .intendedWal()
                    .filter(this::isUsableForWal)
                    .ifPresent(home -> homes.put(RestoredFiles.WAL, home));
        }
        for (Path home : homes.values()) {
            files().requireOutside(home);
        }
        return homes;
    }

    /** A rebuild with the WAL on the wrong disk is better than none. */
    private boolean isUsableForWal(Path home) {
        try {
            files().requireOutside(home);
            DataSwitch.requireSameMount(home);
            return true;
        } catch (IOException e) {
            log.warn("the restored WAL stays in the data directory: {}", ErrorText.of(e));
            return false;
        }
    }

    private DiskWatch disks(Collection<Path> homes) throws IOException {
        return new DiskWatch(Stream.concat(Stream.of(directory.data()), homes.stream()).toList());
    }

    DiskWatch disks() throws IOException {
        return disks(files().recordedHomes());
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
    void fetchOrReuse(RestoreTarget target) throws IOException {
        RestoreSource source = plan(target, log::info);
        Optional<RestoredCopy> before = RestoredCopy.read(directory);
        if (before.isEmpty()
                || !continues(before.get(), withTimelineOfCopy(source, target), target)) {
            files().delete();
            try {
                fetch(source, target);
            } catch (IOException e) {
                files().delete();
                throw e;
            }
        }
        source = withTimelineOfCopy(source, target);
        SideTimelines.install(programs.installation().get(), copy(), source);
        new RestoredCopy(source.backup().map(Backup::label), source.timeline(), target)
                .save(directory);
    }

    /**
     * Some tools do not list the system identifier. The cluster's timeline says nothing about
     * another cluster.
     */
    private RestoreSource withTimelineOfCopy(RestoreSource source, RestoreTarget target)
            throws IOException {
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
                && before.precedes(target, flushed)
                && (target.kind() != RestoreTarget.Kind.LSN
                        || before.target().equals(target)
                        || flushed.isZero()
                        || !FileChanges.anyAfter(
                                copy(),
                                before.timeline(),
                                flushed,
                                target.lsn().orElseThrow(),
                                before.position()));
    }

    private void fetch(RestoreSource source, RestoreTarget target) throws IOException {
        Map<String, Path> homes = homes(source);
        files().recordHomes(homes);
        Map<String, Path> tablespaces = new TreeMap<>();
        for (String name : homes.keySet()) {
            tablespaces.put(
                    name,
                    RestoreDirectory.create(
                            RestoreDirectory.aside(homes.get(name), DataSet.RESTORED)));
        }
        tablespaces.remove(RestoredFiles.WAL);
        DiskWatch disks = disks();
        ProgressReport report = new ProgressReport(directory);
        tool.restore(
                new BackupTool.Job(
                        source.backup(),
                        target,
                        RestoreDirectory.create(copy()),
                        tablespaces,
                        RestoreDirectory.create(files().scratch())),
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
                directory.live().unfinished().vacant()
                        ? PosixFilePermissions.fromString("rwx------")
                        : Files.getPosixFilePermissions(directory.data()));
        files().isolate(homes);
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
                    prefix + BackupChoice.otherVersion(new DataDirectory(copy()).major(), major()));
        }
        if (target.backup().isEmpty()
                && BackupChoice.isForeign(Optional.of(programs.systemId(copy())), cluster.read())) {
            throw new IOException(prefix + BackupChoice.otherCluster("NAME"));
        }
        Instant checkpoint = programs.checkpointTime(copy());
        if (target.time().filter(time -> time.toInstant().isBefore(checkpoint)).isPresent()) {
            throw new IOException(
                    prefix
                            + "it was taken after the target, at "
                            + target.show(checkpoint)
                            + "; choose an earlier one with --backup");
        }
    }
}
