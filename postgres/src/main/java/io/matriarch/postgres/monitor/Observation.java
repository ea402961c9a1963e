package io.matriarch.postgres.monitor;

import io.matriarch.engine.port.ControlData;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.RecoveryFacts;
import io.matriarch.engine.port.Upstream;
import io.matriarch.postgres.server.DataDirectory;
import java.time.Instant;
import java.util.Optional;

/**
 * What the {@link Observer} has read.
 *
 * @param status empty unless the server has responded to the status query
 * @param control only of a stopped server
 * @param walWrittenAt when a standby has last written WAL
 */
public record Observation(
        DataDirectory.Look directory,
        Server server,
        Optional<String> systemId,
        boolean standbyConfigured,
        Optional<PostgresStatus> status,
        Optional<ControlData> control,
        Optional<Upstream> upstream,
        Optional<Instant> walWrittenAt,
        Optional<RecoveryFacts> recovery) {
    public enum Server {
        STOPPED,
        /** It runs, but has not been taken over, so the HA loop must leave it alone. */
        UNMANAGED,
        /** It is starting or stopping, and accepts no connections. */
        CLOSED,
        OPEN;

        public boolean isAlive() {
            return this == CLOSED || this == OPEN;
        }
    }
}
