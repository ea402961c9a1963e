package io.matriarch.postgres.restore;

import io.matriarch.engine.model.Sizes;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
