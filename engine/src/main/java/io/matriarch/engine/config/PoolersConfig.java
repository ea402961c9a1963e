package io.matriarch.engine.config;

import io.matriarch.engine.config.value.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The PgBouncer instances that are paused during a planned change of primary.
 *
 * @param hosts their addresses; never empty
 * @param login libpq keys for the admin console: the user, its password and the TLS settings
 * @param database the entry in PgBouncer's {@code [databases]} that names the route to the primary
 * @param local the poolers connect to this member's PostgreSQL, whatever its role
 * @param pauseTimeout how long open transactions may take to end
 * @param resumeTimeout how long clients wait for the route to reach the new primary
 */
public record PoolersConfig(
        List<HostPort> hosts,
        Map<String, String> login,
        String database,
        boolean local,
        Duration pauseTimeout,
        Duration resumeTimeout) {
    public PoolersConfig {
        hosts = List.copyOf(hosts);
        login = Map.copyOf(login);
    }

    /** Leaves out the password. */
    @Override
    public String toString() {
        return "PoolersConfig" + hosts;
    }
}
