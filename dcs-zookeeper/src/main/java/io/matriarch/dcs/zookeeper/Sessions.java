package io.matriarch.dcs.zookeeper;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The session of this instance and, after a change of its terms, the next one beside it. ZooKeeper
 * cannot change the time of a session, nor its library the time of an attempt to connect, so the
 * records are moved to a new one while the old one is still alive. Safe for use by any thread.
 */
final class Sessions implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Sessions.class);

    /** How often somebody who waits looks whether the time of the session is over. */
    private static final Duration GLANCE = Duration.ofMillis(500);

    private final Function<Connection.Terms, Connection> opening;
    private Connection current;
    private Optional<Connection> next = Optional.empty();
    private Optional<Connection> former = Optional.empty();
    private boolean closed;

    /**
     * @param opening makes a connection on these terms
     */
    Sessions(Function<Connection.Terms, Connection> opening, Connection.Terms terms) {
        this.opening = opening;
        this.current = opening.apply(terms);
    }

    void start() {
        connection().start();
    }

    private synchronized Connection connection() {
        return current;
    }

    /** Called whenever a connection came or went. */
    synchronized void changed() {
        notifyAll();
    }

    /** The time of the session that is in use, or else the one that will be asked for. */
    synchronized Duration effectiveTtl() {
        return current.live()
                .map(live -> Duration.ofNanos(live.sessionNanos()))
                .orElse(current.terms().session());
    }

    /**
     * How long a lease on this session is valid. The next renewal can move it to a shorter session,
     * and its response can be lost.
     */
    synchronized long leaseNanos(Live live) {
        long usable = Math.min(live.sessionNanos(), effectiveTtl().toNanos());
        return next.map(it -> Math.min(usable, it.terms().session().toNanos())).orElse(usable);
    }

    private synchronized Connection.Terms wanted() {
        return next.orElse(current).terms();
    }

    /** What to tell an operator when the time in use is another than the one asked for. */
    synchronized String difference() {
        Duration granted = effectiveTtl();
        int sign = granted.compareTo(current.terms().session());
        if (sign > 0) {
            return "ZooKeeper's minimum session timeout is "
                    + granted.toMillis()
                    + " ms (minSessionTimeout, or twice tickTime) and is used instead of ttl";
        }
        if (sign < 0) {
            return "ZooKeeper's maximum session timeout is "
                    + granted.toMillis()
                    + " ms and is used instead of ttl; lower ttl, or raise maxSessionTimeout on the"
                    + " servers";
        }
        return next.map(fresh -> fresh.terms().session())
                .filter(asked -> !asked.equals(granted))
                .map(
                        asked ->
                                "ZooKeeper has not yet granted a session with a timeout of "
                                        + asked.toMillis()
                                        + " ms")
                .orElse("");
    }

    synchronized boolean mine(long session) {
        return isOf(Optional.of(current), session) || isOf(next, session) || isOf(former, session);
    }

    private static boolean isOf(Optional<Connection> connection, long session) {
        return connection
                .flatMap(Connection::live)
                .filter(live -> live.session() == session)
                .isPresent();
    }

    /** The connection that there is, for whoever does not want to wait. */
    synchronized Optional<Live> live() {
        return current.live();
    }

    /**
     * Waits for a connection.
     *
     * @throws DcsException.NotApplied if there is none by the deadline; nothing was sent then
     */
    Live live(String what, Deadline deadline) {
        if (deadline.passed()) {
            throw new DcsException.NotApplied(
                    "could not " + what + ": timed out waiting for ZooKeeper");
        }
        Deadline patience = patience(deadline);
        boolean revived = false;
        while (true) {
            Optional<Live> found = found(patience, deadline);
            if (found.isPresent()) {
                return found.get();
            }
            if (!revived || connection().rejected().isEmpty()) {
                connection().revive();
                revived = true;
            }
            synchronized (this) {
                if (current.rejected().isPresent()) {
                    DcsException.Misconfigured why = current.rejected().get();
                    throw new DcsException.Misconfigured(why.getMessage(), why);
                }
                if (closed || deadline.passed()) {
                    throw new DcsException.NotApplied(
                            "could not " + what + ": " + current.failure());
                }
            }
        }
    }

    /**
     * How long a call waits for the next session while the current one works. The lease still has
     * the current timing, and the request needs time too.
     */
    private synchronized Deadline patience(Deadline deadline) {
        return deadline.atMost(wanted().attempt())
                .atMost(current.terms().attempt())
                .atMost(deadline.remaining().dividedBy(2));
    }

    private synchronized Optional<Live> found(Deadline patience, Deadline deadline) {
        long glanceEnd = System.nanoTime() + GLANCE.toNanos();
        while (true) {
            if (next.flatMap(Connection::live).isPresent()) {
                former.ifPresent(Connection::close);
                former = Optional.of(current);
                current = next.get();
                next = Optional.empty();
            }
            if (current.live().isPresent() && (next.isEmpty() || patience.passed())) {
                return current.live();
            }
            long left = Math.min(deadline.remainingNanos(), glanceEnd - System.nanoTime());
            if (next.isPresent() && current.live().isPresent()) {
                left = Math.min(left, patience.remainingNanos());
            }
            if (left <= 0 || closed || current.rejected().isPresent()) {
                return Optional.empty();
            }
            waited(left);
        }
    }

    private void waited(long nanos) {
        try {
            // The extra millisecond keeps a remainder below one from being a wait for ever.
            TimeUnit.NANOSECONDS.timedWait(this, nanos + 1_000_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DcsException.NotApplied("interrupted while waiting for ZooKeeper", e);
        }
    }

    /** Asks for a session on other terms. The one that there is lives on until it is replaced. */
    void ask(Connection.Terms terms) {
        Connection fresh;
        synchronized (this) {
            if (closed || wanted().equals(terms)) {
                return;
            }
            next.ifPresent(Connection::close);
            fresh = opening.apply(terms);
            next = Optional.of(fresh);
        }
        LOG.info(
                "timing settings have changed; requesting a new ZooKeeper session with a timeout of"
                        + " {} s",
                terms.session().toSeconds());
        try {
            fresh.start();
        } catch (RuntimeException e) {
            // It would never connect, and whoever asks again would be taken for served.
            forget(fresh);
            throw e;
        }
    }

    private synchronized void forget(Connection failed) {
        next = next.filter(connection -> connection != failed);
        failed.close();
    }

    /**
     * Nothing is bound to the former session any more, as far as this instance can tell. It is left
     * to expire, for the case that something is.
     */
    synchronized void leaveFormer() {
        former.ifPresent(Connection::close);
        former = Optional.empty();
    }

    @Override
    public synchronized void close() {
        closed = true;
        current.close();
        next.ifPresent(Connection::close);
        former.ifPresent(Connection::close);
        notifyAll();
    }
}
