package io.matriarch.engine.replication;

import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.Lsn;
import java.util.List;
import java.util.Optional;

/**
 * The result of the {@link ArchivePlanner}.
 *
 * @param owed the segments that this member must archive, in this order
 * @param dequeued the segments that lose their place in the queue of PostgreSQL's archiver
 * @param keepFrom the position to which the member's slot is advanced
 * @param givesUpWal the slot has reached its limit, and passes unarchived segments
 * @param progress what a primary publishes
 */
public record ArchivePlan(
        List<String> owed,
        List<String> dequeued,
        Lsn keepFrom,
        boolean givesUpWal,
        Optional<ArchiveProgress> progress) {}
