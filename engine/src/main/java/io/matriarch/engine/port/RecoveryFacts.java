package io.matriarch.engine.port;

import io.matriarch.engine.model.Lsn;
import java.util.Set;

/**
 * What a start of the local PostgreSQL after a crash would replay and keep, read from its data
 * directory.
 *
 * @param crashed the server last ran as a primary and was not shut down cleanly. It is stopped, or
 *     has not replayed that WAL yet. False for a server that runs normally or is shutting down.
 * @param walBytes about how much WAL follows the redo point of a running or crashed primary; zero
 *     for any other server
 * @param walEnd where that WAL ends, to within one segment; zero for any other server
 * @param physicalSlots the persistent physical replication slots
 * @param logicalSlots the persistent logical replication slots
 */
public record RecoveryFacts(
        boolean crashed,
        long walBytes,
        Lsn walEnd,
        Set<String> physicalSlots,
        Set<String> logicalSlots) {
    public RecoveryFacts {
        physicalSlots = Set.copyOf(physicalSlots);
        logicalSlots = Set.copyOf(logicalSlots);
    }
}
