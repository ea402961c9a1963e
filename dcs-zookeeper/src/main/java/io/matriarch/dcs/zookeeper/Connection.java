package io.matriarch.dcs.zookeeper;

import io.matriarch.backend.ResponseTime;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.curator.CuratorZookeeperClient;
import org.apache.curator.ensemble.fixed.FixedEnsembleProvider;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One Curator client: a session, and after its end the next one, with one and the same requested
 * time. Tells its observer of each connection. Nothing is concluded from a lost connection but that
 * nothing can be sent. Safe for use by any thread.
 */
final class Connection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /**
     * What no connection can change after it was begun.
     *
     * @param session the time that is asked for
     * @param attempt what one attempt to connect may take
     */
    record Terms(Duration session, Duration attempt) {}

    /** Told of changes, on the event thread of the library: must not block. */
    interface Observer {
        /**
         * A connection was established; requests that are sent now come before all others.
         *
         * @param newSession whether the session is new too, so that nothing is watched yet
         */
        void connected(Live live, boolean newSession);

        /** The connection that there was is gone. */
        void changed();
    }

    private final ZooKeeperSettings settings;
    private final TlsStores tls;
    private final Terms terms;
    private final Ticker ticker;
    private final boolean endsSession;
    private final Observer observer;
    private final CuratorZookeeperClient curator;
    private final Pings pings;
    private final ResponseTime commitTime;
    private volatile Optional<Live> live = Optional.empty();
    private volatile Optional<DcsException.Misconfigured> rejected = Optional.empty();
    private final AtomicBoolean refused = new AtomicBoolean();

    /** When the time of a session is over whose connection is gone. */
    private final AtomicReference<Optional<Long>> overAt = new AtomicReference<>(Optional.empty());

    /** A handle has asked to be replaced by one that continues its session with this timeout. */
    private record Replacement(Duration timeout, Handle of) {}

    private final AtomicReference<Optional<Replacement>> replacement =
            new AtomicReference<>(Optional.empty());

    /**
     * @param endsSession whether closing ends the session
     */
    Connection(
            ZooKeeperSettings settings,
            TlsStores tls,
            Terms terms,
            Pings pings,
            ResponseTime commitTime,
            Ticker ticker,
            boolean endsSession,
            Observer observer) {
        this.settings = settings;
        this.tls = tls;
        this.terms = terms;
        this.pings = pings;
        this.commitTime = commitTime;
        this.ticker = ticker;
        this.endsSession = endsSession;
        this.observer = observer;
        int millis = Math.toIntExact(terms.session().toMillis());
        this.curator =
                new CuratorZookeeperClient(
                        this::handle,
                        new FixedEnsembleProvider(settings.connectString(), false),
                        millis,
                        millis,
                        event -> {},
                        // Repeating is for those who know the deadline.
                        (retries, elapsedMillis, sleeper) -> false,
                        false);
    }

    void start() {
        try {
            curator.start();
        } catch (DcsException.Misconfigured e) {
            throw e;
        } catch (Exception e) { // Curator declares no less
            throw new DcsException.Misconfigured(
                    "could not set up the connection to ZooKeeper: "
                            + ErrorText.of(e)
                            + "; check section "
                            + settings.section(),
                    e);
        }
    }

    Terms terms() {
        return terms;
    }

    /** For messages. */
    String servers() {
        return settings.connectString();
    }

    /** Why there is no connection, as far as that is known. */
    String failure() {
        return "no connection to ZooKeeper at "
                + servers()
                + tls.handshakeFailure().map(reason -> " (" + reason + ")").orElse("");
    }

    /** The library knows earlier than its events tell that a connection is gone. */
    Optional<Live> live() {
        return live.filter(known -> known.handle().getState().isConnected());
    }

    /** Why no connection will ever be established with these settings. */
    Optional<DcsException.Misconfigured> rejected() {
        return rejected.or(tls::distrusted);
    }

    /**
     * Begins another session if the time of this one is over. The library would go on asking for
     * it, and each question that arrives is a sign of life: if only the replies are lost, the
     * session and its records would stay for ever. The library also gives up for good when its
     * credentials were rejected, and they may have been corrected since.
     */
    void revive() {
        try {
            if (refused.compareAndSet(true, false)) {
                rejected = Optional.empty();
                startNewSession();
            } else if (givenUp()) {
                LOG.warn(
                        "no response from ZooKeeper at {} within the session timeout; starting a"
                                + " new session",
                        servers());
                startNewSession();
            } else if (replacement.get().isPresent()) {
                curator.reset();
            } else {
                curator.getZooKeeper();
            }
        } catch (DcsException.Misconfigured e) {
            rejected = Optional.of(e);
        } catch (InterruptedException e) {
            // The caller waits next, and so learns of it.
            Thread.currentThread().interrupt();
        } catch (Exception e) { // Curator declares no less
            // Not connected, which the caller finds out and waits for anyway.
            LOG.debug("no connection to ZooKeeper yet: {}", ErrorText.of(e));
        }
    }

    private void startNewSession() throws Exception {
        replacement.set(Optional.empty());
        curator.reset();
    }

    private boolean givenUp() {
        Optional<Long> over = overAt.get();
        return over.filter(end -> end - ticker.nanos() <= 0).isPresent()
                && overAt.compareAndSet(over, Optional.empty());
    }

    private ZooKeeper handle(
            String connectString, int millis, Watcher curatorsWatcher, boolean readOnly)
            throws Exception {
        Optional<Replacement> requested = replacement.getAndSet(Optional.empty());
        Line line = new Line(curatorsWatcher, requested.isPresent());
        ZKClientConfig config = tls.config();
        line.hosts =
                hosts(terms, config, requested.map(Replacement::timeout), line::requestReplacement);
        Optional<Handle> resumed =
                requested.map(Replacement::of).filter(old -> old.getSessionId() != 0);
        Handle handle =
                resumed.isPresent()
                        ? new Handle(connectString, millis, line, line.hosts, config, resumed.get())
                        : new Handle(connectString, millis, line, line.hosts, config, endsSession);
        line.handle.complete(handle);
        for (Map.Entry<String, String> auth : settings.auths().entrySet()) {
            handle.addAuthInfo(auth.getKey(), Stored.bytes(auth.getValue()));
        }
        return handle;
    }

    private Hosts hosts(
            Terms asked,
            ZKClientConfig config,
            Optional<Duration> timeout,
            Consumer<Duration> requestHandle) {
        return new Hosts(
                settings.hosts(),
                asked,
                timeout,
                ticker,
                (server, again) -> tls.beforeAttempt(config, server, again),
                server -> Hosts.isAway(server, settings.tls().isPresent()),
                Nap::skip,
                requestHandle);
    }

    /** What happens to one handle. */
    private final class Line implements Watcher {
        private final Watcher curators;
        private final boolean afterTimeouts;
        private final CompletableFuture<Handle> handle = new CompletableFuture<>();
        private Hosts hosts;
        private boolean before;

        Line(Watcher curators, boolean afterTimeouts) {
            this.afterTimeouts = afterTimeouts;
            this.curators = curators;
        }

        @Override
        public void process(WatchedEvent event) {
            if (event.getType() == Event.EventType.None) {
                switch (event.getState()) {
                    case SyncConnected -> connected();
                    case AuthFailed -> refused();
                    case Expired -> {
                        LOG.warn("the ZooKeeper session has expired; starting a new session");
                        gone();
                        overAt.set(Optional.empty());
                        replacement.set(Optional.empty());
                    }
                    default -> gone();
                }
            }
            curators.process(event);
        }

        /** A handle that has been closed must not bring its session back. */
        void requestReplacement(Duration timeout) {
            Handle mine = handle.join();
            if (!mine.hasLeft()) {
                replacement.set(Optional.of(new Replacement(timeout, mine)));
            }
        }

        private void connected() {
            // The library may report before its constructor has returned.
            Handle mine = handle.join();
            replacement.set(Optional.empty());
            long granted = TimeUnit.MILLISECONDS.toNanos(mine.getSessionTimeout());
            Duration time = Duration.ofNanos(granted);
            Live fresh =
                    new Live(
                            mine,
                            ticker,
                            granted,
                            hosts.attemptAt(),
                            () -> pings.within(time).toNanos(),
                            commitTime);
            boolean newSession = !before;
            if (afterTimeouts && newSession) {
                // Otherwise the first request would time out too, and close this connection.
                commitTime.record(ticker.nanos() - hosts.attemptAt());
            }
            before = true;
            rejected = Optional.empty();
            tls.connected();
            if (newSession) {
                LOG.info(
                        "established ZooKeeper session {} with a timeout of {} ms",
                        Long.toHexString(fresh.session()),
                        mine.getSessionTimeout());
            }
            overAt.set(Optional.empty());
            observer.connected(fresh, newSession);
            live = Optional.of(fresh);
            observer.changed();
            if (newSession && !endsSession) {
                pings.learn(time, this::shortSession);
            }
        }

        /** Of the shortest time that servers grant, for a moment. */
        private Handle shortSession(Watcher watcher) throws IOException {
            Terms brief = new Terms(Pings.SHORT_SESSION, terms.attempt());
            ZKClientConfig config = tls.config();
            return new Handle(
                    servers(),
                    Math.toIntExact(brief.session().toMillis()),
                    watcher,
                    hosts(
                            brief,
                            config,
                            Optional.of(Hosts.LONGEST_ATTEMPT).filter(any -> afterTimeouts),
                            timeout -> {}),
                    config,
                    true);
        }

        private void gone() {
            live.ifPresent(lost -> overAt.set(Optional.of(ticker.nanos() + lost.sessionNanos())));
            live = Optional.empty();
            observer.changed();
        }

        private void refused() {
            rejected = Optional.of(Calls.credentials("", settings.section()));
            refused.set(true);
            gone();
        }
    }

    @Override
    public void close() {
        curator.close();
    }
}
