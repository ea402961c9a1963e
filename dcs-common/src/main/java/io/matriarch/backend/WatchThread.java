package io.matriarch.backend;

import io.matriarch.spi.DcsListener;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a watch again whenever it has ended, until it is closed (rule N4). Neither a watch nor a
 * listener that fails ends it. Safe for any thread.
 */
public final class WatchThread {
    private static final Logger LOG = LoggerFactory.getLogger(WatchThread.class);

    /** Between two watches, unless the first one knows better. */
    public static final Duration PAUSE = Duration.ofMillis(250);

    /** One watch. */
    public interface Watch {
        /** Blocks until it has ended, and returns the pause before the next one. */
        Duration untilItEnds() throws InterruptedException;
    }

    private final String store;
    private final DcsListener listener;
    private final CountDownLatch closed = new CountDownLatch(1);

    /**
     * @param store its name in the log
     */
    public WatchThread(String store, DcsListener listener) {
        this.store = store;
        this.listener = listener;
    }

    public void start(Watch watch) {
        Daemons.thread(store.toLowerCase(Locale.ROOT) + "-watch", () -> repeat(watch)).start();
    }

    private void repeat(Watch watch) {
        try {
            while (!isClosed()) {
                closed.await(once(watch).toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            LOG.warn("the watch on {} was interrupted and has stopped", store, e);
        }
    }

    private Duration once(Watch watch) throws InterruptedException {
        try {
            return watch.untilItEnds();
        } catch (RuntimeException e) {
            LOG.error("the watch on {} failed; restarting it", store, e);
            return PAUSE;
        }
    }

    /** Gives the listener a hint, on the caller's thread; none after {@link #close}. */
    public void tell(Set<EntryKind> hint) {
        try {
            if (!isClosed()) {
                listener.changed(hint);
            }
        } catch (RuntimeException e) {
            LOG.error("could not process a change notification from {}", store, e);
        }
    }

    public boolean isClosed() {
        return closed.getCount() == 0;
    }

    /** No further watch is started. To end the one that runs is its owner's matter. */
    public void close() {
        closed.countDown();
    }
}
