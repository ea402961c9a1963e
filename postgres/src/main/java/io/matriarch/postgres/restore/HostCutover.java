package io.matriarch.postgres.restore;

import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.restore.DataSet;
import io.matriarch.postgres.bootstrap.RestoredRoles;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.procedure.OperatorFiles;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.DynamicCache;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.server.TimelinePlaceholders;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The restoring member's steps that put the other data set into service. */
record HostCutover(PointInTimeRecovery recovery, SideServer incoming, RestoreCluster cluster) {
    private static final String SYSTEM_ID = "Database system identifier";

    private RestoreDirectory directory() {
        return incoming.directory();
    }

    private Instance instance() {
        return incoming.programs().instance();
    }

    /**
     * Does all that can be done while the primary serves. Returns the highest timeline in the
     * archive.
     */
    int prepare(int knownTimeline) throws IOException, SQLException {
        DataSwitch directories = new DataSwitch(directory());
        if (!directories.settle().equals(Optional.of(incoming.set()))) {
            if (Files.notExists(incoming.data().resolve("global/pg_control"))) {
                throw new IOException("this member has no " + incoming.set().text() + " data");
            }
            if (instance().vacant() && !directories.hasMoved()) {
                emptyWalDirectory();
            }
            directories.rehearse(incoming.set());
            if (isOtherCluster() && settingsOfIncoming().isEmpty()) {
                throw new IOException(
                        "the backup has no dynamic configuration; put one into "
                                + incoming.data().resolve("patroni.dynamic.json"));
            }
            startIncoming();
            incoming.programs().sync(incoming.data());
        }
        if (incoming.set() == DataSet.PREVIOUS) {
            return knownTimeline; // A rollback must not depend on the backup repository.
        }
        RestoredCopy copy = RestoredCopy.require(directory());
        BackupTool tool = recovery.backups().tool();
        Optional<String> label =
                tool.labels()
                        .flatMap(
                                all ->
                                        copy.backup()
                                                .filter(all::contains)
                                                .or(() -> all.stream().findFirst()));
        return RestoreSource.newestInArchive(
                tool,
                label.isEmpty() ? Optional.empty() : Optional.of(tool.describe(label.get())),
                Math.max(knownTimeline, copy.timeline()));
    }

    private void emptyWalDirectory() throws IOException {
        Path link = incoming.data().resolve(RestoredFiles.WAL);
        if (Files.isSymbolicLink(link)) {
            instance()
                    .unfinished()
                    .external()
                    .emptyWal(
                            RestoreDirectory.homeOf(DataSwitch.target(link), incoming.set())
                                    .orElseThrow());
        }
    }

    /**
     * Starts the incoming data as a standby that has all WAL that it is to keep, and gets no more.
     */
    private void startIncoming() throws IOException, SQLException {
        if (!new DataDirectory(incoming.data()).standbyConfigured()
                || Files.exists(incoming.data().resolve("promote"))) {
            incoming.kill(); // An earlier daemon has begun the promotion.
        }
        TimelinePlaceholders.removeUnused(incoming.data());
        if (incoming.set() == DataSet.RESTORED
                && SideTimelines.newest(incoming.data())
                        <= RestoredCopy.require(directory()).timeline()) {
            recovery.resume();
            return;
        }
        if (!incoming.isRunning()) {
            incoming.start(Map.of());
        }
        while (!incoming.isOpen()) {
            if (!incoming.isRunning()) {
                throw incoming.failure();
            }
            incoming.pause(Cancellation.TICK);
        }
    }

    private boolean isOtherCluster() throws IOException {
        return !cluster.read().systemId().equals(Optional.of(systemId(incoming.data())));
    }

    private String systemId(Path data) throws IOException {
        return incoming.programs().controlData(data).get(SYSTEM_ID);
    }

    private Map<String, Object> settingsOfIncoming() {
        return MaintenanceRunCodec.without(DynamicCache.read(incoming.data()));
    }

    /** The member's own server must be stopped. Returns the new timeline. */
    int switchOver(int highestTimeline) throws IOException, SQLException {
        DataSwitch directories = new DataSwitch(directory());
        instance().termFile().suspend();
        SideServer outgoing =
                new SideServer(directory(), incoming.programs(), directories.deactivate());
        promote(highestTimeline);
        incoming.restoreConfiguration();
        outgoing.restoreConfiguration();
        if (isOtherCluster()) {
            cluster.replaceSettings(settingsOfIncoming());
        } else if (outgoing.set() != incoming.set()
                && ControlFile.beginsWith(outgoing.data(), systemId(incoming.data()))) {
            OperatorFiles.replace(outgoing.data(), incoming.data(), extensionData(outgoing.data()));
            new DataDirectory(incoming.data()).removeRecoverySignals();
        }
        FileTree.sync(incoming.data());
        directories.activate(incoming.set());
        new ConfigFiles(instance()).restoreBackups();
        instance().unfinished().external().claim();
        instance().termFile().restore();
        return SideTimelines.newest(directory().data());
    }

    /**
     * A directory with more than configuration, certificates and logs may belong to an extension,
     * and so to its data.
     */
    private Set<String> extensionData(Path outgoing) throws IOException {
        Set<String> names = new HashSet<>();
        for (Path data : List.of(outgoing, incoming.data())) {
            for (Path entry : FileTree.entries(data)) {
                if (!OperatorFiles.belongsToServer(entry)
                        && !Files.isSymbolicLink(entry)
                        && !FileTree.entries(entry).stream()
                                .allMatch(
                                        file ->
                                                FileTree.name(file)
                                                        .matches(
                                                                ".*\\.(conf|crt|key|pem|crl|log|csv|json)(\\W.*)?"))) {
                    names.add(FileTree.name(entry));
                }
            }
        }
        return names;
    }

    /** Ends recovery where no client can connect, so that the real start needs none. */
    private void promote(int highestTimeline) throws IOException, SQLException {
        startIncoming();
        SideTimelines.skipThrough(instance(), incoming.data(), highestTimeline);
        try (Connection connection = incoming.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("SELECT pg_catalog.pg_promote(false)");
            while (resume(connection)) {
                incoming.pause(Cancellation.TICK);
            }
            RestoredRoles.renew(connection, instance().configured());
        }
        incoming.stop();
        if (!incoming.programs()
                .controlData(incoming.data())
                .get("Database cluster state")
                .equals("shut down")) {
            throw incoming.failure();
        }
        SideTimelines.correctParents(instance(), incoming.data());
        DataSwitch.allowTablespaceChanges(incoming.data(), true);
        for (Path link : DataSwitch.links(incoming.data())) {
            // Replay of DROP TABLESPACE could not remove the link.
            if (FileTree.entries(link).isEmpty()) {
                Files.delete(link);
            }
        }
    }

    /**
     * Returns whether the server is still in recovery. PostgreSQL 12 is not promoted while it is
     * paused.
     */
    private boolean resume(Connection connection) throws SQLException {
        try {
            Sql.column(connection, "SELECT pg_catalog.pg_wal_replay_resume()");
        } catch (SQLException e) {
            // The promotion is under way or over.
            if (!"55000".equals(e.getSQLState())) {
                throw e;
            }
        }
        return Sql.column(connection, "SELECT pg_catalog.pg_is_in_recovery()").contains("t");
    }
}
