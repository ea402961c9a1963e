package io.matriarch.engine.decide.state;

import java.util.OptionalLong;

/**
 * The start of each fault that this member tolerates for a short time.
 *
 * @param upstreamStalledSince the member in the {@code replicatefrom} tag receives no WAL
 * @param noSystemIdSince the data directory has files, but no readable system identifier
 * @param unfencedMissingSince {@code /status} does not show that this leader is unfenced
 * @param confirmedWal the standby may lack WAL that the leader has seen it confirm
 */
public record GraceMemory(
        OptionalLong upstreamStalledSince,
        OptionalLong noSystemIdSince,
        OptionalLong unfencedMissingSince,
        ConfirmedWal confirmedWal) {
    /** The state of a daemon that has just started. */
    public static final GraceMemory START =
            new GraceMemory(
                    OptionalLong.empty(),
                    OptionalLong.empty(),
                    OptionalLong.empty(),
                    ConfirmedWal.NONE);
}
