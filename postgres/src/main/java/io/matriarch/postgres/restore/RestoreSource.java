package io.matriarch.postgres.restore;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Sizes;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.postgres.server.HistoryFile;
import io.matriarch.postgres.server.WalDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The backup and the timeline from which a target is restored.
 *
 * @param backup empty if the operator's command chooses it
 * @param history the text of the timeline's history file
 */
record RestoreSource(Optional<Backup> backup, int timeline, String history) {
    /** How many missing numbers in a row end the search for the newest timeline. */
    private static final int LONGEST_GAP = 3;

    /** Chooses the newest backup that can reach the target. Changes nothing. */
    static RestoreSource choose(
            RestoreTarget target, BackupTool tool, int major, ClusterView view, Path data)
            throws IOException {
        Optional<List<String>> labels = tool.labels();
        if (labels.isEmpty()) {
            return along(target, tool, Optional.empty(), ownTimeline(view, Optional.empty()), data);
        }
        Map<Optional<String>, RestoreSource> branches = new HashMap<>();
        String rejection =
                target.backup()
                        .map(name -> "the repository has no backup \"" + name + "\"")
                        .orElse("the repository has no complete backup; check restore.name");
        for (String label : labels.get()) {
            if (target.backup().filter(name -> !name.equals(label)).isPresent()) {
                continue;
            }
            Backup backup = tool.describe(label);
            Optional<String> objection = mismatch(backup, target, major, view);
            if (objection.isEmpty()) {
                if (!branches.containsKey(backup.systemId())) {
                    branches.put(
                            backup.systemId(),
                            along(
                                    target,
                                    tool,
                                    Optional.of(backup),
                                    ownTimeline(view, Optional.of(backup)),
                                    data));
                }
                RestoreSource branch = branches.get(backup.systemId());
                objection = backup.objection(target, branch.branch());
                if (objection.isEmpty()) {
                    return new RestoreSource(Optional.of(backup), branch.timeline, branch.history);
                }
            }
            rejection =
                    "no backup can reach %s. The %s backup is %s, and %s"
                            .formatted(
                                    target.describe(),
                                    target.backup().isPresent() ? "chosen" : "oldest",
                                    label,
                                    objection.get());
        }
        throw new IOException(rejection);
    }

    private static Optional<String> mismatch(
            Backup backup, RestoreTarget target, int major, ClusterView view) {
        if (backup.major() != major) {
            return Optional.of(otherVersion(backup.major(), major));
        }
        return isForeign(backup.systemId(), view) && target.backup().isEmpty()
                ? Optional.of(otherCluster(backup.label()))
                : Optional.empty();
    }

    static String otherVersion(int ofBackup, int installed) {
        return "it is from PostgreSQL %d, but this member runs %d; a backup from before a major upgrade needs a separate cluster with the old version"
                .formatted(ofBackup, installed);
    }

    static String otherCluster(String label) {
        return "it has another system identifier than this cluster; to restore it regardless, give --backup "
                + label;
    }

    static boolean isForeign(Optional<String> systemId, ClusterView view) {
        return systemId.isPresent()
                && view.systemId().isPresent()
                && !systemId.equals(view.systemId());
    }

    /** The cluster's timeline, unless the backup is known to be from another cluster. */
    private static Optional<Integer> ownTimeline(ClusterView view, Optional<Backup> backup) {
        int current =
                Math.max(view.timeline(), view.leaderMember().map(Member::timeline).orElse(0));
        boolean foreign =
                backup.filter(
                                it ->
                                        isForeign(it.systemId(), view)
                                                || it.systemId().isEmpty()
                                                        && it.timeline() > current)
                        .isPresent();
        return Optional.of(current)
                .filter(
                        any ->
                                view.systemId().isPresent()
                                        && view.history().isPresent()
                                        && !foreign);
    }

    /** The archive can have the timelines of other copies, so the cluster's own one comes first. */
    static RestoreSource along(
            RestoreTarget target,
            BackupTool tool,
            Optional<Backup> backup,
            Optional<Integer> own,
            Path data)
            throws IOException {
        Optional<Integer> known = target.timeline().or(() -> own);
        int timeline =
                known.isPresent()
                        ? known.get()
                        : newestInArchive(tool, backup, backup.map(Backup::timeline).orElse(1));
        if (timeline == 1) {
            return new RestoreSource(backup, 1, "");
        }
        Optional<String> history =
                own.equals(Optional.of(timeline)) && Files.exists(HistoryFile.of(data, timeline))
                        ? Optional.of(HistoryFile.text(HistoryFile.of(data, timeline)))
                        : tool.history(backup, timeline);
        if (history.isEmpty() && backup.filter(it -> it.timeline() == timeline).isPresent()) {
            return new RestoreSource(backup, timeline, ""); // Archiving began on this timeline.
        }
        return new RestoreSource(
                backup,
                timeline,
                history.orElseThrow(
                        () ->
                                new IOException(
                                        "the archive has no history file of timeline "
                                                + timeline
                                                + "; choose an earlier one with --timeline")));
    }

    /** The highest timeline number in the archive, and at least this one. */
    static int newestInArchive(BackupTool tool, Optional<Backup> backup, int known)
            throws IOException {
        int newest = known;
        for (int number = known + 1; number <= newest + LONGEST_GAP; number++) {
            if (tool.history(backup, number).isPresent()) {
                newest = number;
            }
        }
        return newest;
    }

    WalDirectory.Timeline branch() {
        return new WalDirectory.Timeline(timeline, HistoryFile.parse(history));
    }

    String describe(RestoreTarget target) {
        return backup.map(
                                it ->
                                        "backup %s (%s, finished at %s)"
                                                .formatted(
                                                        it.label(),
                                                        Sizes.text(it.bytes()),
                                                        target.show(it.finishedAt())))
                        .orElse("the backup that restore.command chooses")
                + ", along timeline "
                + timeline;
    }
}
