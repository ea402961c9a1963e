package io.matriarch.postgres.restore;

import io.matriarch.engine.port.BackupState.Listing;
import io.matriarch.engine.port.BackupState.Phase;
import io.matriarch.engine.port.BackupState.Window;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Finds the oldest and the newest usable backup in a repository. Not thread-safe. */
final class BackupCatalog {
    /** A finished backup never changes, and Barman needs a call for each one. */
    private final Map<String, Backup> known = new HashMap<>();

    /**
     * @param objection why a backup does not count
     */
    Listing list(BackupTool tool, Function<Backup, Optional<String>> objection) throws IOException {
        Optional<List<String>> listed = tool.labels();
        if (listed.isEmpty()) {
            return Listing.unknown(Optional.empty());
        }
        List<String> deleted = tool.deletedBackups();
        List<String> labels = new ArrayList<>(listed.get());
        labels.removeAll(deleted);
        known.keySet().retainAll(labels);
        Optional<String> error =
                tool.unreadableRepositories().stream().findFirst().map("could not read "::concat);
        Optional<String> newestListed = labels.stream().findFirst();
        Optional<Backup> newest = firstUsable(tool, labels, objection);
        if (newest.isEmpty()) {
            Optional<String> rejected =
                    newestListed.flatMap(
                            label ->
                                    objection
                                            .apply(known.get(label))
                                            .map(
                                                    ("the newest backup is " + label + ", but ")
                                                            ::concat));
            return new Listing(
                    tool.isBackupRunning() ? Phase.FIRST_BACKUP_RUNNING : Phase.NO_BACKUP,
                    Optional.empty(),
                    error,
                    deleted,
                    newestListed,
                    rejected);
        }
        Collections.reverse(labels);
        Backup oldest = firstUsable(tool, labels, objection).orElseThrow();
        Window window =
                new Window(oldest.finishedAt(), newest.get().finishedAt(), newest.get().label());
        return new Listing(
                Phase.RESTORABLE,
                Optional.of(window),
                error,
                deleted,
                newestListed,
                Optional.empty());
    }

    private Optional<Backup> firstUsable(
            BackupTool tool, List<String> labels, Function<Backup, Optional<String>> objection)
            throws IOException {
        for (String label : labels) {
            if (!known.containsKey(label)) {
                known.put(label, tool.summarize(label));
            }
            if (objection.apply(known.get(label)).isEmpty()) {
                return Optional.of(known.get(label));
            }
        }
        return Optional.empty();
    }
}
