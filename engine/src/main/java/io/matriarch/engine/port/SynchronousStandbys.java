package io.matriarch.engine.port;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.StandbyNames;
import java.util.List;

/**
 * Whose word a server's commits wait for, and who could give it.
 *
 * @param names the value in force
 * @param enforced whether commits are known to wait for them, since before this status was read; on
 *     a standby, whether they will wait as soon as it is promoted
 * @param streaming standbys that stream from this server
 */
public record SynchronousStandbys(StandbyNames names, boolean enforced, List<Standby> streaming) {
    /** Commits wait for nobody, and nobody streams. */
    public static final SynchronousStandbys NONE =
            new SynchronousStandbys(StandbyNames.OFF, false, List.of());

    public SynchronousStandbys {
        streaming = List.copyOf(streaming);
    }

    /** Whether a standby that the value names is streaming. */
    public boolean hasNamedStandby() {
        return streaming.stream().anyMatch(standby -> names.names().contains(standby.name()));
    }

    /**
     * One of them.
     *
     * @param name its application_name
     * @param state sync_state: sync, quorum, potential or async
     * @param reached how far it has come in what synchronous_commit asks for: writing, flushing or
     *     replaying
     * @param flushed how far it has flushed WAL to its disk
     */
    public record Standby(String name, String state, Lsn reached, Lsn flushed) {
        /** A standby of a primary whose commits wait for the flush. */
        public Standby(String name, String state, Lsn flushed) {
            this(name, state, flushed, flushed);
        }
    }
}
