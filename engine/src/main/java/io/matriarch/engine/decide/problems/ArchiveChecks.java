package io.matriarch.engine.decide.problems;

import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.port.ArchiveGap;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.engine.port.ServerDiagnostics.ArchiveLag;
import io.matriarch.engine.port.ServerDiagnostics.ArchiverFailure;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reports a WAL archive that fails, falls behind, or cannot restore the primary's timeline. */
final class ArchiveChecks {
    static final String FREE_THE_REPOSITORY =
            "enlarge the repository, or expire old backups; with the section \"backup\" in cluster.yml, lower keep_days and run \"matriarchctl apply\"";

    /** The errors of a file system, and of S3 servers. */
    private static final Pattern FULL =
            Pattern.compile(
                    "No space left on device|Disk quota exceeded|StorageFull|QuotaExceeded|Insufficient Storage");

    private ArchiveChecks() {}

    static Optional<Finding> archiver(ServerDiagnostics server, String name) {
        return server.archiver()
                .map(failure -> failing(failure, name))
                .or(
                        () ->
                                server.archiveLag()
                                        .filter(ArchiveLag::isTooLong)
                                        .map(lag -> lagging(lag, name)));
    }

    private static Finding failing(ArchiverFailure failure, String name) {
        String evidence =
                "could not archive \"%s\"%s; WAL files waiting: %d"
                        .formatted(
                                failure.file(),
                                failure.error().isEmpty() ? "" : ": " + failure.error(),
                                failure.waitingFiles());
        boolean full = FULL.matcher(failure.error()).find();
        return Finding.of(
                        ProblemCode.ARCHIVER_FAILING,
                        "WAL archiving fails on "
                                + name
                                + (full ? ", because the backup repository is full" : ""))
                .withEvidence(evidence)
                .withRemedy(
                        full
                                ? FREE_THE_REPOSITORY
                                : "repair archive_command or the archive; PostgreSQL's log on %s has the command's whole output"
                                        .formatted(name));
    }

    private static Finding lagging(ArchiveLag lag, String name) {
        return Finding.of(ProblemCode.ARCHIVE_LAGGING, "WAL archiving falls behind on " + name)
                .withEvidence(
                        "%d WAL files are waiting, the oldest for %d minutes; if all members were lost, so would be their commits"
                                .formatted(lag.waitingFiles(), lag.oldest().toMinutes()))
                .withRemedy(
                        "check the bandwidth to the backup repository and its load, or write less WAL; with a high latency, archive more files in parallel, as with pgBackRest's archive-async and process-max");
    }

    static Optional<Finding> check(ProblemFacts facts) {
        String name = facts.situation().me().name();
        return facts.server()
                .archiveGap()
                .map(
                        gap ->
                                Finding.of(ProblemCode.ARCHIVE_GAP, summary(gap))
                                        .about(name)
                                        .withEvidence(gap.detail())
                                        .withRemedy(remedy(gap, name)));
    }

    static Finding stalledStandby(String name) {
        return Finding.of(
                        ProblemCode.ARCHIVE_NOT_RESPONDING,
                        "the WAL archive responds to %s slowly or not at all".formatted(name))
                .withRemedy(
                        "repair the backup repository or the connection to it; outside maintenance mode, %s meanwhile uses its own WAL and the primary's"
                                .formatted(name));
    }

    static Finding stalledPromotion(String name, String skipFile) {
        return Finding.of(
                        ProblemCode.ARCHIVE_NOT_RESPONDING,
                        "the promotion of %s waits for the WAL archive".formatted(name))
                .critical()
                .withRemedy(
                        "repair the backup repository or the connection to it; to promote without the commits that only the archive has, create the file \"%s\" on %s"
                                .formatted(skipFile, name));
    }

    private static String summary(ArchiveGap gap) {
        return switch (gap.cause()) {
            case NOT_ARCHIVED, LOST ->
                    "the WAL archive has a gap, so PITR from an earlier backup cannot reach timeline "
                            + gap.timeline();
            case CONFLICT ->
                    "the WAL archive has another timeline %d, so PITR cannot reach this cluster's"
                            .formatted(gap.timeline());
            case UNREADABLE -> "the WAL archive cannot be checked for gaps";
        };
    }

    private static String remedy(ArchiveGap gap, String name) {
        return switch (gap.cause()) {
            case NOT_ARCHIVED ->
                    "repair archive_command on %s, or remove a half-written copy of the file from the archive; the daemon keeps retrying"
                            .formatted(name);
            case LOST ->
                    "take a new base backup now; if it is not taken from %s, create the file \"%s\" on %1$s to dismiss this problem"
                            .formatted(name, gap.dismissFile());
            case CONFLICT ->
                    "stop any other server that writes to this archive, switch over to get a new timeline, and take a new base backup";
            case UNREADABLE ->
                    "check that restore_command works on %s, and that it reads the archive that archive_command writes"
                            .formatted(name);
        };
    }
}
