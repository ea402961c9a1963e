package io.matriarch.postgres.restore;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.restore.DataSet;
import io.matriarch.engine.restore.RebuildSettings;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.postgres.conf.ConfigPaths;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.procedure.OperatorFiles;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.DynamicCache;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.TimelinePlaceholders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The restoring member's steps that put the other data set into service. */
record HostCutover(PointInTimeRecovery recovery, SideServer incoming, RestoreCluster cluster) {
    private RestoreDirectory directory() {
        return incoming.directory();
    }

    private Installation installation() {
        return incoming.programs().installation().get();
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
            if (directory().live().unfinished().vacant() && !directories.hasMoved()) {
                emptyWalDirectory();
            }
            directories.rehearse(incoming.set());
            if (isOtherCluster() && settingsOfIncoming().isEmpty()) {
                throw new IOException(
                        "the backup has no dynamic configuration; put one into "
                                + incoming.data().resolve("patroni.dynamic.json"));
            }
            startIncoming();
            recovery.warnings().addAll(check());
            if (incoming.acceptsLogins()) {
                // Leaves little to write while the cluster has no primary.
                incoming.programs()
                        .cancellation()
                        .await(
                                () -> {
                                    incoming.checkpoint();
                                    return null;
                                });
            }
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

    private List<String> check() throws IOException, SQLException {
        return new CutoverCheck(incoming)
                .run(
                        isOtherCluster()
                                ? installation().effective().postgresqlWith(settingsOfIncoming())
                                : installation().configured());
    }

    private void emptyWalDirectory() throws IOException {
        Path link = incoming.data().resolve(RestoredFiles.WAL);
        if (Files.isSymbolicLink(link)) {
            directory()
                    .live()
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
        boolean settled = incoming.isSettled();
        if (!settled) {
            incoming.kill(); // An earlier daemon may have begun the promotion.
        }
        TimelinePlaceholders.removeUnused(incoming.data());
        if (RestoredCopy.unpromoted(incoming).isPresent()) {
            recovery.resume();
        } else if (!settled) {
            incoming.replayLocalWal();
            incoming.gate().settle();
        }
    }

    private boolean isOtherCluster() throws IOException {
        return !cluster.read()
                .systemId()
                .equals(Optional.of(incoming.programs().systemId(incoming.data())));
    }

    private Map<String, Object> settingsOfIncoming() throws IOException {
        ClusterView view = cluster.read();
        return RebuildSettings.of(view)
                .orElseGet(
                        () ->
                                RebuildSettings.ofBackup(
                                        DynamicCache.read(incoming.data()),
                                        cluster.bootstrapSettings(),
                                        view));
    }

    /** The member's own server must be stopped. Returns the new timeline. */
    int switchOver(int highestTimeline) throws IOException, SQLException {
        DataSwitch directories = new DataSwitch(directory());
        directory().live().termFile().suspend();
        Optional<DataSet> active = directories.settle().filter(set -> set != incoming.set());
        if (active.isPresent()) {
            directory().write(serviceFile(active.get()), Map.of("until", Instant.now().toString()));
        }
        SideServer outgoing =
                new SideServer(directory(), incoming.programs(), directories.deactivate());
        startIncoming();
        new SidePromotion(incoming, recovery.warnings()).run(highestTimeline, mark());
        if (incoming.set() == DataSet.RESTORED) {
            SideTimelines.deleteAbandonedSegments(
                    incoming, RestoredCopy.require(directory()).timeline());
        }
        incoming.restoreConfiguration();
        outgoing.restoreConfiguration();
        if (isOtherCluster()) {
            cluster.replaceSettings(settingsOfIncoming());
        } else if (outgoing.set() != incoming.set()
                && ControlFile.beginsWith(
                        outgoing.data(), incoming.programs().systemId(incoming.data()))) {
            OperatorFiles.replace(outgoing.data(), incoming.data(), extensionData(outgoing.data()));
            new DataDirectory(incoming.data()).removeRecoverySignals();
        }
        FileTree.sync(incoming.data());
        directories.activate(incoming.set());
        new ConfigPaths(installation()).restoreBackups();
        directory().live().unfinished().external().claimOrWarn();
        directory().live().termFile().restore();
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

    /** It says until when this data set was in service. */
    private static String serviceFile(DataSet set) {
        return set.text() + ".json";
    }

    /** Empty if the cutover gives up no archived commit. */
    private Optional<CutoverMark> mark() throws IOException {
        Optional<RestoredCopy> copy =
                RestoredCopy.read(directory()).filter(any -> incoming.set() == DataSet.RESTORED);
        ClusterView view = cluster.read();
        Optional<Integer> replaced =
                view.systemId()
                                .filter(id -> ControlFile.beginsWith(incoming.data(), id))
                                .isPresent()
                        ? Optional.of(view.timeline()).filter(timeline -> timeline > 0)
                        : copy.filter(it -> it.target().kind() != RestoreTarget.Kind.END)
                                .map(RestoredCopy::timeline);
        Optional<Instant> dataAsOf =
                directory()
                        .read(serviceFile(incoming.set()))
                        .text("until")
                        .map(Instant::parse)
                        .or(() -> copy.flatMap(RestoredCopy::dataAsOf));
        Instant time =
                dataAsOf.isPresent()
                        ? dataAsOf.get()
                        : incoming.programs().checkpointTime(incoming.data());
        return replaced.map(timeline -> new CutoverMark(Instant.now(), timeline, time));
    }
}
