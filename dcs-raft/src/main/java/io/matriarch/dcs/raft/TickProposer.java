package io.matriarch.dcs.raft;

import io.matriarch.backend.Daemons;
import io.matriarch.dcs.raft.machine.ClockBacklog;
import io.matriarch.dcs.raft.machine.Command;
import io.matriarch.dcs.raft.machine.Reply;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends the {@link ClockBacklog} to the log while this member leads: when a lease or session is
 * due, and otherwise once in each period. A batch waits for the commit of the one before, so a slow
 * disk gets fewer batches, and no time is lost.
 */
final class TickProposer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TickProposer.class);

    /** No lease is shorter, so none is granted and due within one sleep. */
    private static final Duration LONGEST_SLEEP = RaftDcs.SMALLEST_TTL;

    private static final Duration RETRY = Duration.ofMillis(100);

    private final LocalProposal proposal;
    private final Thread thread;
    private Optional<RatisMachine> leading = Optional.empty();
    private CompletableFuture<Reply> lastTick = CompletableFuture.completedFuture(null);
    private boolean requested;

    TickProposer(LocalProposal proposal) {
        this.proposal = proposal;
        this.thread = Daemons.thread("raft-clock", this::run);
    }

    void start() {
        thread.start();
    }

    synchronized void leads(RatisMachine machine) {
        leading = Optional.of(machine);
        lastTick = CompletableFuture.completedFuture(null);
        tickNow();
    }

    synchronized void follows() {
        leading = Optional.empty();
    }

    /** The followers learn of a commit only with the next entry, so their watches wait for it. */
    synchronized void tickNow() {
        requested = true;
        if (leading.isPresent()) {
            notifyAll();
        }
    }

    private void run() {
        try {
            while (true) {
                try {
                    step();
                } catch (RuntimeException | OutOfMemoryError e) {
                    // The top of the thread: without it no lease would ever end.
                    LOG.error("the replicated clock of embedded Raft failed; restarting it", e);
                    TimeUnit.NANOSECONDS.sleep(RETRY.toNanos());
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("the replicated clock was stopped", e);
        }
    }

    private void step() throws InterruptedException {
        RatisMachine machine = awaitTurn();
        long untilDue = machine.backlog().untilDue(machine.untilExpiry());
        if (takeRequest() || untilDue <= 0) {
            append(machine.backlog());
        } else {
            sleep(Math.min(untilDue, LONGEST_SLEEP.toNanos()));
        }
    }

    /** Returns when this member leads, and its last batch has ended. */
    private synchronized RatisMachine awaitTurn() throws InterruptedException {
        while (leading.isEmpty() || !lastTick.isDone()) {
            wait();
        }
        // Ratis rejects all entries during a handover.
        if (lastTick.isCompletedExceptionally()) {
            lastTick = CompletableFuture.completedFuture(null);
            TimeUnit.NANOSECONDS.timedWait(this, RETRY.toNanos());
            return awaitTurn();
        }
        return leading.get();
    }

    private synchronized boolean takeRequest() {
        boolean taken = requested;
        requested = false;
        return taken;
    }

    private synchronized void sleep(long nanos) throws InterruptedException {
        if (!requested) {
            TimeUnit.NANOSECONDS.timedWait(this, nanos);
        }
    }

    private void append(ClockBacklog backlog) {
        CompletableFuture<Reply> last = CompletableFuture.completedFuture(null);
        for (Command command : backlog.batch(ThreadLocalRandom.current().nextLong())) {
            last = proposal.submit(command);
            if (last.isCompletedExceptionally()) {
                break;
            }
        }
        CompletableFuture<Reply> ended =
                last.whenComplete(
                        (reply, failure) -> {
                            if (failure != null) {
                                LOG.debug("could not advance the replicated clock", failure);
                            } else if (reply instanceof Reply.Refused) {
                                backlog.endReign();
                            }
                        });
        synchronized (this) {
            lastTick = ended;
        }
        ended.whenComplete((reply, failure) -> wake());
    }

    private synchronized void wake() {
        notifyAll();
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
