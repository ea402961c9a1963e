package io.matriarch.dcs.zookeeper;

import io.matriarch.backend.Backoff;
import io.matriarch.backend.Knock;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.net.HostResolver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.zookeeper.client.HostProvider;

/**
 * The servers, in an order of this client's own, one after the other. Names are looked up at each
 * attempt, because addresses behind a name change. Belongs to one handle, whose sending thread
 * calls it.
 *
 * <p>The library gives an attempt to connect the session's time divided by {@link #size}. That is
 * far too long to find out that one of three servers is frozen, hence the size that is told.
 *
 * <p>After an attempt that failed, servers that are away are passed over. While all are, the
 * library is held here, and then sent to the first that is back without its {@link Nap}. Servers
 * that are there and fail, which may be overloaded, are tried at the library's own pace. An attempt
 * that took long, as one at a silent server does, has kept that pace by itself: the next few follow
 * at once. A server that goes on after silence may hang up on a session that it is about to end.
 *
 * <p>If attempts time out at a majority of the servers in a row, the ensemble may be slow rather
 * than frozen. The library cannot change the timeout, so a new handle with twice the timeout is
 * requested, up to {@link #LONGEST_ATTEMPT}.
 */
final class Hosts implements HostProvider {
    /** A second of them. Then the library looks whether it was closed, and tries for itself. */
    static final int LAPS = 20;

    /** A server that has just come back may fail once or twice more. */
    static final int HURRIED = 3;

    /** Enough for a new session when its commit takes 3 s. */
    static final Duration LONGEST_ATTEMPT = Duration.ofSeconds(4);

    /** An attempt of this length has kept the library's pace. */
    private static final Duration PACE = Nap.LONGEST.dividedBy(2);

    /** For a proxy to hang up on a knock that says nothing. */
    private static final Duration LISTENING = Duration.ofMillis(10);

    /** Told of each attempt to connect, on the sending thread. */
    interface Attempts {
        /**
         * @param again whether an attempt before this one came to nothing, and not because all
         *     servers were away
         */
        void next(InetSocketAddress server, boolean again);
    }

    private final List<InetSocketAddress> servers;
    private final int toldSize;
    private final Ticker ticker;
    private final Attempts attempts;
    private final Predicate<InetSocketAddress> away;
    private final Runnable hurry;
    private final Duration session;
    private final Consumer<Duration> requestHandle;

    /** The size from which the library has derived its current timeout. */
    private int size;

    private int timeouts;
    private int hurried;
    private int sinceSlow = HURRIED;
    private boolean begun;
    private boolean naps;
    private int next;
    private int sinceConnected;
    private volatile long attemptAt;

    /**
     * @param slowAttempt the timeout that an earlier handle has requested for this one, if any
     * @param requestHandle receives the timeout that a new handle should have
     */
    Hosts(
            List<InetSocketAddress> servers,
            Connection.Terms terms,
            Optional<Duration> slowAttempt,
            Ticker ticker,
            Attempts attempts,
            Predicate<InetSocketAddress> away,
            Runnable hurry,
            Consumer<Duration> requestHandle) {
        this.servers = new ArrayList<>(servers);
        Collections.shuffle(this.servers);
        // DNS may be gone when a server is first needed.
        servers.forEach(server -> HostResolver.system().resolve(server.getHostString()));
        this.toldSize =
                (int)
                        Math.max(
                                servers.size(),
                                terms.session().toMillis()
                                        / Math.max(1, terms.attempt().toMillis()));
        this.ticker = ticker;
        this.attempts = attempts;
        this.away = away;
        this.hurry = hurry;
        this.size =
                slowAttempt
                        .map(timeout -> (int) Math.max(1, terms.session().dividedBy(timeout)))
                        .orElse(toldSize);
        this.session = terms.session();
        this.requestHandle = requestHandle;
        this.attemptAt = ticker.nanos();
    }

