package io.matriarch.dcs.zookeeper;

import io.matriarch.backend.ResponseTime;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsListener;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.MemberEntry;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.StoreReport;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Optional;

/**
 * One scope in ZooKeeper. An expired session is ended by the ensemble's leader within a tick; after
 * an election all sessions get their full time once more. Both are late, never early.
 */
final class ZooKeeperDcs implements Dcs {
    /** Twice the tick of two seconds that servers have by default. */
    private static final Duration SMALLEST_TTL = Duration.ofSeconds(4);

    /** The least that an attempt to connect is given. */
    private static final Duration LEAST_ATTEMPT = Duration.ofMillis(500);

    /** The parts that only a member has: they need a session. */
    private record Membership(MemberRecord record, LeaderRecord leader, LeaseKeeper keeper) {}

    private final ZooKeeperSettings section;
    private final Scope scope;
    private final int servers;
    private final TlsStores tls;
    private final Pings pings = new Pings();
    private final Sessions sessions;
    private final Calls calls;
    private final Entries entries;
    private final Reader reader;
    private final Versions versions;
    private final Optional<Membership> membership;

    private ZooKeeperDcs(DcsConfig config, ZooKeeperSettings section, DcsListener listener) {
        this.section = section;
        this.scope = section.belowChroot(config.scope());
        this.servers = section.hosts().size();
        Ticker ticker = config.ticker();
        Paths paths = new Paths(scope);
        ScopeWatch watch = new ScopeWatch(paths, listener);
        this.tls = new TlsStores(section);
        this.versions = new Versions(section, tls);
        Observing observing = new Observing(watch);
        ResponseTime commitTime = new ResponseTime(ticker);
        this.sessions =
                new Sessions(
                        terms ->
                                new Connection(
                                        section,
                                        tls,
                                        terms,
                                        pings,
                                        commitTime,
                                        ticker,
                                        config.member().isEmpty(),
                                        observing),
                        terms(config.settings()));
        observing.sessions = sessions;
        this.calls =
                new Calls(
                        sessions,
                        ticker,
                        commitTime,
                        config.settings().retryTimeout(),
                        servers,
                        section.section());
        Folders folders = new Folders(section.acl());
        this.entries = new Entries(paths, calls, folders);
        this.reader = new Reader(calls, ticker);
        this.membership = config.member().map(name -> membership(name, paths, folders, ticker));
    }

    /** Ends a circle: the connections that sessions open tell the sessions of changes. */
    private static final class Observing implements Connection.Observer {
        private final ScopeWatch watch;
        private volatile Sessions sessions;

        Observing(ScopeWatch watch) {
            this.watch = watch;
        }

        @Override
        public void connected(Live live, boolean newSession) {
            watch.connected(live, newSession);
        }

        @Override
        public void changed() {
            sessions.changed();
        }
    }

    /**
     * Enough attempts within one operation to reach a good server after all others; and within one
     * nap of the loop, because by then a watch that broke has to tell again (N4). The library may
     * wait for up to a second before an attempt: see {@link Hosts}.
     */
    private Connection.Terms terms(DcsSettings timing) {
        Duration operation = timing.retryTimeout();
        Duration nap = timing.loopWait();
        Duration shorter = operation.compareTo(nap) < 0 ? operation : nap;
        Duration part = shorter.dividedBy(servers + 1L);
        return new Connection.Terms(
                timing.ttl(), part.compareTo(LEAST_ATTEMPT) > 0 ? part : LEAST_ATTEMPT);
    }

    static ZooKeeperDcs open(DcsConfig config, DcsListener listener) {
        ZooKeeperDcs dcs =
                new ZooKeeperDcs(config, ZooKeeperSettings.of(config.section()), listener);
        dcs.start();
        return dcs;
    }

    private void start() {
        sessions.start();
        membership.ifPresent(m -> m.keeper().start(m.leader()::lapse));
    }

    private Membership membership(String name, Paths paths, Folders folders, Ticker ticker) {
        LeaseKeeper keeper = new LeaseKeeper(sessions, ticker);
        MemberRecord record = new MemberRecord(name, paths, calls, folders);
        return new Membership(
                record, new LeaderRecord(paths, calls, sessions, record, folders, keeper), keeper);
    }

    @Override
    public DcsTraits traits() {
        Duration effective = sessions.effectiveTtl();
        String note = sessions.difference();
        Duration smallest = effective.compareTo(SMALLEST_TTL) < 0 ? effective : SMALLEST_TTL;
        return new DcsTraits(effective, smallest, false, true, note);
    }

    @Override
    public Snapshot read(Scope wanted, Deadline deadline) {
        return reader.read(section.belowChroot(wanted), deadline);
    }

    @Override
    public Outcome<Lease> acquire(Snapshot judged, Deadline deadline) {
        return member().leader().claim("acquire the leader lease", LeaderUpdate.NONE, deadline);
    }

    @Override
    public Outcome<Lease> renew(Snapshot seen, LeaderUpdate update, Deadline deadline) {
        return member().leader().claim("renew the leader lease", update, deadline);
    }

    @Override
    public Outcome<Outcome.Done> release(
            Lease lease, Optional<Value> lastStatus, Deadline deadline) {
        return member().leader().release(lastStatus, deadline);
    }

    @Override
    public Outcome<Outcome.Done> touch(MemberEntry me, Deadline deadline) {
        long session = member().record().touch(me, deadline);
        if (member().leader().boundOnlyTo(session)) {
            sessions.leaveFormer();
        }
        return Outcome.done();
    }

    @Override
    public Outcome<Version> write(
            EntryKind kind, Optional<Value> value, Guard guard, Deadline deadline) {
        return entries.write(kind, value, guard, deadline);
    }

    @Override
    public Outcome<Outcome.Done> purge(Deadline deadline) {
        Purge purge = new Purge();
        calls.call(
                "remove the cluster's keys",
                deadline,
                purge::wrote,
                round -> purge.round(round, scope.path()));
        return Outcome.done();
    }

    private Membership member() {
        return membership.orElseThrow(
                () ->
                        new IllegalStateException(
                                "a read-only client cannot hold the leader lease or write a member"
                                        + " key"));
    }

    @Override
    public StoreReport report(Deadline deadline) {
        return versions.report(deadline);
    }

    @Override
    public void reconfigure(DcsSettings changed) {
        calls.retryTimeout(changed.retryTimeout());
        sessions.ask(terms(changed));
    }

    @Override
    public void close() {
        membership.ifPresent(m -> m.keeper().close());
        sessions.close();
        pings.close();
        tls.close();
    }
}
