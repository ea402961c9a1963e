package io.matriarch.engine.simulation;

import java.util.Optional;

/**
 * What a standby does with a {@code restore_command} and {@code recovery_target_timeline = latest}.
 * It follows the newest timeline whose history file it finds.
 */
final class ArchiveRecovery {
    private final WalArchive archive;

    /** The newest history file that has come from the archive into {@code pg_wal}. */
    private Optional<Timeline> restored = Optional.empty();

    private boolean readsHistoryFiles = true;

    ArchiveRecovery(WalArchive archive) {
        this.archive = archive;
    }

    WalArchive archive() {
        return archive;
    }

    /** False if the {@code restore_command} has the prefix that hides history files. */
    void readHistoryFiles(boolean on) {
        readsHistoryFiles = on;
    }

    void restoreHistory(Timeline timeline) {
        restored = Optional.of(timeline);
    }

    /** The data directory is replaced. */
    void forgetHistory() {
        restored = Optional.empty();
    }

    /** The newest history file in {@code pg_wal}. */
    Timeline newestLocal(Timeline current) {
        return restored.filter(it -> it.number() > current.number()).orElse(current);
    }

    private Timeline latest(Timeline current) {
        Timeline local = newestLocal(current);
        int newest = readsHistoryFiles ? archive.lastConsecutive(local.number()) : 0;
        return newest > local.number() ? archive.history(newest).orElseThrow() : local;
    }

    /**
     * The WAL that a starting standby keeps. Recovery leaves the local WAL at the switchpoint of
     * the latest timeline.
     *
     * @param minimum the checkpoint or the minimum recovery point
     * @return empty if PostgreSQL cannot start, because that timeline began before the minimum
     */
    Optional<WalEnd> start(WalEnd local, long minimum) {
        long shared = latest(local.timeline()).extentOf(local.timeline(), Long.MAX_VALUE);
        return Optional.of(new WalEnd(local.timeline(), Math.min(shared, local.position())))
                .filter(kept -> kept.position() >= minimum);
    }

    /** Replays the archive. A running standby ignores a timeline that began before its position. */
    WalEnd replay(WalEnd local) {
        Timeline latest = latest(local.timeline());
        boolean follows = latest.continues(local.timeline(), local.position(), Long.MAX_VALUE);
        Timeline target = follows ? latest : local.timeline();
        long end = archive.endOnTheWayTo(target);
        return end > local.position() ? new WalEnd(target.writtenOn(end), end) : local;
    }
}
