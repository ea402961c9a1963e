package io.matriarch.engine.shell;

import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.ObservationPort;
import io.matriarch.engine.port.Scheduler;
import java.util.Optional;

/** Looks at the local PostgreSQL and remembers what it saw. Lives on the decision lane. */
final class Locals {
    private final ObservationPort postgres;
    private final Runnable changed;

    private final Scheduler scheduler;
    private Optional<LocalState> current = Optional.empty();
    private long askedAt;
    private long currentAt;
    private boolean looking;
    private boolean lookAgain;
    private boolean outdated = true;
    private boolean outdatedInLooking;

    Locals(Scheduler scheduler, ObservationPort postgres, Runnable changed) {
        this.scheduler = scheduler;
        this.postgres = postgres;
        this.changed = changed;
    }

    void refresh() {
        if (looking) {
            lookAgain = true;
            return;
        }
        looking = true;
        askedAt = scheduler.nanos();
        postgres.observe(this::seen);
    }

    /** Something was done to the server: no decision before a new look. */
    void invalidate() {
        outdated = true;
        outdatedInLooking = looking;
        refresh();
    }

    private void seen(LocalState state) {
        looking = false;
        current = Optional.of(state);
        currentAt = askedAt;
        outdated = outdatedInLooking;
        outdatedInLooking = false;
        if (lookAgain) {
            lookAgain = false;
            refresh();
        }
        changed.run();
    }

    boolean settled() {
        return !outdated;
    }

    Optional<LocalState> current() {
        return current;
    }

    /** When that look began, monotonic nanoseconds. */
    long currentAt() {
        return currentAt;
    }
}
