package io.matriarch.postgres.restore;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.replication.WalSegments;
import io.matriarch.engine.restore.RestoredEnd;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.wal.CommitScanner;
import io.matriarch.postgres.wal.CommitSummary;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The commits in a member's own WAL. It reads only {@code pg_wal}, so the result is the same for a
 * server that runs, recovers, hangs or is stopped, and for damaged data files.
 */
record MemberCommits(Path data) {
    private static final Duration SCAN_LIMIT = Duration.ofSeconds(15);

    /** Describes the commits since this timeline began. */
    String since(int timeline) throws IOException {
        return describe(
                scan(SideTimelines.newest(data), WalDirectory.timeline(data, timeline).begin()));
    }

    /** Describes the commits that the restored data lacks. Empty only if there is none. */
    Optional<String> missingFrom(RestoredEnd restored) throws IOException {
        List<String> segments =
                WalDirectory.fileNames(data).stream().filter(WalDirectory::isSegment).toList();
        if (segments.isEmpty() || !WalDirectory.read(data).systemId().equals(restored.systemId())) {
            return Optional.empty();
        }
        // A history file can arrive before any WAL of its timeline.
        int timeline =
                restored.timelineChosen()
                        ? restored.timeline()
                        : segments.stream().mapToInt(WalSegments::timelineOf).max().orElseThrow();
        Optional<Lsn> from =
                restored.firstMissing(timeline, WalDirectory.timeline(data, timeline).history());
        if (from.isEmpty()) {
            return Optional.empty();
        }
        CommitSummary commits = scan(timeline, from.get());
        return commits.count() > 0
                ? Optional.of(describe(commits))
                : commits.incomplete().map("later WAL, but "::concat);
    }

    private CommitSummary scan(int timeline, Lsn from) throws IOException {
        return CommitScanner.scan(data, timeline, from, SCAN_LIMIT, new Cancellation());
    }

    private static String describe(CommitSummary commits) {
        return (commits.incomplete().isPresent() ? "at least " : "")
                + commits.count()
                + (commits.count() == 1 ? " transaction" : " transactions")
                + commits.first()
                        .map(
                                first ->
                                        commits.count() == 1
                                                ? " at " + first
                                                : " from "
                                                        + first
                                                        + " to "
                                                        + commits.last().orElseThrow())
                        .orElse("");
    }
}
