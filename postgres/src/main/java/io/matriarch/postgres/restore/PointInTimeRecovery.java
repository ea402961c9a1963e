package io.matriarch.postgres.restore;

import io.matriarch.engine.api.StepDocuments.Archived;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.restore.DataSet;
import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.postgres.archive.ArchiveProbe;
import io.matriarch.postgres.archive.OtherBranches;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The steps that bring the restored server to its target, while the cluster keeps serving. */
record PointInTimeRecovery(
        BackupFetch backups, SideServer server, RestoreCluster cluster, List<String> warnings) {
    private RestoreDirectory directory() {
        return server.directory();
    }

    void fetch(RestoreOrder order) throws IOException {
        if (!new DataSwitch(directory()).settle().equals(Optional.of(DataSet.PREVIOUS))) {
            throw new IOException("the restored data has been promoted; end that restore first");
        }
        RestoreTarget target = order.target();
        // The end of the archive moves on, but --promote must get the data that the operator has
        // seen.
        boolean moves =
                target.kind() == RestoreTarget.Kind.END
                        && order.origin() != RestoreOrder.Origin.FOLLOW_UP;
        boolean reached =
                RestoredCopy.read(directory())
                        .filter(copy -> copy.target().equals(target) && copy.position().isPresent())
                        .isPresent();
        if (moves || !reached || !new DataDirectory(server.data()).standbyConfigured()) {
            server.kill();
            backups.fetchOrReuse(target);
        }
        // In a real restore, a backup with one damaged file can still be the best that there is.
        if (order.isTest()) {
            new ManifestCheck(directory(), server.programs()).run(server.data());
        }
    }

    /** Returns the text that tells the operator how to reach the server. */
    String replay(RestoreOrder order) throws IOException, SQLException {
        RestoreTarget target = order.target();
        try {
            ReplayPosition end =
                    RestoredCopy.require(directory()).position().isPresent()
                            ? resume()
                            : reach(target);
            boolean open = server.acceptsLogins();
            List<String> advice = new ArrayList<>();
            if (open) {
                DroppedDatabases.find(wal(end)).forEach(it -> advice.add(it.advice()));
            }
            otherBranches(target, end).ifPresent(advice::add);
            if (order.goal().isCutover()) {
                warnings.addAll(advice); // A cutover does not show the text. It ends the locks.
            }
            if (open) {
                HeldLocks.find(wal(end)).ifPresent(it -> advice.add(it.advice()));
            }
            String access = open ? howToConnect() : howToOpen(end);
            return "The restored server is paused %s.%s%s"
                    .formatted(
                            end.describe(target),
                            order.isTest() ? "" : " " + access,
                            advice.stream()
                                    .map("\nWarning: "::concat)
                                    .collect(Collectors.joining()));
        } catch (IOException | SQLException e) {
            server.kill();
            if (e instanceof DiskWatch.DiskFull) {
                backups.files().delete();
            }
            throw e;
        }
    }

    private String howToConnect() {
        return "To read from it, run on %s as user %s:\n  psql %s"
                .formatted(
                        server.programs().installation().get().setup().memberName(),
                        System.getProperty("user.name"),
                        server.clientOptions());
    }

    private static String howToOpen(ReplayPosition end) {
        return "You can promote it.\nWarning: it accepts no connections, because an open transaction has more than 64 subtransactions or has locked a system catalog. To read from it, choose a target after that transaction. Or run --discard, and use --to-lsn %s --exclusive with a --backup from before that transaction."
                .formatted(end.lsn());
    }

    /** Brings the server back to where it had paused, unless it is there. */
    ReplayPosition resume() throws IOException, SQLException {
        RestoredCopy copy = RestoredCopy.require(directory());
        ReplayPosition end =
                copy.end()
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                "the restored data has not reached its target"));
        if (!server.isSettled()) {
            replayer().run(copy.target().before(end.lsn()));
            server.gate().settle();
        }
        return end;
    }

    private WalReplay replayer() throws IOException {
        // With a leader, the HA loop would clone into the same tablespace locations.
        boolean alone =
                server.directory().live().unfinished().vacant()
                        && FileTree.entries(directory().aside(DataSet.PREVIOUS)).isEmpty()
                        && cluster.read().isUnlocked();
        DataSwitch.allowTablespaceChanges(server.data(), alone);
        int timeline = RestoredCopy.require(directory()).timeline();
        return new WalReplay(
                server,
                archive(),
                new ArchiveEnd(server, backups.tool(), archive(), timeline, warnings),
                timeline,
                backups.disks());
    }

    private ArchiveProbe archive() throws IOException {
        return backups.archive(server.data());
    }

    private ReplayedWal wal(ReplayPosition end) throws IOException {
        return new ReplayedWal(server, RestoredCopy.require(directory()).timeline(), end.lsn());
    }

    /** A position with the same commits as this one, but without uncommitted effects. */
    private Optional<Lsn> beforeUncommittedEffects(ReplayPosition end)
            throws IOException, SQLException {
        ReplayedWal wal = wal(end);
        for (Lsn start :
                Stream.concat(
                                DroppedDatabases.find(wal(end)).stream(),
                                HeldLocks.find(wal).stream())
                        .flatMap(it -> it.since().stream())
                        .sorted()
                        .toList()) {
            if (!wal.hasCommitAfter(start)) {
                return Optional.of(start);
            }
        }
        return Optional.empty();
    }

    /** Empty if the operator or the DCS has named the timeline, or if the archive has no other. */
    private Optional<String> otherBranches(RestoreTarget target, ReplayPosition end)
            throws IOException {
        if (isTimelineKnown(target)) {
            return Optional.empty();
        }
        RestoredCopy copy = RestoredCopy.require(directory());
        Set<Integer> others = branches(copy).all();
        return others.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "replay has followed timeline %d, the newest in the archive, and stopped %s. Other timelines have WAL that it does not contain: %s. If commits are missing, restore again with --timeline"
                                .formatted(
                                        copy.timeline(),
                                        end.describe(target),
                                        OtherBranches.list(others)));
    }

    /** Fails if the restored data may be that of a test copy, and not the cluster's. */
    void requireOwnTimeline(RestoreTarget target) throws IOException {
        Optional<RestoredCopy> copy = RestoredCopy.unpromoted(server);
        if (copy.isEmpty() || isTimelineKnown(target)) {
            return;
        }
        OtherBranches branches = branches(copy.get());
        boolean toEnd = copy.get().target().kind() == RestoreTarget.Kind.END;
        Set<Integer> others = branches.unsettled(copy.get().position().filter(any -> !toEnd));
        if (!others.isEmpty()) {
            throw new IOException(
                    branches.refusal(others)
                            + ". Restore each with --timeline and without --promote, check its data, and promote the cluster's own");
        }
    }

    private OtherBranches branches(RestoredCopy copy) throws IOException {
        BackupTool tool = backups.tool();
        Optional<Backup> backup =
                copy.backup().isEmpty() || copy.timeline() == 1
                        ? Optional.empty()
                        : Optional.of(tool.describe(copy.backup().get()));
        return new OtherBranches(
                name -> archive().absence(server.data(), name).isEmpty(),
                timeline -> tool.history(backup, timeline),
                server.data(),
                backup.map(it -> new WalDirectory.Position(it.timeline(), it.end()))
                        .orElse(new WalDirectory.Position(1, Lsn.ZERO)),
                copy.timeline());
    }

    private boolean isTimelineKnown(RestoreTarget target) throws IOException {
        return target.timeline().isPresent()
                || cluster.read().systemId().equals(Optional.of(systemId()));
    }

    private String systemId() throws IOException {
        return server.programs().systemId(server.data());
    }

    private ReplayPosition reach(RestoreTarget target) throws IOException, SQLException {
        Optional<Archived> archived =
                new CurrentWal(cluster, server.programs().cancellation(), warnings)
                        .archive(systemId());
        long current = archived.isPresent() ? archived.get().timeline() : cluster.read().timeline();
        if (current > RestoredCopy.require(directory()).timeline()) {
            // There has been a failover while the backup was restored.
            server.kill();
            backups.fetchOrReuse(target);
        }
        boolean toEnd = target.kind() == RestoreTarget.Kind.END;
        Optional<ReplayPosition> atPrimary =
                toEnd && archived.isPresent()
                        ? reachPrimary(target, archived.get())
                        : Optional.empty();
        ReplayPosition end = atPrimary.isPresent() ? atPrimary.get() : replayer().run(target);
        Optional<String> next =
                toEnd && atPrimary.isEmpty() ? Optional.of(nextWalFile(end)) : Optional.empty();
        Optional<Lsn> earlier =
                server.acceptsLogins() ? beforeUncommittedEffects(end) : Optional.empty();
        if (earlier.isPresent() && backups.canReach(target.before(earlier.get()))) {
            server.kill();
            backups.fetchOrReuse(target.before(earlier.get()));
            end =
                    new ReplayPosition(
                            replayer().run(target.before(earlier.get())).lsn(), end.lastCommit());
        }
        RestoredCopy.require(directory())
                .pausedAt(target, end, atPrimary.isPresent(), next)
                .save(directory());
        server.gate().settle();
        return end;
    }

    /** Empty if the archive does not lead to the position that the primary has reported. */
    private Optional<ReplayPosition> reachPrimary(RestoreTarget target, Archived archived)
            throws IOException, SQLException {
        if (archived.timeline() != RestoredCopy.require(directory()).timeline()) {
            return Optional.empty();
        }
        try {
            return Optional.of(replayer().run(target.before(Lsn.parse(archived.position()))));
        } catch (WalReplay.TargetNotReached e) {
            warnings.add(
                    "Warning: the primary has archived its WAL up to LSN %s, but a restore does not find all of it. Check that both use the same repository."
                            .formatted(archived.position()));
            return Optional.empty();
        }
    }

    /** The first one that replay has not got. An incomplete record can reach past its position. */
    private String nextWalFile(ReplayPosition end) throws IOException {
        WalDirectory wal = WalDirectory.read(server.data());
        WalDirectory.Timeline branch =
                WalDirectory.timeline(server.data(), RestoredCopy.require(directory()).timeline());
        List<Lsn> present = wal.segments(branch, end.lsn());
        return wal.segmentName(
                branch,
                present.isEmpty()
                        ? end.lsn().bytes()
                        : present.getLast().bytes() + wal.segmentSize());
    }
}
