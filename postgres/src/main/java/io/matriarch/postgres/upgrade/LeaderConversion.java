package io.matriarch.postgres.upgrade;

import io.matriarch.engine.model.UpgradeState;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.server.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the leader's new data directory with pg_upgrade, and the package for the standbys. */
final class LeaderConversion {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderConversion.class);

    private final UpgradeDirectory directory;
    private final DirectorySwitch directories;
    private final UpgradeTools tools;
    private final UpgradeState state;

    LeaderConversion(
            UpgradeDirectory directory,
            DirectorySwitch directories,
            UpgradeTools tools,
            UpgradeState state) {
        this.directory = directory;
        this.directories = directories;
        this.tools = tools;
        this.state = state;
    }

    private NewCluster newCluster() throws IOException {
        return new NewCluster(
                tools,
                Path.of(state.plan().binDir()),
                directories.newData(),
                ServerProfile.read(directory.profileFile()),
                state.plan().from(),
                state.plan().to());
    }

    /** Exists while the new cluster is as initdb has left it. */
    private Path unusedMarker() {
        return directory.path().resolve("new.unused");
    }

    void initdb() throws IOException {
        tools.endLeftovers();
        Files.deleteIfExists(unusedMarker());
        directories.deleteNew(state.plan().to());
        newCluster().initdb();
        Files.writeString(unusedMarker(), bootId());
    }

    /** initdb does not sync its files, so they are not trusted after a reboot. */
    private static String bootId() {
        return ProcFs.text(Path.of("/proc/sys/kernel/random/boot_id"))
                .orElseGet(() -> UUID.randomUUID().toString());
    }

    void run() throws IOException, SQLException {
        tools.endLeftovers();
        requireArchivedWal();
        if (Files.notExists(directory.manifestFile())) {
            throw new IOException(
                    "an earlier release has stopped the leader without recording its files");
        }
        directories.moveOldAside();
        directories.deactivateNew();
        if (!ServerFiles.read(unusedMarker()).equals(Optional.of(bootId()))) {
            initdb();
        }
        Files.delete(unusedMarker());

        Path oldBinDir = UpgradeTools.resolve(state.oldBinDir());
        Path oldData = directories.oldData();
        PackageWriter.Header header =
                new PackageWriter.Header(
                        state.plan().oldSystemId(),
                        state.checkpoint().orElseThrow(),
                        tools.controlData(oldBinDir, oldData).get(StandbyConversion.CHECKSUMS));
        NewCluster cluster = newCluster();
        long begun = System.nanoTime();
        cluster.upgrade(oldBinDir, oldData);
        LOG.info(
                "pg_upgrade has succeeded after {} ms",
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
        cluster.createPhysicalSlots();
        Map<String, String> control = tools.controlData(cluster.binDir(), cluster.data());
        FirstStart.record(directory, control);
        // No process may write to a file after it has been compared with the manifest.
        tools.endLeftovers();
        new PackageWriter(
                        oldData,
                        cluster.data(),
                        state.plan(),
                        FileManifest.read(oldData, directory.manifestFile()),
                        NewCluster.lastSegment(control),
                        cluster.profile().copiedSlots())
                .write(header, directory.packageFile());
    }

    /** Nothing would archive this WAL later. */
    private void requireArchivedWal() throws IOException {
        boolean waiting =
                FileTree.entries(directories.oldData().resolve("pg_wal/archive_status")).stream()
                        .anyMatch(file -> FileTree.name(file).endsWith(".ready"));
        if (waiting && ServerProfile.read(directory.profileFile()).archives()) {
            throw new IOException(
                    "the last WAL segments of the old version were not archived; fix archive_command");
        }
    }
}
