package io.matriarch.dcs.consul;

import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsListener;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.MemberEntry;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.StoreReport;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * One scope in Consul, through the local agent.
 *
 * <p>Consul promises to keep a session for its ttl only, and ends it after twice that time; so the
 * session has half the ttl of the configuration. It ends a session at once when an operator does,
 * or when a health check that the operator bound to it fails: a lease may end early.
 */
final class ConsulDcs implements Dcs {
    /** The parts that only a member has: they need a session. */
    private record Membership(
            Session session, MemberRecord record, LeaderRecord leader, ServiceRecord service) {}

    /**
     * What a reload applies. Another data center is another store: a member that went there before
     * the others would find nobody leading.
     */
    private static final Set<String> RELOADED =
            Set.of(
                    "token",
                    "consistency",
                    "register_service",
                    "service_tags",
                    "service_check_interval",
                    "service_check_tls_server_name");

    /** Which store it is. */
    private static final Set<String> PLACE = Set.of("host", "port", "scheme", "url", "dc");

    private final Scope scope;
    private final Keys keys;
    private final Ticker ticker;
    private final ConsulSettings section;
    private final Tls tls;
    private final Calls calls;
    private final ServerStatus servers;
    private final KeyValues store;
    private final Entries entries;
    private final Memory memory = new Memory();
    private final Freshness freshness;
    private final ScopeWatch watch;
    private final Optional<Membership> membership;
    private volatile DcsSettings settings;
    private volatile ConsulSettings.Access access;

    private ConsulDcs(DcsConfig config, ConsulSettings section, DcsListener listener) {
        this.scope = config.scope();
        this.keys = new Keys(scope);
        this.ticker = config.ticker();
        this.settings = config.settings();
        this.section = section;
        this.access = section.access();
        this.tls = new Tls(section.tls());
        Agent agent = agent("calls");
        this.calls = new Calls(agent, access.datacenter());
        this.servers = new ServerStatus(agent, section.agent(), access.datacenter());
        // A tool shows what is, whatever the daemons may do with.
        this.freshness =
                new Freshness(
                        config.member().isPresent()
                                ? () -> access.consistency()
                                : () -> ConsulSettings.Consistency.CONSISTENT,
                        memory::clear);
        this.store = new KeyValues(calls, freshness);
        this.entries = new Entries(keys, store, memory);
        this.watch =
                new ScopeWatch(
                        keys,
                        agent("watch"),
                        access.datacenter(),
                        calls::readTimeout,
                        ticker,
                        listener);
        this.membership = config.member().map(this::membership);
        applyTiming(config.settings());
    }

    static ConsulDcs open(DcsConfig config, DcsListener listener) {
        ConsulDcs dcs = new ConsulDcs(config, ConsulSettings.of(config.section()), listener);
        dcs.watch.start();
        return dcs;
    }

    private Agent agent(String purpose) {
        Address address = section.agent();
        Connections connections = new Connections(address.tls(), tls);
        return new Agent(purpose, address, () -> access.token(), connections);
    }

    private Membership membership(String name) {
        Session session =
                new Session(
                        calls, ticker, scope.name() + "-" + name, section.checks(), settings.ttl());
        MemberRecord record = new MemberRecord(name, keys, store, session, memory);
        return new Membership(
                session,
                record,
                new LeaderRecord(name, keys, calls, store, session, record, memory, ticker),
                new ServiceRecord(scope.name(), name, section.registration(), calls));
    }

    @Override
    public DcsTraits traits() {
        Duration wanted = membership.map(m -> m.session().wantedTtl()).orElse(settings.ttl());
        Duration effective = membership.map(m -> m.session().effectiveTtl()).orElse(settings.ttl());
        Duration smallest =
                membership
                        .map(m -> m.session().smallestTtl())
                        .orElse(Session.USUAL_SMALLEST.multipliedBy(2));
        String granted =
                effective.compareTo(wanted) > 0
                        ? "Consul's minimum session TTL raises ttl to "
                                + effective.toSeconds()
                                + " s"
                        : "the Consul session TTL is half of ttl, because Consul expires a session"
                                + " after twice its TTL";
        String note =
                granted
                        + "; Consul may invalidate a session earlier"
                        + (freshness.linearizable() ? "" : ", and reads may be stale");
        return new DcsTraits(effective, smallest, true, freshness.linearizable(), note);
    }

    @Override
    public Snapshot read(Scope wanted, Deadline deadline) {
        return answered(
                () -> wanted.equals(scope) ? readOwn(deadline) : readOther(wanted, deadline));
    }

    private Snapshot readOwn(Deadline deadline) {
        long sentAt = ticker.nanos();
        KeyValues.Listing listing = freshness.read(parameter -> list(keys, parameter, deadline));
        Snapshot snapshot = snapshot(keys, listing, sentAt);
        remember(listing);
        return snapshot;
    }

    private Snapshot readOther(Scope wanted, Deadline deadline) {
        Keys others = new Keys(wanted);
        long sentAt = ticker.nanos();
        return snapshot(others, list(others, Optional.of(KeyValues.CONSISTENT), deadline), sentAt);
    }

    private KeyValues.Listing list(Keys of, Optional<String> consistency, Deadline deadline) {
        Ask ask = KeyValues.list(of.folder());
        return KeyValues.listing(
                calls.call(
                        "read the cluster state",
                        Calls.Repeat.HARMLESS,
                        consistency.map(ask::with).orElse(ask),
                        deadline));
    }

