package io.matriarch.engine.replication;

import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.WalPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * Decides which WAL segments a member keeps, and which it owes the archive. The rules are in {@code
 * dev/docs/archive-protocol.md}.
 */
public final class ArchivePlanner {
    /** Under a leader that publishes no progress, a standby keeps this many segments. */
    private static final int KEPT_WITHOUT_PROGRESS = 16;

    /** Enough for the archiver, and for a cycle each of the leader and of a standby. */
    private static final Duration USUAL_DELAY = Duration.ofMinutes(1);

    private final ArchiveFacts facts;
    private final WalSegments wal;
    private final ArchiveFacts.Segments segments;
    private final Optional<ArchiveProgress> progress;

    /** The published progress says nothing about this member's segments from this one on. */
    private final long fork;

    private final SortedSet<String> owed;
    private final List<String> dequeued = new ArrayList<>();

    // The gap is empty if it does not end after its start.
    private long gapFrom = Long.MAX_VALUE;
    private long gapTo;

    private ArchivePlanner(ArchiveFacts facts) {
        this.facts = facts;
        this.wal = facts.wal();
        this.segments = facts.segments();
        this.progress = facts.progress().filter(it -> it.systemId().equals(facts.systemId()));
        this.fork = progress.map(it -> wal.firstDifference(it.position().branch())).orElse(0L);
        this.owed =
                new TreeSet<>(
                        Comparator.<String>comparingLong(wal::number)
                                .thenComparing(Comparator.naturalOrder()));
        progress.flatMap(ArchiveProgress::gap)
                .filter(gap -> wal.number(gap.from()) < fork)
                .ifPresent(
                        gap -> {
                            gapFrom = wal.number(gap.from());
                            gapTo = Math.min(wal.number(gap.to()), fork);
                        });
    }

    public static ArchivePlan plan(ArchiveFacts facts) {
        ArchivePlanner planner = new ArchivePlanner(facts);
        return switch (facts.role()) {
            case ArchiveFacts.Primary primary -> planner.onPrimary(primary);
            case ArchiveFacts.Standby standby -> planner.onStandby(standby);
        };
    }

    /**
     * Whether the slot must outlast a daemon that stops in maintenance mode. Nothing advances it
     * then, so it stays only if the archive is known to be behind by more than its usual delay.
     *
     * @param waited how long the oldest segment that the slot keeps has been complete, at least
     */
    public static boolean isBehind(ArchiveFacts facts, ArchivePlan plan, Duration waited) {
        // Without the leader's daemon, the progress stands still although the archive works.
        boolean known =
                facts.progress().isPresent() && !facts.role().equals(new ArchiveFacts.Standby(0));
        long kept = facts.current() - facts.wal().number(plan.keepFrom());
        return !plan.owed().isEmpty()
                || known && (kept > KEPT_WITHOUT_PROGRESS || waited.compareTo(USUAL_DELAY) > 0);
    }

    /**
     * The files that leave the archiver's queue, because it fails on one of an earlier timeline.
     * Another member may have archived that name, and no later file would be archived. The daemon
     * archives the history files and segments that a recovery needs; it needs no partial segment.
     *
     * @param archivesInherited see {@link ArchiveFacts.Primary}
     */
    public static List<String> unblock(
            String refused, List<String> queue, int timeline, boolean archivesInherited) {
        String kind = kind(refused);
        if (WalSegments.timelineOf(refused) >= timeline
                || archivesInherited && !kind.equals("partial")) {
            return List.of();
        }
        return queue.stream()
                .filter(name -> WalSegments.timelineOf(name) < timeline && kind(name).equals(kind))
                .toList();
    }

    private static String kind(String name) {
        return name.contains(".") ? name.substring(name.lastIndexOf('.') + 1) : "";
    }

