package io.matriarch.engine.decide.election;

import io.matriarch.engine.model.ServerState;
import java.util.Optional;

/**
 * A member whose lease has ended without a clean handover. If the lease expired, its guardian has
 * stopped PostgreSQL. If the lease ended early, PostgreSQL can accept writes for up to one more
 * lease, and no member may be promoted until then. Chubby calls this wait a lock-delay.
 *
 * @param daemonMayWrite whether its daemon says that it may write; empty if it does not respond
 * @param server what a direct connection to its PostgreSQL shows
 * @param recentlyRenewed its lease was renewed less than one lease before its key disappeared
 * @param sessionAlive its member key is still there, bound to the session of its lease
 */
public record FormerLeader(
        String name,
        Optional<Boolean> daemonMayWrite,
        ServerState server,
        boolean recentlyRenewed,
        boolean sessionAlive) {

    /** What shows that a lease ended early. */
    public enum Evidence {
        STILL_WRITING,
        SESSION_ALIVE,
        RECENTLY_RENEWED
    }

    /** Why the election must wait; empty if it need not. Silence alone is no evidence. */
    public Optional<Evidence> evidence() {
        if (daemonMayWrite.orElse(server == ServerState.PRIMARY)) {
            return Optional.of(Evidence.STILL_WRITING);
        }
        // Only the daemon can rule out more writes. A server in recovery may be in the middle of
        // its promotion, and a refused connection may come from a firewall.
        if (daemonMayWrite.isPresent()) {
            return Optional.empty();
        }
        if (sessionAlive) {
            return Optional.of(Evidence.SESSION_ALIVE);
        }
        return recentlyRenewed ? Optional.of(Evidence.RECENTLY_RENEWED) : Optional.empty();
    }
}