    /** When the newest attempt to connect began. */
    long attemptAt() {
        return attemptAt;
    }

    /** The library asks before its first attempt, and again after each successful one. */
    @Override
    public int size() {
        return begun ? toldSize : size;
    }

    /** Blocks the sending thread while all servers are away, and after each was tried in vain. */
    @Override
    public InetSocketAddress next(long pauseMillis) {
        boolean failed = sinceConnected > 0;
        // After the library's sleep, the duration says nothing about the attempt.
        if (failed && !naps) {
            countTimeout(Duration.ofNanos(ticker.nanos() - attemptAt));
        }
        boolean slow =
                ticker.nanos() - attemptAt >= (naps ? PACE.plus(Nap.LONGEST) : PACE).toNanos();
        sinceSlow = slow ? 0 : Math.min(sinceSlow + 1, HURRIED);
        if (failed && !hurries() && sinceConnected % servers.size() == 0) {
            pause(Math.min(pauseMillis, 100));
        }
        sinceConnected++;
        InetSocketAddress found = failed ? awaited() : following();
        attempts.next(found, failed && hurried == 0);
        if (hurries()) {
            hurry.run();
        }
        naps = begun && !hurries();
        begun = true;
        hurried = Math.max(0, hurried - 1);
        attemptAt = ticker.nanos();
        return found;
    }

    private void countTimeout(Duration lastAttempt) {
        Duration timeout = session.dividedBy(size);
        timeouts = lastAttempt.compareTo(timeout.dividedBy(2)) > 0 ? timeouts + 1 : 0;
        boolean canGrow = size > 1 && timeout.compareTo(LONGEST_ATTEMPT) < 0;
        if (canGrow && timeouts == servers.size() / 2 + 1) {
            requestHandle.accept(
                    Collections.min(List.of(timeout.multipliedBy(2), LONGEST_ATTEMPT)));
        }
    }

    private boolean hurries() {
        return hurried > 0 || sinceSlow < HURRIED;
    }

    private InetSocketAddress awaited() {
        for (int lap = 0; lap < LAPS; lap++) {
            for (int i = 0; i < servers.size(); i++) {
                InetSocketAddress server = following();
                if (!away.test(server)) {
                    return server;
                }
            }
            hurried = HURRIED;
            pause(TimeUnit.NANOSECONDS.toMillis(Backoff.SHORTEST));
        }
        return following();
    }

    private InetSocketAddress following() {
        InetSocketAddress server = servers.get(next);
        next = (next + 1) % servers.size();
        return resolved(server);
    }

    /**
     * Whether it is not there or has no quorum. To ask for the latter over TLS would cost too much.
     */
    static boolean isAway(InetSocketAddress server, boolean encrypted) {
        Optional<String> said =
                encrypted
                        ? Knock.at(server, "", LISTENING)
                        : Knock.at(server, Versions.WORD, Knock.PATIENCE);
        return said.map(text -> text.contains(Versions.NO_QUORUM)).orElse(true);
    }

    static InetSocketAddress resolved(InetSocketAddress server) {
        try {
            // The name stays with the address: TLS compares it with the certificate.
            InetAddress address = HostResolver.system().addresses(server.getHostString()).get(0);
            return new InetSocketAddress(
                    InetAddress.getByAddress(server.getHostString(), address.getAddress()),
                    server.getPort());
        } catch (UnknownHostException e) {
            // The attempt fails with this name in its message, and the next one looks again.
            return server;
        }
    }

    private static void pause(long millis) {
        try {
            // The library asks for the next server and expects to be slowed down here.
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void onConnected() {
        sinceConnected = 0;
        hurried = 0;
        timeouts = 0;
        size = toldSize;
    }

    @Override
    public boolean updateServerList(Collection<InetSocketAddress> list, InetSocketAddress current) {
        // The operator's list holds: the ensemble's own may name addresses that nobody reaches.
        return false;
    }
}
