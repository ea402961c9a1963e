package io.matriarch.postgres.restore;

import io.matriarch.engine.port.BackupState.Damage;
import io.matriarch.engine.port.BackupState.Flaws;
import io.matriarch.engine.port.BackupState.Listing;
import io.matriarch.engine.port.BackupState.Phase;
import io.matriarch.engine.port.BackupState.Window;
import io.matriarch.engine.port.WalCoverage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Finds the oldest and the newest usable backup in a repository, their flaws, and how far the WAL
 * leads from them. It serves one timeline. Not thread-safe.
 */
final class BackupCatalog {
    /** A finished backup never changes, and Barman needs a call for each one. */
    private final Map<String, Backup> known = new HashMap<>();

    /** With the details, which need another call. */
    private final Map<String, Backup> described = new HashMap<>();

    private final WalCoverageCheck wal;

    BackupCatalog(WalCoverageCheck wal) {
        this.wal = wal;
    }

    /**
     * @param objection why a backup does not count
     * @param tablespaces the OIDs of those that the cluster has now
     */
    Listing list(
            BackupTool tool,
            Function<Backup, Optional<String>> objection,
            Set<String> tablespaces,
            WalCoverageCheck.Server server)
            throws IOException {
        Optional<List<String>> listed = tool.labels();
        if (listed.isEmpty()) {
            return Listing.unknown(Optional.empty());
        }
        List<String> deleted = tool.deletedBackups();
        List<String> labels = new ArrayList<>(listed.get());
        labels.removeAll(deleted);
        known.keySet().retainAll(labels);
        described.keySet().retainAll(labels);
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
                    rejected,
                    Flaws.NONE,
                    WalCoverage.UNLISTED);
        }
        Optional<Damage> damage = damage(tool, newest.get(), labels, objection);
        Backup oldest = firstUsable(tool, labels.reversed(), objection).orElseThrow();
        Window window =
                new Window(oldest.finishedAt(), newest.get().finishedAt(), newest.get().label());
        return new Listing(
                Phase.RESTORABLE,
                Optional.of(window),
                error,
                deleted,
                newestListed,
                Optional.empty(),
                new Flaws(
                        damage,
                        lacking(tool, newest.get(), tablespaces),
                        !lacking(tool, oldest, tablespaces).isEmpty(),
                        tool.isNearlyFull()),
                tool instanceof PgBackRest pgBackRest
                        ? wal.run(pgBackRest, usable(tool, labels, objection), server)
                        : WalCoverage.UNLISTED);
    }

    private List<Backup> usable(
            BackupTool tool, List<String> labels, Function<Backup, Optional<String>> objection)
            throws IOException {
        List<Backup> usable = new ArrayList<>();
        for (String label : labels) {
            firstUsable(tool, List.of(label), objection).ifPresent(usable::add);
        }
        return usable;
    }

    /**
     * @param labels the newest first
     */
    private Optional<Damage> damage(
            BackupTool tool,
            Backup newest,
            List<String> labels,
            Function<Backup, Optional<String>> objection)
            throws IOException {
        if (newest.damagedFiles().isEmpty()) {
            return Optional.empty();
        }
        Optional<String> good =
                firstUsable(
                                tool,
                                labels,
                                it ->
                                        it.damagedFiles()
                                                .map(any -> "damaged")
                                                .or(() -> objection.apply(it)))
                        .map(Backup::label);
        String firstAfter = labels.get(good.map(labels::indexOf).orElse(labels.size()) - 1);
        return Optional.of(
                new Damage(
                        details(tool, newest).damagedFiles().orElse(List.of()),
                        known.get(firstAfter).finishedAt(),
                        good));
    }

    private List<String> lacking(BackupTool tool, Backup backup, Set<String> tablespaces)
            throws IOException {
        Set<String> missing = new TreeSet<>(tablespaces);
        if (!missing.isEmpty()) {
            missing.removeAll(details(tool, backup).tablespaces().keySet());
        }
        return List.copyOf(missing);
    }

    private Backup details(BackupTool tool, Backup backup) throws IOException {
        if (!described.containsKey(backup.label())) {
            described.put(backup.label(), tool.describe(backup.label()));
        }
        return described.get(backup.label());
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
