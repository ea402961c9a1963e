package io.matriarch.engine.decide.problems;

import static io.matriarch.engine.decide.problems.Incident.onPrimary;
import static io.matriarch.engine.decide.problems.Incident.onReplica;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.api.BackupsDocument;
import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.Records;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.port.ArchiveGap;
import io.matriarch.engine.port.BackupState;
import io.matriarch.engine.port.BackupState.Listing;
import io.matriarch.engine.port.BackupState.Phase;
import io.matriarch.engine.port.WalCoverage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backups may be 48 hours old. All times in the tables are hours. */
class BackupChecksTest {
    private static final Instant NOW = Instant.parse("2026-03-01T00:00:00Z");

    private static Instant ago(int hours) {
        return NOW.minus(Duration.ofHours(hours));
    }

    private static Optional<Duration> hours(int count) {
        return Optional.of(Duration.ofHours(count)).filter(time -> !time.isZero());
    }

    static Listing listing(Phase phase, int age, String error, String... deleted) {
        return new Listing(
                phase,
                Optional.of(new BackupState.Window(ago(500), ago(age), "B7"))
                        .filter(any -> phase == Phase.RESTORABLE),
                Optional.ofNullable(error),
                List.of(deleted),
                Optional.empty(),
                Optional.empty(),
                BackupState.Flaws.NONE,
                WalCoverage.UNLISTED);
    }

    static Listing with(BackupState.Flaws flaws) {
        return Records.with(listing(Phase.RESTORABLE, 1, null), "flaws", flaws);
    }

    static Listing damaged() {
        BackupState.Damage damage =
                new BackupState.Damage(List.of("base/5/16384"), ago(24), Optional.of("B5"));
        return with(new BackupState.Flaws(Optional.of(damage), List.of(), false, false));
    }

    static BackupState state(Listing listing, int maxAge, int testInterval, int unchangedFor) {
        RestoreConfig config =
                new RestoreConfig(
                        RestoreConfig.Tool.PGBACKREST,
                        "pgbackrest",
                        Optional.empty(),
                        List.of(),
                        Optional.empty(),
                        hours(maxAge),
                        hours(24 * 14),
                        hours(testInterval));
        return new BackupState(
                config, NOW, listing, Optional.empty(), Duration.ofHours(unchangedFor));
    }

