package io.matriarch.engine.replication;

/**
 * What limits the WAL that a member keeps for the archive. All values are bytes.
 *
 * @param used by the segments in {@code pg_wal}
 * @param slotLimit {@code max_slot_wal_keep_size}; negative without a limit
 */
public record WalSpace(long total, long free, long used, long maxWalSize, long slotLimit) {

    /**
     * How much completed WAL the slot may keep. A tenth of the disk stays free, although WAL can
     * grow by {@code max_wal_size} until a checkpoint removes any. The slot also stays below its
     * limit, at which PostgreSQL would give up all its WAL.
     */
    public long room() {
        // A max_wal_size above the size of the disk leaves the checkpoints to checkpoint_timeout.
        long growth = maxWalSize < total ? maxWalSize : total / 10;
        long onDisk = Math.max(0, used + free - total / 10 - growth);
        return slotLimit < 0 ? onDisk : Math.min(onDisk, slotLimit - slotLimit / 10);
    }
}
