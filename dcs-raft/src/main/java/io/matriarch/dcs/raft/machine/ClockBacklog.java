package io.matriarch.dcs.raft.machine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The time that has passed on one voter's monotonic clock, but that no tick has added to the
 * replicated {@link Clock} yet. The Raft leader appends it in batches, and adds it to each lease
 * that it appends in between. Every voter tracks it, because any voter can become the leader.
 *
 * <p>No lease ends early, for these reasons:
 *
 * <ol>
 *   <li>A lease that arrives at time {@code a} is extended by {@code a - countedUntil}.
 *   <li>A tick is appended only if it fits between {@code countedUntil} and the present, and then
 *       moves {@code countedUntil}. So the ticks that follow the lease in the log add up to at most
 *       that extension plus the time since {@code a}.
 *   <li>{@code countedUntil} never moves back, and the next leader's is not earlier than the one
 *       that any lease in its log was extended from. A voter sets it to the present when it
 *       receives an entry of the clock, and a leader that has skipped time appends such an entry
 *       before the next lease.
 *   <li>A leader of an older release extends no lease. Each entry of such a leader therefore sets
 *       {@code countedUntil} to the present, and its leases keep their {@link Clock#MARGIN}.
 * </ol>
 *
 * <p>Times are in nanoseconds. Thread-safe.
 */
public final class ClockBacklog {
    /** The sender of the clock's entries. Older releases use other names. */
    public static final String PROCESS = "lease clock";

    /**
     * The longest time between two batches, which is five ticks. Clients date their requests by the
     * replicated clock, and a leader of an older release does not count its predecessor's backlog.
     */
    public static final Duration PERIOD = Duration.ofMillis(1900);

    /** A longer time without a commit is an outage. Shorter ones include any ordinary election. */
    static final Duration OUTAGE = Duration.ofSeconds(6);

    private final LongSupplier nanos;
    private long countedUntil;

    /** The latest term in which this voter has received an entry from {@link #PROCESS}. */
    private long termWithBatches = -1;

    /** Whether this voter leads, and has appended a {@link Command.Reign} since it skipped time. */
    private boolean counting;

    private long reign;
    private long sequence;
    private long lastCommit;
    private long skippedSinceCommit;

    /** Counts from now, which is later than all entries on disk were received. */
    public ClockBacklog(LongSupplier nanos) {
        this.nanos = nanos;
        this.countedUntil = nanos.getAsLong();
        this.lastCommit = countedUntil;
    }

    /** Call for each entry that comes from another leader, before it is in the log. */
    public synchronized void received(long term, Request request) {
        boolean ofBatch = request.process().equals(PROCESS);
        if (ofBatch || term != termWithBatches) {
            skipTo(nanos.getAsLong());
        }
        if (ofBatch) {
            termWithBatches = term;
        }
    }

    /** Call when a snapshot replaces the state. */
    public synchronized void receivedSnapshot() {
        skipTo(nanos.getAsLong());
    }

    /** Call when the leader has changed, and when a tick was void. */
    public synchronized void endReign() {
        counting = false;
    }

    /** Call for each entry that is applied, and when a new leader has committed its first one. */
    public synchronized void committed() {
        lastCommit = skipOutage();
        skippedSinceCommit = 0;
    }

    /**
     * The request as the leader must append it. A lease or session gets the backlog, and does not
     * get the margin. It may be appended at any later time, and in any term.
     */
    public synchronized Request withBacklog(Request request) {
        Command command = request.command();
        if (command instanceof Command.Claim claim) {
            long ttl = Clock.withoutMargin(claim.ttl() + backlog());
            command =
                    new Command.Claim(
                            claim.path(), claim.member(), ttl, claim.status(), claim.failsafe());
        } else if (command instanceof Command.Touch touch) {
            long ttl = Clock.withoutMargin(touch.ttl() + backlog());
            command = new Command.Touch(touch.path(), touch.member(), ttl, touch.text());
        }
        return new Request(request.process(), request.sequence(), request.notAfter(), command);
    }

    /**
     * The time until the leader should append a batch; not positive if that is now.
     *
     * @param untilExpiry how far the replicated clock is from the next end of a lease or session
     */
    public synchronized long untilDue(long untilExpiry) {
        long backlog = backlog();
        return counting ? Math.min(untilExpiry, PERIOD.toNanos()) - backlog : 0;
    }

    /**
     * The entries that add the backlog to the clock. They count only once they are admitted.
     *
     * @param unusedId for a new reign, if one is needed
     */
    public synchronized List<Command> batch(long unusedId) {
        long left = backlog();
        List<Command> batch = new ArrayList<>();
        long id = counting ? reign : unusedId;
        long number = counting ? sequence : 0;
        if (!counting) {
            batch.add(new Command.Reign(id));
        }
        do {
            long elapsed = Math.min(left, Clock.LONGEST.toNanos());
            batch.add(new Command.Tick(id, ++number, elapsed));
            left -= elapsed;
        } while (left > 0);
        return batch;
    }

    /** Whether the request has a lease or session, and must wait for the next batch. */
    public synchronized boolean mustWait(Request request) {
        Command command = request.command();
        return !counting && (command instanceof Command.Claim || command instanceof Command.Touch);
    }

    /** Whether the leader may append the request now. Call in the order of the log. */
    public synchronized boolean admit(Request request) {
        if (!request.process().equals(PROCESS)) {
            return !mustWait(request);
        }
        Command command = request.command();
        if (command instanceof Command.Tick tick) {
            return admit(tick);
        }
        if (command instanceof Command.Reign begun) {
            reign = begun.id();
            sequence = 0;
            counting = true;
        }
        return true;
    }

    private boolean admit(Command.Tick tick) {
        boolean next = counting && tick.reign() == reign && tick.sequence() == sequence + 1;
        if (!next || tick.elapsed() > nanos.getAsLong() - countedUntil) {
            return false;
        }
        sequence++;
        countedUntil += tick.elapsed();
        return true;
    }

    private long backlog() {
        return skipOutage() - countedUntil;
    }

    /**
     * The longer an outage lasts, the less of it counts, so that the members have time to renew
     * their leases afterward. One tick always counts, so leases end even if every commit is slow.
     *
     * @return the present
     */
    private long skipOutage() {
        long now = nanos.getAsLong();
        long gap = now - lastCommit;
        long counted = Math.max(2 * OUTAGE.toNanos() - gap, Clock.LONGEST.toNanos());
        long more = gap - counted - skippedSinceCommit;
        if (more > 0) {
            skippedSinceCommit += more;
            skipTo(countedUntil + Math.min(more, now - countedUntil));
        }
        return now;
    }

    private void skipTo(long time) {
        countedUntil = time;
        counting = false;
    }
}
