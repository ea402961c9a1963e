package io.matriarch.engine.port;

import io.matriarch.engine.model.HealthProbe;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.ServerState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Observes PostgreSQL. See {@link PostgresPorts} for the threads. */
public interface ObservationPort {
    /** Responds within a few seconds, even if the server hangs. */
    void observe(Consumer<LocalState> to);

    /**
     * Runs a health probe other than {@link HealthProbe#WAL_FLUSH}, without a timeout.
     *
     * @param responded runs after any response, also an error, and if PostgreSQL is not running
     */
    void probe(HealthProbe probe, Runnable responded);

    /** Connects to the PostgreSQL of another member, and responds within the budget. */
    void probeServer(String connUrl, Duration budget, Consumer<ServerState> to);

    /** The lines of the timeline's history file; none if it is unreadable. */
    void history(int timeline, Consumer<List<HistoryLine>> to);

    /** The address of the running server. A new one takes effect only at the next start. */
    default Optional<String> connUrl() {
        return Optional.empty();
    }

    /**
     * The dynamic configuration that the running server has loaded, so that its pending restarts
     * are known. Empty before the first one, and while a reload is under way. Thread-safe.
     */
    default Optional<Map<String, Object>> appliedConfig() {
        return Optional.empty();
    }

    /** Logical slots of the leader that a running standby will load when it restarts. */
    default Set<String> slotsAwaitingRestart() {
        return Set.of();
    }

    /** Why a running standby should restart when that is safe. Each text follows "in order to". */
    default Set<String> restartReasons() {
        Set<String> slots = slotsAwaitingRestart();
        return slots.isEmpty()
                ? Set.of()
                : Set.of("load copied logical replication slots: " + String.join(", ", slots));
    }

    /** Whether a running standby cannot stream until it restarts into the installed programs. */
    default boolean needsRestartToStream() {
        return false;
    }

    /** Is called when a new observation is due, for example because the postmaster has exited. */
    @FunctionalInterface
    interface EventListener {
        void changed(String why);
    }
}