    private static String codes(Incident incident) {
        return String.join(
                " ",
                incident.where(s -> s.atWallClock(NOW)).after(Duration.ofSeconds(30)).stream()
                        .map(Problem::code)
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            textBlock =
                    """
            phase,                age,  maxAge, unchangedFor, error,   expected
            RESTORABLE,           48,   48,     0,            ,        ''
            RESTORABLE,           49,   48,     0,            ,        backup_too_old
            RESTORABLE,           400,  0,      0,            ,        ''
            RESTORABLE,           -1,   48,     0,            ,        ''
            RESTORABLE,           -49,  48,     0,            ,        backup_too_old
            RESTORABLE,           49,   48,     0,            repo2,   backup_repository_unreadable
            NO_BACKUP,            0,    48,     0,            ,        backup_missing
            NO_BACKUP,            0,    0,      0,            ,        backup_missing
            FIRST_BACKUP_RUNNING, 0,    48,     24,           ,        ''
            FIRST_BACKUP_RUNNING, 0,    48,     25,           ,        backup_missing
            UNKNOWN,              0,    48,     0,            refused, backup_repository_unreadable
            UNKNOWN,              0,    48,     99,           ,        ''
            """)
    void reportsTheStateOfTheRepository(
            Phase phase, int age, int maxAge, int unchangedFor, String error, String expected) {
        assertThat(
                        codes(
                                onPrimary()
                                        .backups(
                                                state(
                                                        listing(phase, age, error),
                                                        maxAge,
                                                        0,
                                                        unchangedFor))))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            textBlock =
                    """
            interval, lastSuccess, backupKnownFor, expected
            0,        999,         999,            ''
            168,      191,         999,            ''
            168,      193,         0,              restore_test_overdue
            6,        11,          999,            ''
            6,        13,          999,            restore_test_overdue
            168,      ,            23,             ''
            168,      ,            25,             restore_test_overdue
            """)
    void aScheduledTestBecomesOverdue(
            int interval, Integer lastSuccess, int knownFor, String expected) {
        Map<String, Object> result =
                lastSuccess == null
                        ? Map.of()
                        : Map.of("last_success", ago(lastSuccess).toEpochMilli());
        Incident incident =
                onPrimary()
                        .where(s -> s.configured("restore_test", result))
                        .backups(state(listing(Phase.RESTORABLE, 1, null), 48, interval, knownFor));
        assertThat(codes(incident)).isEqualTo(expected);
    }

    @ParameterizedTest(name = "WAL has waited {0} s with an archive_timeout of {1} s")
    @CsvSource({
        "180, 60, ''",
        "181, 60, archive_lagging",
        "181, 0, archive_lagging",
        "7200, 3600, ''",
        "7201, 3600, archive_lagging"
    })
    void aBurstOfWalIsNoProblem(int waited, int archiveTimeout, String expected) {
        assertThat(codes(onPrimary().archiveLag(waited, archiveTimeout))).isEqualTo(expected);
    }

    @Test
    void aDamagedBackupCanAlsoBeTooOld() {
        Listing old = Records.with(listing(Phase.RESTORABLE, 49, null), "flaws", damaged().flaws());
        assertThat(codes(onPrimary().backups(state(old, 48, 0, 0))))
                .isEqualTo("backup_too_old backup_damaged");
    }

    private static BackupState withWal(WalCoverage wal) {
        return state(Records.with(listing(Phase.RESTORABLE, 1, null), "wal", wal), 48, 0, 0);
    }

    private static WalCoverage twoWindows(Optional<String> gap) {
        return new WalCoverage.Listed(
                List.of(
                        new WalCoverage.RecoveryWindow(ago(500), new Lsn(1), ago(9)),
                        new WalCoverage.RecoveryWindow(ago(1), new Lsn(2), NOW)),
                gap,
                false);
    }

    @Test
    void onlyAGapAfterTheNewestBackupIsAProblemAndMakesABackupDue() {
        BackupState earlier = withWal(twoWindows(Optional.empty()));
        assertThat(codes(onPrimary().backups(earlier))).isEmpty();
        assertThat(BackupsDocument.of(earlier, Settings.defaults()).backupDue()).isEmpty();
        assertThat(earlier.listing().restorableFrom()).contains(ago(1));

        BackupState later = withWal(twoWindows(Optional.of("WAL segment 7")));
        assertThat(codes(onPrimary().backups(later))).isEqualTo("archive_gap");
        assertThat(BackupsDocument.of(later, Settings.defaults()).backupDue()).contains(true);
    }

    @ParameterizedTest
    @CsvSource({"false, LOST, false", "true, LOST, true", "true, CONFLICT, false"})
    void aReportedGapWithdrawsAWindowThatNoListingConfirms(
            boolean listed, ArchiveGap.Cause cause, boolean stays) {
        BackupState backups = withWal(listed ? twoWindows(Optional.empty()) : WalCoverage.UNLISTED);
        assertThat(backups.listing().restorableFrom()).isPresent();
        assertThat(
                        backups.with(new ArchiveGap(cause, 2, "", ""))
                                .listing()
                                .restorableFrom()
                                .isPresent())
                .isEqualTo(stays);
    }

    @Test
    void noTestIsOverdueWithoutABackup() {
        assertThat(codes(onPrimary().backups(state(listing(Phase.NO_BACKUP, 0, null), 48, 1, 99))))
                .isEqualTo("backup_missing");
    }

    @Test
    void oneFailedListingIsNoProblem() {
        assertThat(
                        onPrimary()
                                .backups(state(listing(Phase.UNKNOWN, 0, "timeout"), 48, 0, 0))
                                .after(Duration.ofSeconds(25)))
                .isEmpty();
    }

    @Test
    void aFormerLeaderReportsNothing() {
        assertThat(codes(onReplica().backups(state(listing(Phase.NO_BACKUP, 0, null), 48, 0, 0))))
                .isEmpty();
    }

    @Test
    void aStandbyClusterOnlyNeedsToReadTheRepository() {
        Incident standbyCluster =
                onPrimary().where(s -> s.configured("standby_cluster", Map.of("host", "10.0.0.9")));
        assertThat(
                        codes(
                                standbyCluster.backups(
                                        state(listing(Phase.NO_BACKUP, 0, null), 48, 0, 0))))
                .doesNotContain("backup");
        assertThat(
                        codes(
                                standbyCluster.backups(
                                        state(listing(Phase.UNKNOWN, 0, "refused"), 48, 0, 0))))
                .contains("backup_repository_unreadable");
    }
}