    private ArchivePlan onPrimary(ArchiveFacts.Primary primary) {
        long start = position().orElseGet(() -> startWithoutProgress(primary));
        long position = facts.current();
        for (long number = facts.current() - 1; number >= start; number--) {
            String name = wal.name(number);
            if (segments.queued().contains(name) && isForArchiver(name, primary)) {
                position = number;
                continue;
            }
            if (segments.archived().contains(name)
                    || isOwn(name) && number >= primary.trustedFrom()) {
                continue;
            }
            if (number >= facts.slot() && needsSlot(name)) {
                owed.add(name);
                position = number;
            } else {
                gapFrom = Math.min(gapFrom, number);
                gapTo = Math.max(gapTo, number + 1);
            }
        }
        while (gapFrom < gapTo && isArchived(gapFrom)) {
            gapFrom++;
        }
        while (gapFrom < gapTo && isArchived(gapTo - 1)) {
            gapTo--;
        }
        oweGapAndCopies();
        for (String name : segments.queued()) {
            if (isForArchiver(name, primary)) {
                owed.remove(name);
            } else if (owed.contains(name) || segments.archived().contains(name)) {
                dequeued.add(name); // Another member may archive it first.
            }
        }
        return plan(position, Optional.of(progressAt(position)));
    }

    private ArchiveProgress progressAt(long position) {
        return new ArchiveProgress(
                facts.systemId(),
                new WalPosition(wal.branch(), wal.start(position)),
                gapFrom < gapTo
                        ? Optional.of(new ArchiveProgress.Gap(wal.start(gapFrom), wal.start(gapTo)))
                        : Optional.empty());
    }

    /**
     * Any inherited segment can be missing in the archive. If the archive cannot be read, each of
     * them would be archived again, so only those count that the slot has kept.
     */
    private long startWithoutProgress(ArchiveFacts.Primary primary) {
        long start = facts.current();
        while (segments.present().contains(wal.name(start - 1))
                && (primary.readable()
                        || start > facts.slot()
                        || segments.queued().contains(wal.name(start - 1)))) {
            start--;
        }
        return start;
    }

    private ArchivePlan onStandby(ArchiveFacts.Standby standby) {
        for (String name : segments.queued()) {
            if (segments.archived().contains(name) || isOwedByPrimary(name, standby)) {
                dequeued.add(name);
            } else {
                owed.add(name);
            }
        }
        oweGapAndCopies();
        return plan(position().orElse(facts.current() - KEPT_WITHOUT_PROGRESS), Optional.empty());
    }

    /** The queue of a standby can also be a copy of the primary's, as after a rewind. */
    private boolean isOwedByPrimary(String name, ArchiveFacts.Standby standby) {
        if (WalSegments.timelineOf(name) == standby.primaryTimeline()) {
            return true;
        }
        return progress.map(ArchiveProgress::position)
                .filter(it -> it.branch().timeline() == standby.primaryTimeline())
                .filter(it -> wal.number(name) >= wal.number(it.end()))
                .filter(it -> new WalSegments(it.branch(), wal.size()).contains(name))
                .isPresent();
    }

    private void oweGapAndCopies() {
        LongStream.range(gapFrom, Math.min(gapTo, facts.current()))
                .mapToObj(wal::name)
                .filter(name -> segments.present().contains(name))
                .filter(name -> !segments.archived().contains(name))
                .forEach(owed::add);
        owed.addAll(segments.copied());
    }

    /** The first segment of this member's history that is neither archived nor in the gap. */
    private Optional<Long> position() {
        return progress.map(it -> Math.min(wal.number(it.position().end()), fork));
    }

    /** An {@code archive_library} may still have to archive what the daemon has queued for it. */
    private boolean isArchived(long number) {
        return segments.archived().contains(wal.name(number))
                && !segments.queued().contains(wal.name(number));
    }

    private boolean isForArchiver(String name, ArchiveFacts.Primary primary) {
        return isOwn(name) || primary.archivesInherited();
    }

    private boolean isOwn(String name) {
        return WalSegments.timelineOf(name) == wal.branch().timeline();
    }

    private boolean needsSlot(String name) {
        return segments.present().contains(name) && !segments.copied().contains(name);
    }

    private ArchivePlan plan(long position, Optional<ArchiveProgress> next) {
        long keepFrom =
                owed.stream()
                        .filter(this::needsSlot)
                        .mapToLong(wal::number)
                        .reduce(position, Math::min);
        long oldest = Math.max(0, facts.current() - facts.room());
        return new ArchivePlan(
                List.copyOf(owed),
                dequeued,
                wal.start(Math.clamp(keepFrom, oldest, facts.current())),
                keepFrom < oldest && progress.isPresent(),
                next);
    }
}
