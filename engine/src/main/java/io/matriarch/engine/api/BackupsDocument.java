package io.matriarch.engine.api;

import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.model.RestoreTestResult;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.port.BackupState;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;

/**
 * The leader's view of the backups, in {@code GET /patroni}, {@code GET /explain} and the step
 * {@code backups} of {@code POST /restore}.
 *
 * @param state a {@link BackupState.Phase} in lower case
 * @param restorableFrom the earliest target of a restore; the latest is the end of the WAL archive
 * @param tablespaceGap a tablespace was created after the oldest backup
 * @param backupDue the newest backup lacks a tablespace
 * @param testInterval in seconds
 */
public record BackupsDocument(
        @Required String state,
        String checkedAt,
        Optional<String> restorableFrom,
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
    public static BackupsDocument of(BackupState backups, Settings settings) {
        RestoreTestResult tests = RestoreTestResult.in(settings.document());
        Optional<BackupState.Window> window = backups.listing().window();
        BackupState.Flaws flaws = backups.listing().flaws();
        return new BackupsDocument(
                backups.listing().phase().name().toLowerCase(Locale.ROOT),
                text(backups.listedAt()),
                // The time of a backup is rounded down, so only the next second is sure to be a
                // valid target.
                window.map(it -> text(it.oldest().plusSeconds(1))),
                window.map(BackupState.Window::newestLabel),
                window.map(it -> text(it.newest())),
                backups.listing().newestListed(),
                backups.listing().error(),
                Optional.of(true).filter(any -> flaws.tablespaceGap()),
                Optional.of(true).filter(any -> !flaws.newTablespaces().isEmpty()),
                backups.needsFullBackup(),
                backups.canBeTested(),
                backups.testInterval().map(Duration::toSeconds),
                tests.lastSuccess().map(BackupsDocument::text));
    }

    private static String text(Instant time) {
        return IsoTime.text(time.truncatedTo(ChronoUnit.SECONDS).atOffset(ZoneOffset.UTC));
    }
}
