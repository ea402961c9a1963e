package io.matriarch.engine.port;

import java.util.Optional;
import java.util.function.Consumer;

/** The connection poolers, as the HA loop uses them. No call blocks. */
public interface PoolerPort {

    /** Whether there is a pooler to pause. */
    boolean isConfigured();

    /**
     * Runs a checkpoint on the local primary, pauses all poolers, and waits until their open
     * transactions have ended.
     *
     * @param required if one pooler cannot be paused, all are resumed and the pause has failed;
     *     otherwise the pause covers what it can and never fails
     * @param done is called once on the HA loop's thread, with the reason if the pause has failed
     * @return empty if no pooler is configured; {@code done} is then never called
     */
    Optional<Pause> pause(boolean required, Consumer<Optional<String>> done);

    /** A pause that has begun. Only the first call has an effect. */
    interface Pause {
        /** Resumes the poolers at once. */
        void cancel();

        /** Resumes each pooler when its route reaches a server that accepts writes. */
        void resumeAtPrimary();
    }
}
