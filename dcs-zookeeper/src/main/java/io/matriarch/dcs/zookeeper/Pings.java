package io.matriarch.dcs.zookeeper;

import io.matriarch.backend.Daemons;
import io.matriarch.spi.ErrorText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * In what time the ensemble's leader surely pings its followers, which it does twice a tick. No
 * client is told the tick. But no session is granted that is shorter than two ticks, unless an
 * operator allowed that; so a session of the shortest time is asked for once and ended again. Until
 * that has been granted, the member's own session says how long a tick is at most. Safe for use by
 * any thread.
 */
final class Pings implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Pings.class);

    /** Two ticks of three seconds. Who is granted no more than this need not ask. */
    static final Duration SHORT_SESSION = Duration.ofSeconds(6);

    /** For ticks up to three seconds, with a reserve. */
    private static final Duration USUAL = Duration.ofSeconds(2);

    /** For a leader that is late with a ping. */
    private static final Duration RESERVE = Duration.ofMillis(500);

    /** Makes the handle that asks. */
    interface Asking {
        Handle handle(Watcher watcher) throws Exception;
    }

    private volatile Optional<Duration> shortest = Optional.empty();
    private Optional<Question> open = Optional.empty();
    private boolean closed;

    /**
     * @param granted the time of the session whose pings are meant
     */
    Duration within(Duration granted) {
        Duration atMost = granted.dividedBy(4);
        Duration known =
                shortest.or(() -> Optional.of(granted).filter(Pings::isShort))
                        .map(time -> isShort(time) ? USUAL : time.dividedBy(4).plus(RESERVE))
                        .orElse(atMost);
        return known.compareTo(atMost) < 0 ? known : atMost;
    }

    private static boolean isShort(Duration session) {
        return session.compareTo(SHORT_SESSION) <= 0;
    }

    /** Asks the servers, unless the session that they granted says enough. Never blocks. */
    void learn(Duration granted, Asking asking) {
        if (isShort(granted)) {
            return;
        }
        Question question = new Question();
        synchronized (this) {
            if (closed) {
                return;
            }
            open.ifPresent(Question::end);
            open = Optional.of(question);
        }
        Daemons.thread("zookeeper-tick", () -> question.ask(asking)).start();
    }

    private void learned(Duration time) {
        if (!isShort(time) && !shortest.equals(Optional.of(time))) {
            LOG.info(
                    "ZooKeeper's minimum session timeout is {} ms, so its servers may ping each"
                            + " other only every {} ms; each lease renewal is valid for that much less"
                            + " time",
                    time.toMillis(),
                    time.dividedBy(4).plus(RESERVE).toMillis());
        }
        shortest = Optional.of(time);
    }

    /** One session that is asked for. */
    private final class Question implements Watcher {
        private final CompletableFuture<Handle> handle = new CompletableFuture<>();

        void ask(Asking asking) {
            try {
                handle.complete(asking.handle(this));
            } catch (Exception e) { // the library declares no less
                // The next session asks again, and the quarter of a session is safe till then.
                LOG.debug(
                        "could not determine ZooKeeper's minimum session timeout: {}",
                        ErrorText.of(e));
                handle.cancel(false);
            }
        }

        @Override
        public void process(WatchedEvent event) {
            if (event.getType() != Event.EventType.None) {
                return;
            }
            switch (event.getState()) {
                case SyncConnected -> {
                    // The library may report before its constructor has returned.
                    int millis = handle.join().getSessionTimeout();
                    learned(Duration.ofNanos(TimeUnit.MILLISECONDS.toNanos(millis)));
                    end();
                }
                case AuthFailed, Expired -> end();
                default ->
                        LOG.debug(
                                "state of the session that probes the minimum timeout: {}",
                                event.getState());
            }
        }

        void end() {
            handle.thenAccept(Handle::close);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        open.ifPresent(Question::end);
    }
}
