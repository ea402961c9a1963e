package io.matriarch.postgres.procedure;

import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.model.ClusterView;
import java.io.IOException;
import java.util.Optional;

/** What the steps of a procedure need from the DCS. All calls block. */
public interface ProcedureCluster {
    /** Reads the DCS. */
    ClusterView read() throws IOException;

    /** The configuration in effect, once the HA loop has read the DCS. */
    EffectiveConfig config() throws IOException;

    /**
     * Prepares the DCS for a primary with this system identifier on this member. Fails if another
     * member keeps the leader key or runs a primary.
     */
    void register(String systemId) throws IOException;

    /**
     * Waits until the HA loop has seen the present system identifiers of the data directory and of
     * the DCS. If it compared an outdated one, it would exit as a member of another cluster.
     *
     * @param systemId that of the data directory; empty if there is no data
     */
    void awaitHaLoop(Optional<String> systemId) throws IOException;
}
