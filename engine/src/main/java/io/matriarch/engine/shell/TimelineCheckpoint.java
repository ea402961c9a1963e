package io.matriarch.engine.shell;

import io.matriarch.engine.port.ActionPort;
import io.matriarch.engine.port.Scheduler;
import java.time.Duration;

/**
 * Runs a checkpoint on each new timeline, because no member can rewind from this primary before.
 * That includes a timeline that began before this daemon started.
 */
final class TimelineCheckpoint {
    private static final Duration MAX_DELAY = Duration.ofSeconds(5);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final Scheduler scheduler;
    private final ActionPort postgres;
    private final Runnable changed;

    private boolean done = true;
    private int startedFor;
    private int newestTimeline;
    private long newestSeenAt;

    TimelineCheckpoint(Scheduler scheduler, ActionPort postgres, Runnable changed) {
        this.scheduler = scheduler;
        this.postgres = postgres;
        this.changed = changed;
    }

    boolean isDone() {
        return done;
    }

    /**
     * @param delayed wait a few seconds first, as long as this stays true
     */
    void ensure(int timeline, boolean delayed, long now) {
        if (timeline <= 1 || timeline == startedFor) {
            return;
        }
        done = false;
        if (timeline != newestTimeline) {
            newestTimeline = timeline;
            newestSeenAt = now;
            if (delayed) {
                scheduler.after(MAX_DELAY, changed);
            }
        }
        if (!delayed || now - newestSeenAt >= MAX_DELAY.toNanos()) {
            startedFor = timeline;
            postgres.checkpoint(this::ended);
        }
    }

    private void ended(boolean succeeded) {
        done = succeeded;
        if (!succeeded) {
            scheduler.after(RETRY, () -> startedFor = 0);
        }
        changed.run();
    }
}
