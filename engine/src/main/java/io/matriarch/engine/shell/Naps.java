package io.matriarch.engine.shell;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.port.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** When a member looks again although nothing has happened. Lives on the decision lane. */
final class Naps {
    /** Whether standbys receive what a leader writes is looked at this often. */
    private static final Duration GLANCE = Duration.ofSeconds(2);

    /** The same while commits wait for one that may have gone. */
    private static final Duration SYNCHRONOUS_GLANCE = Duration.ofMillis(250);

    /** The same on an idle primary, where no commit waits. */
    private static final Duration IDLE_GLANCE = Duration.ofSeconds(1);

    /** A primary is idle if it has written no WAL for this long. */
    private static final Duration IDLE = Duration.ofSeconds(30);

    private final Scheduler scheduler;
    private final Supplier<Settings> settings;
    private final Runnable look;
    private final Runnable glance;

    private long lookedAt;
    private long glancedAt;
    private long nextRun;
    private Optional<Lsn> written = Optional.empty();
    private long writtenAt;
    private Scheduler.Cancellable nap = () -> {};
    private Scheduler.Cancellable nextGlance = () -> {};
    private Scheduler.Cancellable proofDue = () -> {};

    /**
     * @param look at everything
     * @param glance at PostgreSQL alone
     */
    Naps(Scheduler scheduler, Supplier<Settings> settings, Runnable look, Runnable glance) {
        this.scheduler = scheduler;
        this.settings = settings;
        this.look = look;
        this.glance = glance;
    }

    /** Everything is being looked at. */
    void looked() {
        lookedAt = scheduler.nanos();
        glancedAt = lookedAt;
    }

    /** Monotonic nanoseconds by which everything will be looked at again. */
    long nextRun() {
        return nextRun;
    }

    /**
     * Decisions that events lead to put off neither the regular look at everything nor the next
     * glance: on an old one a leader would take standbys that receive for lost.
     *
     * @param position present if this member accepts writes under its lease
     */
    void sleep(Duration atMost, Optional<Lsn> position) {
        nap.cancel();
        nextGlance.cancel();
        long now = scheduler.nanos();
        long regular = lookedAt + settings.get().loopWait().toNanos() - now;
        long left = Math.max(0, Math.min(atMost.toNanos(), regular));
        nextRun = now + left;
        nap = scheduler.after(Duration.ofNanos(left), look);
        if (!position.equals(written)) {
            written = position;
            writtenAt = now;
        }
        long due = Math.max(0, glancedAt + glanceInterval(now).toNanos() - now);
        if (position.isPresent() && left > due) {
            nextGlance = scheduler.after(Duration.ofNanos(due), this::glance);
        }
    }

    private Duration glanceInterval(long now) {
        if (settings.get().synchronousMode() == SynchronousMode.OFF) {
            return GLANCE;
        }
        return now - writtenAt < IDLE.toNanos() ? SYNCHRONOUS_GLANCE : IDLE_GLANCE;
    }

    private void glance() {
        glancedAt = scheduler.nanos();
        glance.run();
    }

    /**
     * A store that does not answer must not keep a primary without a lease.
     *
     * @param since when it was first seen; empty if there is none, or it is being stopped
     */
    void awaitProof(OptionalLong since) {
        proofDue.cancel();
        if (since.isPresent()) {
            long due = since.getAsLong() + settings.get().retryTimeout().toNanos() + 1;
            long left = Math.max(0, due - scheduler.nanos());
            proofDue = scheduler.after(Duration.ofNanos(left), glance);
        }
    }
}
