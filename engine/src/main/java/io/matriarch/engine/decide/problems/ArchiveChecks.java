package io.matriarch.engine.decide.problems;

import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.port.ArchiveGap;
import java.util.Optional;

/** Reports a WAL archive that does not respond, or cannot restore the primary's timeline. */
final class ArchiveChecks {
    private ArchiveChecks() {}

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
