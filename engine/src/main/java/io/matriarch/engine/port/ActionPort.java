package io.matriarch.engine.port;

import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.StandbyNames;
import java.util.Optional;
import java.util.function.Consumer;

/** Changes the local PostgreSQL. See {@link PostgresPorts} for the threads. */
public interface ActionPort {
    /** Starts a long action. The caller ensures that none is running. */
    Running start(PostgresAction action, ActionListener listener);

    /** Runs CHECKPOINT in the background, and reports whether it has succeeded. */
    void checkpoint(Consumer<Boolean> done);

    /**
     * Applies the configuration: the parameters and the authentication rules. Then it carries out
     * what the package {@code replication} decides about slots and a stalled standby. An action
     * that runs keeps the configuration with which it has begun.
     */
    void apply(EffectiveConfig config, Optional<ClusterView> view);

    /**
     * The next {@link #apply} reloads the server even if no configuration file has changed. A file
     * that they name may have changed, such as a certificate.
     */
    default void requestReload() {}

    /**
     * Sets {@code synchronous_standby_names}, also for later starts. An event follows the reload.
     * In synchronous mode, {@link #apply} gives a standby a placeholder until then. Without
     * synchronous mode and without a sync key, {@link #apply} restores the configured value.
     */
    void awaitStandbys(StandbyNames names);

    /** A running action. */
    @FunctionalInterface
    interface Running {
        /** Asks the action to end early. Its result still arrives. Harmless if it has ended. */
        void cancel();
    }

    /** Receives the progress and the result of one action. */
    interface ActionListener {
        void progress(ActionProgress progress);

        /** Is called exactly once, and last. */
        void finished(ActionResult result);
    }
}
