package io.matriarch.engine.api;

import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.model.RestoreTestResult;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.port.BackupState;
import io.matriarch.engine.port.WalCoverage;
import io.matriarch.engine.port.WalCoverage.RecoveryWindow;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The leader's view of the backups, in {@code GET /patroni}, {@code GET /explain} and the step
 * {@code backups} of {@code POST /restore}.
 *
 * @param state a {@link BackupState.Phase} in lower case
 * @param restorableFrom the start of the newest recovery window
 * @param windows the oldest first; absent unless the WAL in the repository was listed
 * @param archiveGap why the newest backup does not, or may not, reach the present data
 * @param tablespaceGap a tablespace was created after the oldest backup
 * @param backupDue the newest backup lacks a tablespace, or WAL after its start is missing
 * @param testInterval in seconds
 */
public record BackupsDocument(
        @Required String state,
        String checkedAt,
        Optional<String> restorableFrom,
        Optional<List<Window>> windows,
        Optional<String> archiveGap,
        Optional<String> newestBackup,
        Optional<String> newestBackupAt,
        Optional<String> newestListedBackup,
        Optional<String> error,
        Optional<Boolean> tablespaceGap,
        Optional<Boolean> backupDue,
        boolean fullBackupDue,
        boolean testable,
        Optional<Long> testInterval,
        Optional<String> testedAt) {
    /** See {@link RecoveryWindow}. */
    public record Window(String from, String toLsn, String archivedAt) {
        static Window of(RecoveryWindow window) {
            return new Window(
                    firstTarget(window.from()), window.to().toString(), text(window.archivedAt()));
        }
    }

    public static BackupsDocument of(BackupState backups, Settings settings) {
        RestoreTestResult tests = RestoreTestResult.in(settings.document());
        Optional<BackupState.Window> window = backups.listing().window();
        BackupState.Flaws flaws = backups.listing().flaws();
        Optional<String> missingWal = backups.listing().missingWal();
        return new BackupsDocument(
                backups.listing().phase().name().toLowerCase(Locale.ROOT),
                text(backups.listedAt()),
                backups.listing().restorableFrom().map(BackupsDocument::firstTarget),
                backups.listing().wal() instanceof WalCoverage.Listed listed
                        ? Optional.of(listed.windows().stream().map(Window::of).toList())
                        : Optional.empty(),
                backups.listing().wal() instanceof WalCoverage.Unreliable(String reason)
                        ? Optional.of(reason)
                        : missingWal.map("the repository lacks "::concat),
                window.map(BackupState.Window::newestLabel),
                window.map(it -> text(it.newest())),
                backups.listing().newestListed(),
                backups.listing().error(),
                Optional.of(true).filter(any -> flaws.tablespaceGap()),
                Optional.of(true)
                        .filter(any -> !flaws.newTablespaces().isEmpty() || missingWal.isPresent()),
                backups.needsFullBackup(),
                backups.canBeTested(),
                backups.testInterval().map(Duration::toSeconds),
                tests.lastSuccess().map(BackupsDocument::text));
    }

    /** The time of a backup is rounded down, so only the next second is sure to be valid. */
    private static String firstTarget(Instant backupFinishedAt) {
        return text(backupFinishedAt.plusSeconds(1));
    }

    private static String text(Instant time) {
        return IsoTime.text(time.truncatedTo(ChronoUnit.SECONDS).atOffset(ZoneOffset.UTC));
    }
}
