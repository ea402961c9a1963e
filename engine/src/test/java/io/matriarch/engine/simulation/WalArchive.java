package io.matriarch.engine.simulation;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The WAL archive of all members, which a restored copy of the cluster can write to as well. As
 * with the usual {@code archive_command}, a file is never overwritten: a timeline number belongs to
 * the server that archives it first.
 */
final class WalArchive {
    /** The copy writes this much, so that its position can be ahead of all members. */
    private static final long WAL_OF_COPY = 2_000_000;

    private static final long ARCHIVE_TIMEOUT = Duration.ofSeconds(10).toNanos();

    private final World world;

    /** The end of each timeline, by number. It has no WAL yet if it ends where it begins. */
    private final Map<Integer, WalEnd> timelines = new HashMap<>();

    private final Map<Timeline, Long> archivedAt = new HashMap<>();
    private Optional<WalEnd> lastOfCluster = Optional.empty();
    private boolean hung;

    WalArchive(World world) {
        this.world = world;
    }

    /** A hung archive accepts and returns no file. */
    void hang(boolean on) {
        hung = on;
    }

    boolean isHung() {
        return hung;
    }

    /** A primary archives its history file immediately, and its WAL at intervals. */
    void archiveIfDue(WalEnd primary) {
        if (hung) {
            return;
        }
        Timeline timeline = primary.timeline();
        timelines.putIfAbsent(timeline.number(), new WalEnd(timeline, timeline.begins()));
        long since = archivedAt.computeIfAbsent(timeline, any -> world.nanos());
        if (world.nanos() - since >= ARCHIVE_TIMEOUT) {
            archive(primary);
        }
    }

    void archive(WalEnd primary) {
        Timeline timeline = primary.timeline();
        archivedAt.put(timeline, world.nanos());
        if (!hung && history(timeline.number()).orElse(timeline) == timeline) {
            timelines.put(timeline.number(), primary);
            lastOfCluster = Optional.of(primary);
        }
    }

    /** A copy in another scope recovers to the last WAL that a member archived, and is promoted. */
    void promoteRestoredCopy() {
        lastOfCluster.ifPresent(
                end -> {
                    int highest = lastConsecutive(end.timeline().number());
                    Timeline foreign = end.timeline().next(end.position(), highest);
                    timelines.put(
                            foreign.number(), new WalEnd(foreign, end.position() + WAL_OF_COPY));
                    world.trace(
                            "##",
                            "a restored copy archives timeline %d from %d"
                                    .formatted(foreign.number(), end.position()));
                });
    }

    /** The timeline whose history file has this number. */
    Optional<Timeline> history(int number) {
        return Optional.ofNullable(timelines.get(number)).map(WalEnd::timeline);
    }

    /** PostgreSQL tries the history files after this one in order, until one is missing. */
    int lastConsecutive(int number) {
        return timelines.containsKey(number + 1) ? lastConsecutive(number + 1) : number;
    }

    /** How far a recovery to this timeline gets. WAL of a timeline implies that of its past. */
    long endOnTheWayTo(Timeline target) {
        return timelines.values().stream()
                .filter(end -> target.descendsFrom(end.timeline()))
                .filter(end -> end.position() > end.timeline().begins())
                .mapToLong(
                        end ->
                                Math.min(
                                        end.position(),
                                        target.extentOf(end.timeline(), Long.MAX_VALUE)))
                .max()
                .orElse(0);
    }
}
