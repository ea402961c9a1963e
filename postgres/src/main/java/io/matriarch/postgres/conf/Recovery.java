package io.matriarch.postgres.conf;

import io.matriarch.engine.port.Upstream;
import java.util.Map;
import java.util.Optional;

/**
 * How the server is to start.
 *
 * @param standby with {@code standby.signal}
 * @param upstream whom it streams from; empty = archive and pg_wal only
 * @param parameters the recovery section of the file, if it is no standby
 */
public record Recovery(
        boolean standby, Optional<Upstream> upstream, Map<String, String> parameters) {
    public static final Recovery NONE =
            new Recovery(false, Optional.empty(), RecoveryParameters.ofPrimary());

    public static Recovery standbyOf(Optional<Upstream> upstream) {
        return new Recovery(true, upstream, Map.of());
    }

    /** Up to the end that the parameters name, and then as a primary. */
    public static Recovery fromArchive(Map<String, String> parameters) {
        return new Recovery(false, Optional.empty(), Map.copyOf(parameters));
    }
}
