package io.matriarch.daemon.wiring;

import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.StoreReport;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once of what is wrong with the store, as far as its backend knows: of a release that is
 * known to lose data, say. Asks when the start is over, and again until a server has answered.
 */
final class StoreWarnings implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreWarnings.class);
    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final Dcs dcs;
    private final Ticker ticker;
    private final Duration pause;
    private final CountDownLatch closed = new CountDownLatch(1);

    /**
     * @param pause before each question
     */
    StoreWarnings(Dcs dcs, Ticker ticker, Duration pause) {
        this.dcs = dcs;
        this.ticker = ticker;
        this.pause = pause;
    }

    /** On a thread of their own. */
    static StoreWarnings begin(Dcs dcs, Ticker ticker) {
        StoreWarnings warnings = new StoreWarnings(dcs, ticker, PAUSE);
        Threads.named("store-warnings").newThread(warnings::run).start();
        return warnings;
    }

    /** Returns when all is said, or after {@link #close}. */
    void run() {
        try {
            while (!closed.await(pause.toMillis(), TimeUnit.MILLISECONDS) && !told()) {
                LOG.debug("no DCS server has reported its version yet");
            }
        } catch (InterruptedException e) {
            LOG.debug("the DCS version check was interrupted", e);
        } catch (RuntimeException e) {
            LOG.warn("could not check the DCS servers: {}", ErrorText.of(e), e);
        }
    }

    /** Whether there is nothing more to wait for. */
    private boolean told() {
        StoreReport report;
        try {
            report = dcs.report(Deadline.after(ticker, PATIENCE));
        } catch (DcsException e) {
            LOG.debug("could not get the status of the DCS servers", e);
            return false;
        }
        boolean silent =
                !report.servers().isEmpty()
                        && report.servers().stream().allMatch(s -> s.trouble().isPresent());
        if (!silent) {
            report.problems().forEach(LOG::warn);
        }
        return !silent;
    }

    /** Does not wait for an answer that is on its way. */
    @Override
    public void close() {
        closed.countDown();
    }
}
