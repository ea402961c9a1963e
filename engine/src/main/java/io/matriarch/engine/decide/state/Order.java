package io.matriarch.engine.decide.state;

import io.matriarch.engine.model.ScheduledRestart;
import io.matriarch.engine.port.MemberControl.RestartOrder;
import java.time.Duration;
import java.util.Optional;

/** What the operator asked of this member and is not done yet. */
public sealed interface Order {
    /**
     * Restart PostgreSQL.
     *
     * @param timeout instead of primary_start_timeout
     * @param planned for a time, which has come
     */
    record Restart(
            Optional<Duration> timeout, RestartOrder conditions, Optional<ScheduledRestart> planned)
            implements Order {
        public Restart(Optional<Duration> timeout) {
            this(timeout, RestartOrder.UNCONDITIONAL, Optional.empty());
        }
    }

    /** Wipe the data directory and clone it. */
    record Reinitialize(boolean force, boolean fromLeader) implements Order {}

    /** End the daemon. */
    record Shutdown() implements Order {}
}
