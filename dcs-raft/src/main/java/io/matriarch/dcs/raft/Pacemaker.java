package io.matriarch.dcs.raft;

import io.matriarch.backend.Daemons;
import io.matriarch.dcs.raft.machine.Clock;
import io.matriarch.dcs.raft.machine.Command;
import io.matriarch.dcs.raft.machine.Reply;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the replicated clock while this member leads. What it may propose, and why, is told at
 * {@link Clock}: a tick is measured only after the one before was seen committed, and the first one
 * of a reign after the entry that began it. A new leader first counts the {@link ElectionGap}.
 */
final class Pacemaker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Pacemaker.class);

    private final LocalProposal proposal;
    private final Thread thread;
    private boolean leads;
    private Duration electionGap = Duration.ZERO;
    private boolean tickRequested;
    private boolean closed;

    Pacemaker(LocalProposal proposal) {
        this.proposal = proposal;
        this.thread = Daemons.thread("raft-clock", this::run);
    }

    void start() {
        thread.start();
    }

    synchronized void leads(Duration gap) {
        leads = true;
        electionGap = gap;
        notifyAll();
    }

    synchronized void follows() {
        leads = false;
        notifyAll();
    }

    /** The followers learn of a commit only with the next entry, so their watches wait for it. */
    synchronized void tickNow() {
        tickRequested = true;
        notifyAll();
    }

    private synchronized long takeElectionGap() {
        long nanos = electionGap.toNanos();
        electionGap = Duration.ZERO;
        return nanos;
    }

    private synchronized boolean awaitLeadership() throws InterruptedException {
        while (!leads && !closed) {
            wait();
        }
        return !closed;
    }

    private synchronized boolean pause(long millis) throws InterruptedException {
        if (leads && !closed && !tickRequested) {
            wait(Math.max(1, millis));
        }
        tickRequested = false;
        return leads && !closed;
    }

    private void run() {
        try {
            while (awaitLeadership()) {
                try {
                    countElectionGap();
                    reign();
                } catch (IllegalStateException e) {
                    LOG.debug("the replicated clock is paused until a Raft leader is confirmed", e);
                } catch (RuntimeException | OutOfMemoryError e) {
                    // The top of the thread: without it no lease would ever end.
                    LOG.error("the replicated clock of embedded Raft failed; restarting it", e);
                }
                pause(Clock.PERIOD.toMillis());
            }
        } catch (InterruptedException e) {
            LOG.debug("the replicated clock was stopped", e);
        }
    }

    /** Does not wait for the commits, because the clients' requests wait for these entries. */
    private void countElectionGap() {
        long gap = takeElectionGap();
        if (gap == 0) {
            return;
        }
        long id = ThreadLocalRandom.current().nextLong();
        long longest = Clock.LONGEST.toNanos();
        submitForGap(new Command.Reign(id));
        for (long sequence = 1; gap > 0; sequence++, gap -= longest) {
            submitForGap(new Command.Tick(id, sequence, Math.min(gap, longest)));
        }
    }

    private void submitForGap(Command command) {
        proposal.submit(ElectionGap.PROCESS, command)
                .whenComplete(
                        (reply, failure) -> {
                            if (failure != null) {
                                LOG.debug("could not count the time of the Raft election", failure);
                            }
                        });
    }

    private void reign() throws InterruptedException {
        long id = ThreadLocalRandom.current().nextLong();
        proposal.apply(new Command.Reign(id));
        long measured = System.nanoTime();
        for (long sequence = 1; pause(untilNext(measured)); sequence++) {
            long now = System.nanoTime();
            Reply reply = proposal.apply(new Command.Tick(id, sequence, now - measured));
            if (!(reply instanceof Reply.Done)) {
                return;
            }
            measured = now;
        }
    }

    private static long untilNext(long measured) {
        long left = measured + Clock.PERIOD.toNanos() - System.nanoTime();
        return left / 1_000_000;
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        thread.interrupt();
    }
}
