package io.matriarch.engine.simulation;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * The WAL that a primary has written since its last checkpoint, and the time that it costs. The
 * standbys have replayed it, so it is an amount only, and moves no WAL position.
 */
final class WriteHistory {
    static final long MEGABYTE = 1 << 20;

    private static final long REPLAYED_PER_SECOND = 150 * MEGABYTE;

    /** A shutdown checkpoint is quick for this long after another checkpoint. */
    private static final long FLUSHED_FOR = Duration.ofSeconds(5).toNanos();

    private final World world;
    private long history;
    private OptionalLong unreplayed = OptionalLong.empty();
    private long atLastCrash;
    private long flushedAt = Long.MIN_VALUE / 2;

    WriteHistory(World world) {
        this.world = world;
    }

    /** From now on, the server has this many bytes after its checkpoint while it is a primary. */
    void setHistory(long bytes) {
        history = bytes;
    }

    long history() {
        return history;
    }

    void crashed() {
        atLastCrash = unreplayed.orElse(history);
        unreplayed = OptionalLong.of(atLastCrash);
    }

    void replayed() {
        unreplayed = OptionalLong.empty();
    }

    /** Present from the crash of a primary until the end of its recovery. */
    OptionalLong unreplayed() {
        return unreplayed;
    }

    long atLastCrash() {
        return atLastCrash;
    }

    void flushBuffers() {
        flushedAt = world.nanos();
    }

    /** An interrupted recovery starts over. */
    long recoveryNanos() {
        return nanos(unreplayed.orElse(0));
    }

    long shutdownCheckpointNanos() {
        return world.nanos() - flushedAt < FLUSHED_FOR ? 0 : nanos(history);
    }

    private static long nanos(long bytes) {
        return (long) (1e9 * bytes / REPLAYED_PER_SECOND);
    }
}
