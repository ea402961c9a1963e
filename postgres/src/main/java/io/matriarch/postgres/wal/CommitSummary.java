package io.matriarch.postgres.wal;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The commits in a range of WAL.
 *
 * @param first the time of the earliest commit
 * @param relations what these transactions changed or dropped within the range, most often changed
 *     first
 * @param created the files that were created within the range; another timeline may use their
 *     numbers for other relations
 * @param incomplete why there may be more commits than {@code count}
 */
public record CommitSummary(
        long count,
        Optional<Instant> first,
        Optional<Instant> last,
        List<RelationFile> relations,
        Set<RelationFile> created,
        Optional<String> incomplete) {}
