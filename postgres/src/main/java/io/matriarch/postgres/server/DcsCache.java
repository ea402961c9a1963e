package io.matriarch.postgres.server;

import io.matriarch.engine.model.ClusterView;
import java.util.Optional;

/** The last read of the DCS that the HA loop has passed on. Thread-safe. */
public final class DcsCache {
    private volatile Optional<ClusterView> view = Optional.empty();
    private volatile boolean paused;

    /** Without a view, the last one stays. */
    public void update(Optional<ClusterView> next, boolean pause) {
        next.ifPresent(seen -> view = next);
        paused = pause;
    }

    public Optional<ClusterView> view() {
        return view;
    }

    /** Whether maintenance mode is on. */
    public boolean paused() {
        return paused;
    }
}
