package io.matriarch.dcs.library;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the document periodically, which notifies the listener and ends expired sessions. */
record Poller(Transactions transactions, ExpiryTimers timers, Pause pause, Ticker ticker) {
    private static final Logger LOG = LoggerFactory.getLogger(Poller.class);

    /** N1 allows 1 s. A lease ends later than its ttl by up to this time. */
    private static final Duration INTERVAL = Duration.ofMillis(250);

    /** Returns when the instance is closed. */
    void run(Supplier<DcsSettings> settings) {
        Duration wait = INTERVAL;
        boolean failed = false;
        while (pause.sleep(wait)) {
            DcsSettings current = settings.get();
            // A dead connection must be noticed and replaced within one loopWait (N4). The new
            // connection gets more time, because it may need a handshake and a login.
            Duration timeout = failed ? current.loopWait() : current.loopWait().dividedBy(2);
            failed = true;
            try {
                poll(Deadline.after(ticker, current.retryTimeout()).atMost(timeout));
                failed = false;
                wait = timers.untilNextExpiry(INTERVAL);
            } catch (DcsException e) {
                // The caller's own requests fail in the same way, and it reports them.
                LOG.debug(e.getMessage());
                wait = e instanceof DcsException.Misconfigured ? current.loopWait() : INTERVAL;
            } catch (RuntimeException e) {
                LOG.error("could not poll the DCS: {}", ErrorText.of(e), e);
                wait = current.loopWait();
            }
        }
    }

    /** Every transaction ends the expired sessions. A refused one writes nothing else. */
    private void poll(Deadline deadline) {
        transactions.commit(
                "poll the DCS",
                Transactions.Retry.UNTIL_ACKNOWLEDGED,
                deadline,
                draft -> Outcome.refused(Outcome.Refusal.MISSING, "no change"));
    }
}