    private static Snapshot snapshot(Keys keys, KeyValues.Listing listing, long sentAt) {
        Map<EntryKind, Entry> entries = new EnumMap<>(EntryKind.class);
        TreeMap<String, Entry> members = new TreeMap<>();
        listing.keys()
                .forEach(
                        (key, stored) -> {
                            String relative = keys.relative(key);
                            EntryKind.ofKey(relative)
                                    .ifPresent(
                                            kind -> {
                                                if (kind == EntryKind.MEMBER) {
                                                    members.put(
                                                            relative.substring(kind.key().length()),
                                                            stored.entry(kind));
                                                } else {
                                                    entries.put(kind, stored.entry(kind));
                                                }
                                            });
                        });
        return new Snapshot(entries, members, sentAt);
    }

    private void remember(KeyValues.Listing listing) {
        for (EntryKind kind : EntryKind.values()) {
            String key = keys.of(kind);
            memory.saw(key, Optional.ofNullable(listing.keys().get(key)));
        }
        membership.ifPresent(
                m -> {
                    String key = m.record().key();
                    memory.saw(key, Optional.ofNullable(listing.keys().get(key)));
                });
    }

    @Override
    public Outcome<Lease> acquire(Snapshot judged, Deadline deadline) {
        Membership me = member();
        return answered(
                () -> me.leader().claim("acquire the leader lease", LeaderUpdate.NONE, deadline));
    }

    @Override
    public Outcome<Lease> renew(Snapshot seen, LeaderUpdate update, Deadline deadline) {
        Membership me = member();
        return answered(() -> me.leader().claim("renew the leader lease", update, deadline));
    }

    @Override
    public Outcome<Outcome.Done> release(
            Lease lease, Optional<Value> lastStatus, Deadline deadline) {
        Membership me = member();
        return answered(() -> me.leader().release(lastStatus, deadline));
    }

    @Override
    public Outcome<Outcome.Done> touch(MemberEntry entry, Deadline deadline) {
        Membership me = member();
        return answered(
                () -> {
                    me.record().touch(entry, renewedAsLeader(), deadline);
                    me.service().keep(entry, me.session().sessionTtl(), deadline);
                    return Outcome.done();
                });
    }

    /**
     * The leader's session, if it outlasts the next touch. Renewing it between the regular renewals
     * would only make a failover wait longer for its expiry.
     */
    private Optional<String> renewedAsLeader() {
        // A fenced leader makes no further claim, so only a read shows that it has lost the key.
        Optional<Stored> leaderKey = memory.last(keys.of(EntryKind.LEADER));
        return member().session()
                .lasting(settings.loopWait().plus(settings.retryTimeout()))
                .filter(id -> member().leader().holds())
                .filter(id -> leaderKey.filter(key -> key.heldBy(id)).isPresent());
    }

    @Override
    public Outcome<Version> write(
            EntryKind kind, Optional<Value> value, Guard guard, Deadline deadline) {
        return answered(() -> entries.write(kind, value, guard, deadline));
    }

    @Override
    public Outcome<Outcome.Done> purge(Deadline deadline) {
        Ask everything = Ask.delete("/v1/kv/" + Ask.encodedPath(keys.folder())).with("recurse");
        return answered(
                () -> {
                    Answer answer =
                            calls.call(
                                    "remove the cluster's keys",
                                    Calls.Repeat.HARMLESS,
                                    everything,
                                    deadline);
                    if (!answer.ok()) {
                        throw new StoreRejected(answer);
                    }
                    freshness.deleted();
                    return Outcome.done();
                });
    }

    /** An error that no operation could act on is no answer either. */
    private static <T> T answered(Supplier<T> operation) {
        try {
            return operation.get();
        } catch (StoreRejected e) {
            throw e.noAnswer();
        }
    }

    private Membership member() {
        return membership.orElseThrow(
                () ->
                        new IllegalStateException(
                                "a read-only client cannot hold the leader lease or write a member"
                                        + " key"));
    }

    @Override
    public void reconfigure(DcsSettings changed) {
        settings = changed;
        membership.ifPresent(m -> m.session().ttl(changed.ttl()));
        applyTiming(changed);
    }

    @Override
    public Set<String> reload(Section inForce, Section wanted) {
        ConsulSettings before = ConsulSettings.of(inForce);
        ConsulSettings now = ConsulSettings.of(wanted);
        Set<String> waiting = new TreeSet<>(wanted.differences(inForce));
        if (!Collections.disjoint(waiting, PLACE)) {
            // The token may be one of the store that is not used yet.
            return waiting;
        }
        waiting.removeAll(RELOADED);
        access = now.access();
        if (!before.registration().equals(now.registration())
                || !before.access().token().equals(now.access().token())) {
            membership.ifPresent(m -> m.service().registration(now.registration()));
        }
        return waiting;
    }

    @Override
    public StoreReport report(Deadline deadline) {
        return servers.report(deadline);
    }

    private void applyTiming(DcsSettings timing) {
        calls.timing(timing.retryTimeout());
        watch.timing(timing.loopWait());
    }

    @Override
    public void close() {
        watch.close();
        calls.close();
    }
}
