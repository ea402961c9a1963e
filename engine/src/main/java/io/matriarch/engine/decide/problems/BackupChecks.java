package io.matriarch.engine.decide.problems;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.port.BackupState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds missing, old or damaged backups, missing WAL, and a repository that cannot be read. */
record BackupChecks(Situation s, BackupState backups) {
    /** A first backup that takes longer may hang. */
    private static final Duration FIRST_BACKUP_LIMIT = Duration.ofDays(1);

    private static final int NAMED_FILES = 5;

    List<Finding> check() {
        // An unreadable repository may have the newest backup. A standby cluster takes no backups.
        if (backups.listing().error().isPresent() || s.followsOtherSite()) {
            return backups.listing().error().map(this::unreadable).stream().toList();
        }
        return Stream.of(
                        full(),
                        backups.listing().missingWal().map(this::gap),
                        missing().or(this::newTablespace).or(this::tooOld),
                        backups.listing().flaws().damage().map(this::damaged))
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<Finding> full() {
        return Optional.of(
                        Finding.of(
                                        ProblemCode.BACKUP_REPOSITORY_FULL,
                                        "the backup repository is full, or nearly so")
                                .withEvidence(
                                        "the backup timer has found less than 5% of its disk free; on a full disk, backups and WAL archiving fail")
                                .withRemedy(ArchiveChecks.FREE_THE_REPOSITORY))
                .filter(any -> backups.listing().flaws().nearlyFull());
    }

    private Finding gap(String files) {
        return Finding.of(
                        ProblemCode.ARCHIVE_GAP,
                        "the WAL archive has a gap, so no backup can restore the newest commits")
                .about(s.me().name())
                .withEvidence(
                        "the repository lacks %s, and the newest backup, %s, began before that"
                                .formatted(
                                        files,
                                        backups.listing().window().orElseThrow().newestLabel()))
                .withRemedy(
                        "make sure that archive_command on %s writes to this repository, and take a backup; with the section \"backup\" in cluster.yml, the timer starts one within 5 minutes"
                                .formatted(s.me().name()));
    }

    private Optional<Finding> newTablespace() {
        return Optional.of(backups.listing().flaws().newTablespaces())
                .filter(oids -> !oids.isEmpty())
                .map(
                        oids ->
                                Finding.of(
                                                ProblemCode.BACKUP_MISSING,
                                                "a tablespace is newer than all backups")
                                        .withEvidence(
                                                "the newest backup lacks pg_tblspc/%s, so a restore beside the cluster stops at the CREATE TABLESPACE"
                                                        .formatted(
                                                                String.join(", pg_tblspc/", oids)))
                                        .withRemedy(
                                                "take a backup; with the section \"backup\" in cluster.yml, the timer starts one within 5 minutes"));
    }

    private Finding damaged(BackupState.Damage damage) {
        List<String> files = damage.files();
        String named =
                String.join(", ", files.subList(0, Math.min(files.size(), NAMED_FILES)))
                        + (files.size() > NAMED_FILES
                                ? " and %d more files".formatted(files.size() - NAMED_FILES)
                                : "");
        String expiry =
                backups.retention()
                        .map(retention -> "can expire from " + damage.since().plus(retention))
                        .orElse("expires by the backup tool's retention");
        return Finding.of(
                        ProblemCode.BACKUP_DAMAGED,
                        "the newest backup has damaged pages, so the database that it copied has them too")
                .withEvidence(
                        "backup %s found invalid page checksums in %s; %s"
                                .formatted(
                                        backups.listing().window().orElseThrow().newestLabel(),
                                        named,
                                        damage.lastGood()
                                                .map(
                                                        label ->
                                                                "the last good backup, %s, %s, unless the section \"backup\" in cluster.yml takes the backups"
                                                                        .formatted(label, expiry))
                                                .orElse("there is no good backup")))
                .withRemedy(
                        "if your own jobs take the backups, keep the last good backup from expiring; switch over to a member that can read these files, reinitialize the damaged one, and take a full backup");
    }

    private Finding unreadable(String error) {
        return Finding.of(
                        ProblemCode.BACKUP_REPOSITORY_UNREADABLE,
                        "the backup repository cannot be read")
                .withEvidence(error)
                .withRemedy(
                        "check the repository, and that restore.command on %s can reach it"
                                .formatted(s.me().name()));
    }

    private Optional<Finding> missing() {
        BackupState.Listing listing = backups.listing();
        boolean stalled =
                listing.phase() == BackupState.Phase.FIRST_BACKUP_RUNNING
                        && backups.unchangedFor().compareTo(FIRST_BACKUP_LIMIT) > 0;
        if (listing.phase() == BackupState.Phase.NO_BACKUP || stalled) {
            String evidence =
                    stalled
                            ? "the first backup has been running for more than a day"
                            : listing.rejected().orElse("the repository has no complete backup");
            return Optional.of(
                    withRemedy(
                            Finding.of(ProblemCode.BACKUP_MISSING, "the cluster has no backup")
                                    .withEvidence(evidence)));
        }
        return listing.window()
                .filter(any -> !listing.deleted().isEmpty())
                .map(
                        any ->
                                withRemedy(
                                        Finding.of(
                                                        ProblemCode.BACKUP_MISSING,
                                                        "a backup was deleted from the repository")
                                                .withEvidence(
                                                        "the backup tool still lists "
                                                                + String.join(
                                                                        ", ", listing.deleted())
                                                                + ", but files are gone")));
    }

    private Optional<Finding> tooOld() {
        return backups.listing()
                .window()
                .filter(any -> backups.isTooOld())
                .map(
                        window ->
                                withRemedy(
                                        Finding.of(
                                                        ProblemCode.BACKUP_TOO_OLD,
                                                        "the newest backup is older than restore.backup_max_age")
                                                .withEvidence(
                                                        "backup %s was finished at %s%s"
                                                                .formatted(
                                                                        window.newestLabel(),
                                                                        window.newest(),
                                                                        window.newest()
                                                                                        .isAfter(
                                                                                                backups
                                                                                                        .listedAt())
                                                                                ? ", which is in the future; check the clocks"
                                                                                : ""))));
    }

    /**
     * The command is no part of the finding, because only the operator knows the host that takes
     * backups.
     */
    private Finding withRemedy(Finding finding) {
        String command = backups.fullBackupCommand(s.me().scope());
        return finding.withRemedy(
                "check the timer or cron job that takes the backups, and its log; then start that job, or run \"%s\" with the job's host, user and options. With the section \"backup\" in cluster.yml, run \"matriarchctl backup\" and \"matriarchctl apply\", and read \"journalctl -u matriarch-%s-backup\" on the repository host or the primary"
                        .formatted(command, s.me().scope()));
    }
}
