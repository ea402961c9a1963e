package io.matriarch.engine.decide.problems;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.port.BackupState;
import java.time.Duration;
import java.util.Optional;

/** Finds backups that are missing or too old, and a repository that cannot be read. */
record BackupChecks(Situation s, BackupState backups) {
    /** A first backup that takes longer may hang. */
    private static final Duration FIRST_BACKUP_LIMIT = Duration.ofDays(1);

    Optional<Finding> check() {
        // An unreadable repository may have the newest backup. A standby cluster takes no backups.
        return backups.listing().error().isPresent() || s.followsOtherSite()
                ? backups.listing().error().map(this::unreadable)
                : missing().or(this::tooOld);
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
                "check the timer or cron job that takes the backups, and its log; then start that job, or run \"%s\" with the job's host, user and options. With the section \"backup\" in cluster.yml, run \"matriarchctl apply\", and read \"journalctl -u matriarch-%s-backup\" on the repository host or the primary"
                        .formatted(command, s.me().scope()));
    }
}
