package io.matriarch.engine.port;

import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.port.WalCoverage.RecoveryWindow;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What the leader has found in the backup repository.
 *
 * @param lastCutover when {@code restore --promote} or {@code --rollback} has last replaced the
 *     data
 * @param unchangedFor how long the leader has seen the same {@link Listing#phase}
 */
public record BackupState(
        RestoreConfig config,
        Instant listedAt,
        Listing listing,
        Optional<Instant> lastCutover,
        Duration unchangedFor) {
    /** Whether the cluster has a backup. */
    public enum Phase {
        /** The repository is unreadable, or the backup tool cannot list its backups. */
        UNKNOWN,
        NO_BACKUP,
        FIRST_BACKUP_RUNNING,
        RESTORABLE
    }

    /**
     * When the oldest and the newest of the backups that can restore the cluster's present data
     * were finished.
     */
    public record Window(Instant oldest, Instant newest, String newestLabel) {}

    /**
     * The backup tool has found damaged pages while it took the newest backup.
     *
     * @param since when the first backup after the last good one was finished
     * @param lastGood the label of the newest usable backup without such pages
     */
    public record Damage(List<String> files, Instant since, Optional<String> lastGood) {}

    /**
     * What is wrong with a repository that has usable backups. A restore beside a running cluster
     * stops at a {@code CREATE TABLESPACE}.
     *
     * @param newTablespaces the OIDs of the tablespaces that the newest backup lacks
     * @param tablespaceGap a tablespace was created after the oldest backup
     * @param nearlyFull the backup job has found little free space
     */
    public record Flaws(
            Optional<Damage> damage,
            List<String> newTablespaces,
            boolean tablespaceGap,
            boolean nearlyFull) {
        public static final Flaws NONE = new Flaws(Optional.empty(), List.of(), false, false);
    }

    /**
     * The result of one listing.
     *
     * @param error why a repository is unreadable; there is still a window if another one has
     *     backups
     * @param deleted the backups that the backup tool lists although their files are gone
     * @param newestListed the label of the newest backup that has its files, even if it does not
     *     count
     * @param rejected why the newest backup does not count, if none does
     */
    public record Listing(
            Phase phase,
            Optional<Window> window,
            Optional<String> error,
            List<String> deleted,
            Optional<String> newestListed,
            Optional<String> rejected,
            Flaws flaws,
            WalCoverage wal) {
        public static Listing unknown(Optional<String> error) {
            return new Listing(
                    Phase.UNKNOWN,
                    Optional.empty(),
                    error,
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    Flaws.NONE,
                    WalCoverage.UNLISTED);
        }

        /** The start of the newest recovery window. No known gap lies between it and its end. */
        public Optional<Instant> restorableFrom() {
            return switch (wal) {
                case WalCoverage.Unlisted _ -> window.map(Window::oldest);
                case WalCoverage.Unreliable _ -> Optional.empty();
                case WalCoverage.Listed _ -> newestWindow().map(RecoveryWindow::from);
            };
        }

        /** Empty unless the WAL was listed. */
        public Optional<RecoveryWindow> newestWindow() {
            return wal instanceof WalCoverage.Listed listed
                    ? listed.windows().reversed().stream().findFirst()
                    : Optional.empty();
        }

        /** The files without which the newest backup cannot reach the present data. */
        public Optional<String> missingWal() {
            return wal instanceof WalCoverage.Listed listed ? listed.gap() : Optional.empty();
        }
    }

    /**
     * Withdraws the windows that this gap makes doubtful. A listing of the WAL shows missing files
     * by itself, but not that another cluster has written them.
     */
    public BackupState with(ArchiveGap gap) {
        if (listing.wal instanceof WalCoverage.Listed && gap.cause() != ArchiveGap.Cause.CONFLICT) {
            return this;
        }
        Listing doubtful =
                new Listing(
                        listing.phase,
                        listing.window,
                        listing.error,
                        listing.deleted,
                        listing.newestListed,
                        listing.rejected,
                        listing.flaws,
                        new WalCoverage.Unreliable(gap.detail()));
        return new BackupState(config, listedAt, doubtful, lastCutover, unchangedFor);
    }

    /**
     * The age is that at the listing, because a backup may have been finished since. A backup from
     * far in the future must not hide that backups have stopped.
     */
    public boolean isTooOld() {
        return listing.window
                .flatMap(
                        window ->
                                config.backupMaxAge()
                                        .filter(
                                                limit ->
                                                        Duration.between(window.newest, listedAt)
                                                                        .abs()
                                                                        .compareTo(limit)
                                                                > 0))
                .isPresent();
    }

    public Optional<Duration> retention() {
        return config.backupRetention();
    }

    public Optional<Duration> testInterval() {
        return config.testInterval();
    }

    /** What an operator runs to take a full backup of the cluster with this name. */
    public String fullBackupCommand(String scope) {
        String name = config.name().orElse(scope);
        return config.tool() == RestoreConfig.Tool.BARMAN
                ? "barman backup " + name + " --wait"
                : "pgbackrest --stanza=" + name + " --type=full backup";
    }

    /** A backup exists, or may exist because the backup tool cannot list its backups. */
    public boolean canBeTested() {
        return listing.window.isPresent() || config.tool() == RestoreConfig.Tool.COMMAND;
    }

    /** Whether there is no backup, or none since the last cutover. */
    public boolean needsFullBackup() {
        return listing.window
                .map(window -> lastCutover.filter(window.newest::isBefore).isPresent())
                .orElse(listing.phase == Phase.NO_BACKUP);
    }
}
