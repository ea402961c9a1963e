package io.matriarch.dcs.raft;

import io.matriarch.dcs.raft.machine.Command;
import io.matriarch.dcs.raft.machine.Request;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Lets a new Raft leader add the time of its election to the replicated clock. The gap begins when
 * this member received the last entry of the earlier leaders. Every lease in the log was requested
 * before that, and no tick has counted the time since. A lease that is requested now must not lose
 * that time, so the gap's ticks are admitted only before all other entries of the term.
 *
 * <p>Thread-safe.
 */
final class ElectionGap {
    /** The sender of the gap's entries: a {@link Command.Reign}, and then its ticks. */
    static final String PROCESS = "election gap";

    /** A longer gap is an outage. It does not count, so that all members have time to return. */
    private static final Duration LONGEST = Duration.ofSeconds(5);

    private static final Duration LONGEST_HOLD = Duration.ofMillis(250);

    private enum State {
        /** This member has become the leader, and has appended no request yet. */
        ELECTED,
        /** It has appended only entries of the gap. */
        COUNTING,
        CLOSED
    }

    private final LongSupplier nanos;
    private State state = State.CLOSED;
    private long countedUntil;

    ElectionGap(LongSupplier nanos) {
        this.nanos = nanos;
        this.countedUntil = nanos.getAsLong();
    }

    /** Call before the member appends or receives an entry of the new leader. */
    synchronized void leaderChanged(boolean toThisMember) {
        state = toThisMember ? State.ELECTED : State.CLOSED;
        notifyAll();
    }

    /** Call for each entry that comes from another leader or from disk, and for a snapshot. */
    synchronized void received() {
        if (state != State.COUNTING) {
            countedUntil = nanos.getAsLong();
        }
    }

    /** The time to add. Call when the new leader has applied the earlier entries. */
    synchronized Duration length() {
        Duration gap = Duration.ofNanos(nanos.getAsLong() - countedUntil);
        return gap.compareTo(LONGEST) <= 0 ? gap : Duration.ZERO;
    }

    /** Briefly holds a client's request back, so that the gap's ticks come first. */
    synchronized void awaitCounted(Request request) throws InterruptedException {
        if (request.command() instanceof Command.Reign
                || request.command() instanceof Command.Tick) {
            return;
        }
        long left = LONGEST_HOLD.toNanos();
        long end = System.nanoTime() + left;
        while (state != State.CLOSED && left > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
            left = end - System.nanoTime();
        }
    }

    /** Whether the leader may append the request. Call in the order of the log. */
    synchronized boolean admit(Request request) {
        if (!request.process().equals(PROCESS)) {
            state = State.CLOSED;
            received();
            notifyAll();
            return true;
        }
        if (request.command() instanceof Command.Tick tick) {
            boolean fits =
                    state == State.COUNTING && tick.elapsed() <= nanos.getAsLong() - countedUntil;
            countedUntil += fits ? tick.elapsed() : 0;
            return fits;
        }
        if (state == State.ELECTED) {
            state = State.COUNTING;
        }
        return state == State.COUNTING;
    }
}
