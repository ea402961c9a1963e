package io.matriarch.dcs.etcd;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.matriarch.backend.WatchThread;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsListener;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Ticker;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the scope and tells the listener. One thread starts a watch, asks it for a sign of life
 * at intervals, and starts another one at the revision after the last event as soon as it ends, is
 * silent, or its connection is thrown away. The library resumes watches on its own, but not always,
 * and never on another endpoint; so its attempts are cut short and all restarts happen here.
 *
 * <p>A new watch is announced by one hint without a kind: it covers what was changed between a
 * snapshot and the start of the first watch, and wakes a member that lost sight of the store.
 */
final class ScopeWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ScopeWatch.class);

    private static final Duration SHORTEST_CHECK = Duration.ofSeconds(1);

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    /** A busy machine may keep a sound server's answer waiting for less. */
    private static final Duration LEAST_PATIENCE = Duration.ofSeconds(2);

    private final Keys keys;
    private final Calls calls;
    private final Connections connections;
    private final Topology topology;
    private final Ticker ticker;
    private final LongPredicate ownLease;
    private final WatchThread thread;
    private volatile Duration ttl = Duration.ofSeconds(30);

    /**
     * How long the watch's connection may be silent before it is probed. Together with {@link
     * #patience} that is a quarter of the ttl, after which a frozen endpoint is left.
     */
    private volatile Duration check;

    /** How long a sign of life may take. */
    private volatile Duration patience = LEAST_PATIENCE;

    /** Used by the watch's thread, and by a stream's callbacks while that stream is the current. */
    private volatile long next;

    private volatile Optional<String> leader = Optional.empty();

    /** Whether name services are to be asked before the next watch. Of its thread alone. */
    private boolean unresolved = true;

    /** The etcd cluster that {@link #next} is a revision of. Only the watch's thread uses it. */
    private long clusterId = ClusterIdentity.UNKNOWN;

    ScopeWatch(
            Keys keys,
            Calls calls,
            Connections connections,
            Topology topology,
            Ticker ticker,
            LongPredicate ownLease,
            DcsListener listener) {
        this.ownLease = ownLease;
        this.keys = keys;
        this.calls = calls;
        this.connections = connections;
        this.topology = topology;
        this.ticker = ticker;
        this.check = SHORTEST_CHECK;
        this.thread = new WatchThread("etcd", listener);
    }

    void start() {
        thread.start(this::watchUntilItEnds);
    }

    void timing(Duration ttl) {
        this.ttl = ttl;
        patience = Collections.max(List.of(ttl.dividedBy(15), LEAST_PATIENCE));
        check = Collections.max(List.of(ttl.dividedBy(4).minus(patience), SHORTEST_CHECK));
    }

    private Duration watchUntilItEnds() throws InterruptedException {
        try {
            if (unresolved) {
                topology.resolve();
                unresolved = false;
            }
            watchOnce();
        } catch (DcsException | StoreRejected e) {
            LOG.debug("could not watch etcd: {}", e.getMessage());
            unresolved = true;
        }
        return WatchThread.PAUSE;
    }

    private void watchOnce() throws InterruptedException {
        lookAround(Deadline.after(ticker, REQUEST_TIMEOUT));
        Stream stream = open(Deadline.after(ticker, REQUEST_TIMEOUT));
        try {
            thread.tell(Set.of());
            topology.discover();
            supervise(stream);
        } finally {
            stream.close();
        }
    }

    /** Closes the streams that were overtaken, because two would report each change twice. */
    private Stream open(Deadline deadline) {
        List<Stream> begun = new ArrayList<>();
        Optional<Stream> winner = Optional.empty();
        try {
            winner =
                    Optional.of(
                            calls.call(
                                    "watch the cluster state",
                                    Calls.Repeat.WATCH,
                                    deadline,
                                    client -> {
                                        Stream stream = new Stream(client);
                                        begun.add(stream);
                                        return stream.open();
                                    }));
            return winner.get();
        } finally {
            winner.ifPresent(begun::remove);
            begun.forEach(Stream::close);
        }
    }

    /** Finds where to start if nothing was seen yet, or if etcd was restored or replaced. */
    private void lookAround(Deadline deadline) {
        GetResponse now =
                calls.call(
                        "read the current revision",
                        Calls.Repeat.READ,
                        deadline,
                        client -> client.getKVClient().get(keys.of(EntryKind.LEADER)));
        long revision = now.getHeader().getRevision();
        if (next == 0 || next > revision + 1 || now.getHeader().getClusterId() != clusterId) {
            clusterId = now.getHeader().getClusterId();
            next = revision + 1;
            leader = Stored.first(now).map(Stored::text);
        }
    }

    private void supervise(Stream stream) throws InterruptedException {
        long discovered = ticker.nanos();
        // At once, so that a server which freezes soon is known to answer while it lives.
        do {
            if (!stream.answers()) {
                LOG.warn("etcd is not responding on the watch connection; reconnecting");
                connections.discard(stream.client);
                return;
            }
            if (ticker.nanos() - discovered > ttl.multipliedBy(10).toNanos()) {
                discovered = ticker.nanos();
                topology.discover();
            }
        } while (awaitSilence(stream));
    }

    /**
     * Waits until the next probe is due. Any response on the connection shows that the server is
     * alive, but the stream itself is still probed twice per ttl.
     *
     * @return false if the stream has ended
     */
    private boolean awaitSilence(Stream stream) throws InterruptedException {
        Deadline latest = Deadline.after(System::nanoTime, ttl.dividedBy(2));
        long wait = check.toNanos();
        while (!stream.ended.await(Math.min(wait, latest.remainingNanos()), TimeUnit.NANOSECONDS)) {
            wait = check.minus(connections.silentFor(stream.client)).toNanos();
            if (wait <= 0 || latest.passed()) {
                return true;
            }
        }
        return false;
    }

    /** The thread ends when its connection does, which the owner closes. */
    @Override
    public void close() {
        thread.close();
    }

    /** One watch on one connection. Callbacks come from the library's threads. */
    private final class Stream implements Watch.Listener {
        private final Client client;
        private final CountDownLatch ended = new CountDownLatch(1);
        private final CompletableFuture<Stream> opened = new CompletableFuture<>();
        private final AtomicBoolean closed = new AtomicBoolean();
        private volatile Watch.Watcher watcher;

        /** Falls with whatever comes on this stream, its end too. */
        private volatile CountDownLatch heard = new CountDownLatch(1);

        /** Whether etcd has responded to a progress request on this stream. */
        private volatile boolean reportsProgress;

        Stream(Client client) {
            this.client = client;
        }

        CompletableFuture<Stream> open() {
            connections.watchOn(client);
            WatchOption option =
                    WatchOption.builder()
                            .isPrefix(true)
                            .withRevision(next)
                            .withCreateNotify(true)
                            .withRequireLeader(true)
                            .build();
            watcher = client.getWatchClient().watch(keys.prefix(), option, this);
            opened.whenComplete(
                    (stream, failure) -> {
                        if (failure != null) {
                            close();
                        }
                    });
            return opened;
        }

        /** Asks for a sign of life and waits for it. An end is no silence. */
        boolean answers() throws InterruptedException {
            heard = new CountDownLatch(1);
            if (ended.getCount() == 0) {
                return true;
            }
            watcher.requestProgress();
            if (!reportsProgress) {
                probeByReading(heard);
            }
            // A read that ends during the first wait may show that all of etcd is slow.
            return heard.await(patience.toNanos(), TimeUnit.NANOSECONDS)
                    || heard.await(probeTimeoutNanos() - patience.toNanos(), TimeUnit.NANOSECONDS);
        }

        private long probeTimeoutNanos() {
            return Math.max(patience.toNanos(), calls.responseTimeoutNanos());
        }

        /**
         * etcd ignores a progress request while the watch is catching up. Since 3.4.38, 3.5.22 and
         * 3.6.2 it also ignores one until the start revision has been written, which may never
         * happen on an idle cluster. A read on the same connection shows that the server is alive.
         */
        private void probeByReading(CountDownLatch responded) {
            GetOption anyState = GetOption.builder().withSerializable(true).build();
            new Attempt(probeTimeoutNanos())
                    .start(() -> client.getKVClient().get(keys.of(EntryKind.LEADER), anyState))
                    .whenComplete(
                            (response, failure) -> {
                                if (failure == null || Fault.of(failure) != Fault.UNREACHABLE) {
                                    responded.countDown();
                                } else {
                                    LOG.debug(
                                            "a read on the etcd watch connection failed", failure);
                                }
                            });
        }

        private void end() {
            ended.countDown();
            heard.countDown();
        }

        /** Only once: a later stream may use the same client. */
        void close() {
            if (closed.getAndSet(true)) {
                return;
            }
            end();
            Watch.Watcher mine = watcher;
            if (mine != null) {
                mine.close();
            }
            connections.unwatch(client);
        }

        @Override
        public void onNext(WatchResponse response) {
            if (calls.isOtherCluster(response.getHeader().getClusterId())) {
                onError(new IllegalStateException("the watch is on another etcd cluster"));
                return;
            }
            connections.responded(client);
            heard.countDown();
            if (response.isCreatedNotify()) {
                opened.complete(this);
            } else if (response.isProgressNotify()) {
                reportsProgress = true;
            } else if (ended.getCount() > 0) {
                changed(response);
            }
        }

        private void changed(WatchResponse response) {
            Set<EntryKind> hint = EnumSet.noneOf(EntryKind.class);
            for (WatchEvent event : response.getEvents()) {
                KeyValue kv = event.getKeyValue();
                next = Math.max(next, kv.getModRevision() + 1);
                keys.kind(kv.getKey()).filter(kind -> matters(kind, event)).ifPresent(hint::add);
            }
            if (!hint.isEmpty()) {
                thread.tell(hint);
            }
        }

        private boolean matters(EntryKind kind, WatchEvent event) {
            boolean deleted = event.getEventType() == WatchEvent.EventType.DELETE;
            switch (kind) {
                case LEADER:
                    // A record that was only bound to another lease names whom it named before.
                    Optional<String> before = leader;
                    leader =
                            deleted
                                    ? Optional.empty()
                                    : Optional.of(
                                            event.getKeyValue()
                                                    .getValue()
                                                    .toString(StandardCharsets.UTF_8));
                    // A read after this member's own write would only delay its promotion.
                    boolean own = ownLease.test(event.getKeyValue().getLease());
                    return deleted || !leader.equals(before) && !own;
                case MEMBER:
                    // Members rewrite their records all the time; who is there changes rarely.
                    return deleted || event.getKeyValue().getVersion() == 1;
                case CONFIG:
                case FAILOVER:
                case SYNC:
                case INITIALIZE:
                    return true;
                default:
                    return false;
            }
        }

        @Override
        public void onError(Throwable failure) {
            if (Fault.of(failure) == Fault.COMPACTED) {
                LOG.warn(
                        "etcd has compacted the watched revision; restarting the watch at the"
                                + " current revision");
                next = 0;
            } else {
                LOG.debug("the watch on etcd ended", failure);
            }
            opened.completeExceptionally(failure);
            end();
        }

        @Override
        public void onCompleted() {
            opened.completeExceptionally(new IllegalStateException("the watch was closed"));
            end();
        }
    }
}
