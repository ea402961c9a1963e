package io.matriarch.engine.simulation;

import io.matriarch.engine.port.Scheduler;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Virtual time: a queue of events, the true clock, the background noise, and the verdict. What
 * happens is a function of the noise seed and the faults alone.
 */
final class World implements Ticker {
    /** What is still judged once the run is set back. The last three only report on the run. */
    private static final Set<String> AFTER_SETBACK =
            Set.of("S3", "S5", "S6", "S7", "S8", "P1", "P9", "P10", "P14", "SCENARIO", "X0");

    private final PriorityQueue<Event> queue = new PriorityQueue<>();
    private final long seed;
    private final Map<String, Map<String, RandomStream>> noise = new HashMap<>();
    private final Trace trace;
    private final List<Watcher> watchers = new ArrayList<>();
    private long now;
    private long sequence;
    private long events;
    private String runningDaemon = "";
    private boolean setBack;
    private Optional<Violation> violation = Optional.empty();

    World(long seed, int traceLines) {
        this.seed = seed;
        this.trace = new Trace(traceLines);
    }

    /** Looks at the world between events. */
    interface Watcher {
        /** What is true now stayed true until {@code time}, when the next event happens. */
        void until(long time);

        /** An event has just happened. */
        void after();
    }

    private static final class Event implements Comparable<Event>, Scheduler.Cancellable {
        private final long time;
        private final long order;
        private Runnable task;

        private Event(long time, long order, Runnable task) {
            this.time = time;
            this.order = order;
            this.task = task;
        }

        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(time, other.time);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }

        @Override
        public void cancel() {
            task = () -> {};
        }
    }

    /** True time in nanoseconds since the beginning. */
    @Override
    public long nanos() {
        return now;
    }

    void watch(Watcher watcher) {
        watchers.add(watcher);
    }

    Scheduler.Cancellable at(long time, Runnable task) {
        Event event = new Event(Math.max(time, now), sequence++, task);
        queue.add(event);
        return event;
    }

    Scheduler.Cancellable after(long nanos, Runnable task) {
        return at(now + nanos, task);
    }

    Scheduler.Cancellable after(Duration delay, Runnable task) {
        return at(now + delay.toNanos(), task);
    }

    /** Runs events up to and including {@code time}, or to the first violation. */
    void runUntil(long time) {
        while (violation.isEmpty() && !queue.isEmpty() && queue.peek().time <= time) {
            Event event = queue.poll();
            for (Watcher watcher : watchers) {
                watcher.until(event.time);
            }
            now = event.time;
            event.task.run();
            events++;
            for (Watcher watcher : watchers) {
                watcher.after();
            }
        }
        if (violation.isEmpty()) {
            now = Math.max(now, time);
        }
    }

    /**
     * Runs the events of the next instant, unless that is after {@code limit}. The clock does not
     * advance beyond these events.
     *
     * @return whether an event ran
     */
    boolean runNext(long limit) {
        boolean due = violation.isEmpty() && !queue.isEmpty() && queue.peek().time <= limit;
        if (due) {
            runUntil(queue.peek().time);
        }
        return due;
    }

    void runFor(Duration time) {
        runUntil(now + time.toNanos());
    }

    /** Runs until the condition holds; false if {@code patience} ran out first. */
    boolean runUntil(java.util.function.BooleanSupplier condition, Duration patience) {
        long last = now + patience.toNanos();
        while (!condition.getAsBoolean()) {
            if (!runNext(last)) {
                return false;
            }
        }
        return true;
    }

    /** The member whose daemon runs a task now, or ran the last one. */
    String runningDaemon() {
        return runningDaemon;
    }

    void runningDaemon(String member) {
        runningDaemon = member;
    }

    long events() {
        return events;
    }

    /** The DCS was restored or emptied, or the data of the last leader was lost or replaced. */
    void setBack() {
        setBack = true;
    }

    boolean isSetBack() {
        return setBack;
    }

    /** Keeps the first violation: what follows it may be its consequence. */
    void violated(String invariant, String detail) {
        if (setBack && !AFTER_SETBACK.contains(invariant)) {
            return;
        }
        trace("!!", "VIOLATION " + invariant + ": " + detail);
        if (violation.isEmpty()) {
            violation = Optional.of(new Violation(invariant, now, detail));
        }
    }

    Optional<Violation> violation() {
        return violation;
    }

    void trace(String who, String what) {
        trace.add(now, who, what);
    }

    List<String> traceLines() {
        return trace.lines();
    }

    /**
     * The random numbers for one kind of latency, duration or rare failure of one member. Each kind
     * has its own stream, so that one more DCS call does not change how long a promotion takes.
     */
    RandomStream noise(String member, String purpose) {
        return noise.computeIfAbsent(member, any -> new HashMap<>())
                .computeIfAbsent(purpose, any -> new RandomStream(seed, member + " " + purpose));
    }
}
