package io.matriarch.engine.decide.state;

import java.util.OptionalLong;

/**
 * The start of each fault that this member tolerates for a short time.
 *
 * @param upstreamStalledSince the member in the {@code replicatefrom} tag receives no WAL
 * @param noSystemIdSince the data directory has files, but no readable system identifier
 */
public record GraceMemory(OptionalLong upstreamStalledSince, OptionalLong noSystemIdSince) {
    /** The state of a daemon that has just started. */
    public static final GraceMemory START =
            new GraceMemory(OptionalLong.empty(), OptionalLong.empty());
}
