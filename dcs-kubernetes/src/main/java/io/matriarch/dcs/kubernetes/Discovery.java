package io.matriarch.dcs.kubernetes;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the API servers behind their Service, so that one that is frozen can be passed by: the
 * Service would go on sending connections to it. Runs on the watch's thread.
 */
final class Discovery implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);
    private static final Duration EARLIER = Duration.ofMillis(500);

    /** Rights may come later, and so may the list. */
    private static final Duration REFUSED = Duration.ofMinutes(1);

    private static final Duration LONGEST = Duration.ofSeconds(2);

    private final Calls calls;
    private final Servers servers;
    private final Ticker ticker;
    private final boolean wanted;
    private volatile Duration interval = Duration.ofSeconds(10);
    private long learnedAt;
    private boolean refused;

    Discovery(Calls calls, Servers servers, Ticker ticker, boolean wanted) {
        this.calls = calls;
        this.servers = servers;
        this.ticker = ticker;
        this.wanted = wanted;
    }

    void timing(Duration loopWait) {
        interval = loopWait.compareTo(EARLIER) > 0 ? loopWait.minus(EARLIER) : loopWait;
    }

    @Override
    public void run() {
        long now = ticker.nanos();
        long wait = refused ? REFUSED.toNanos() : interval.toNanos();
        if (!wanted || (refused || servers.known()) && now - learnedAt < wait) {
            return;
        }
        try {
            Reply reply =
                    calls.call(
                            ApiRequest.get("list the API servers", Servers.LIST),
                            Deadline.after(ticker, LONGEST));
            if (reply.good()) {
                servers.learn(reply.body());
                learnedAt = now;
                refused = false;
            } else {
                LOG.warn("could not list the Kubernetes API servers: {}", reply.message());
                refused = true;
                learnedAt = now;
            }
        } catch (DcsException.Misconfigured e) {
            LOG.warn("bypass_api_service is not in effect: {}", e.getMessage());
            refused = true;
            learnedAt = now;
            servers.forget();
        } catch (DcsException e) {
            LOG.debug("API server discovery failed: {}", e.getMessage());
        }
    }
}
