package io.matriarch.postgres.archive;

import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.replication.ArchiveFacts;
import io.matriarch.engine.replication.ArchivePlan;
import io.matriarch.engine.replication.ArchivePlanner;
import java.time.Duration;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the plans for the slot: whether the archive keeps up, and whether WAL is given up. */
final class SlotWatch {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveOutbox.class);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(10);

    private Lsn position = Lsn.ZERO;
    private long waitingSince;
    private OptionalLong warnedAt = OptionalLong.empty();
    private volatile boolean keepsUp;

    void update(ArchiveFacts facts, ArchivePlan plan, long now) {
        long first = facts.wal().number(plan.keepFrom());
        if (first == facts.current() || !plan.keepFrom().equals(position)) {
            position = plan.keepFrom();
            waitingSince = now;
        }
        keepsUp = !ArchivePlanner.isBehind(facts, plan, Duration.ofNanos(now - waitingSince));
        // A primary keeps the files in its archiver's queue anyway.
        if (plan.givesUpWal()
                && facts.role() instanceof ArchiveFacts.Standby
                && warnedAt.stream().allMatch(at -> now - at >= WARNING_INTERVAL.toNanos())) {
            warnedAt = OptionalLong.of(now);
            LOG.warn(
                    "slot \"{}\" gives up the unarchived WAL before {}, because of the free disk space or max_slot_wal_keep_size; the archive can get a gap if the primary is lost now",
                    ArchiveProgress.SLOT,
                    facts.wal().name(first));
        }
    }

    /** False until the first plan. */
    boolean archiveKeepsUp() {
        return keepsUp;
    }
}
