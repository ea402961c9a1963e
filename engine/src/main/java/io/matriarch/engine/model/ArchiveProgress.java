package io.matriarch.engine.model;

import java.util.Optional;

/**
 * What a primary publishes in {@code /status} about the WAL archive. Each segment of its history
 * before the position is in the archive, or in the gap. All positions are starts of segments.
 *
 * @param gap segments that the archive may lack, and that the primary's slot does not keep
 */
public record ArchiveProgress(String systemId, WalPosition position, Optional<Gap> gap) {
    /** The physical replication slot with which each member keeps the WAL from the position on. */
    public static final String SLOT = "matriarch_archive";

    /** The WAL from one position up to, but not including, another. */
    public record Gap(Lsn from, Lsn to) {}

    /** Whether the segment of the primary's history that begins here is archived. */
    public boolean covers(Lsn segment) {
        return position.end().after(segment)
                && gap.filter(it -> !it.from.after(segment) && it.to.after(segment)).isEmpty();
    }

    /** The same with one gap that covers both. */
    public ArchiveProgress including(Gap other) {
        Gap first = gap.orElse(other);
        return new ArchiveProgress(
                systemId,
                position,
                Optional.of(new Gap(first.from.min(other.from), first.to.max(other.to))));
    }

    public ArchiveProgress withoutGap() {
        return new ArchiveProgress(systemId, position, Optional.empty());
    }

    /** The same with a position that is at least this one. */
    public ArchiveProgress advancedTo(Lsn end) {
        return new ArchiveProgress(
                systemId, new WalPosition(position.branch(), position.end().max(end)), gap);
    }
}
