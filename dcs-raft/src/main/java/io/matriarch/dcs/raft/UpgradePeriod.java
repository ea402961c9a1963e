package io.matriarch.dcs.raft;

import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time in which an upgraded voter still serves every client, as its former release did. The
 * former release has not recorded from where the members connect. Thread-safe.
 */
final class UpgradePeriod {
    static final Duration LENGTH = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(UpgradePeriod.class);

    private final Duration length;
    private final Ticker ticker;
    private Optional<Deadline> end = Optional.empty();

    UpgradePeriod(Duration length, Ticker ticker) {
        this.length = length;
        this.ticker = ticker;
    }

    synchronized void begin() {
        end = Optional.of(Deadline.after(ticker, length));
        LOG.info(
                "embedded Raft is recording the members' addresses, and serves every client until"
                        + " {} s after the last voter has been upgraded",
                length.toSeconds());
    }

    synchronized boolean isRunning() {
        if (end.filter(Deadline::passed).isPresent()) {
            end = Optional.empty();
            LOG.info("embedded Raft now serves only the members");
        }
        return end.isPresent();
    }

    /** Starts the time again, unless the period has ended. */
    synchronized void extend() {
        end = end.map(any -> Deadline.after(ticker, length));
    }
}
