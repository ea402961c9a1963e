package io.matriarch.engine.replication;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SlotSettings;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A row of {@code pg_replication_slots}.
 *
 * @param decoding empty for a physical slot
 * @param restart {@code restart_lsn}; zero if it retains no WAL
 * @param confirmed {@code confirmed_flush_lsn}; zero for a physical slot
 * @param holdsRows it has an {@code xmin}
 * @param lost WAL that it needs has been removed
 * @param failover PostgreSQL synchronizes it to the standbys
 * @param synced this server has got it by that synchronization
 */
public record ReplicationSlot(
        Optional<SlotSettings.Decoding> decoding,
        boolean active,
        Lsn restart,
        Lsn confirmed,
        boolean holdsRows,
        OptionalLong catalogXmin,
        boolean lost,
        boolean failover,
        boolean synced) {}
