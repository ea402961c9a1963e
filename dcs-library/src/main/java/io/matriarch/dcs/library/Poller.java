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
        while (pause.sleep(wait)) {
            wait = poll(settings.get());
        }
    }

    /** Returns the time to wait before the next poll. */
    private Duration poll(DcsSettings settings) {
        // A dead connection must be replaced within loopWait (N4).
        Deadline deadline =
                Deadline.after(ticker, settings.retryTimeout()).atMost(settings.loopWait());
        try {
            // Every transaction ends the expired sessions. A refused one writes nothing else.
            transactions.commit(
                    "poll the DCS",
                    Transactions.Retry.UNTIL_ACKNOWLEDGED,
                    deadline,
                    draft -> Outcome.refused(Outcome.Refusal.MISSING, "no change"));
        } catch (DcsException e) {
            // The caller's own requests fail in the same way, and it reports them.
            LOG.debug(e.getMessage());
            return e instanceof DcsException.Misconfigured ? settings.loopWait() : INTERVAL;
        } catch (RuntimeException e) {
            LOG.error("could not poll the DCS: {}", ErrorText.of(e), e);
            return settings.loopWait();
        }
        return timers.untilNextExpiry(INTERVAL);
    }
}
