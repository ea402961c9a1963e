package io.matriarch.conformance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.conformance.StoreControl.Ability;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsListener;
import io.matriarch.spi.DcsProvider;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.Value;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What one test works with: clients on a scope of its own, faults that are undone, and times.
 * Closed after each test. Clients may be opened by any thread.
 */
final class Bench implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Bench.class);
    private static final Duration CLEAN_UP = Duration.ofSeconds(10);
    private static final Duration WARM_UP = Duration.ofSeconds(20);

    /**
     * The durations that the author of the plug-in chose; see {@link DcsConformance}.
     *
     * @param margin added to the time limits on a busy machine; zero by default
     */
    record Timing(
            Duration ttl,
            Duration slack,
            Duration loopWait,
            Duration timeout,
            Duration shortTimeout,
            Duration margin) {
        /** The time limit of a call that is expected to succeed. */
        Duration callLimit() {
            return timeout.plus(margin);
        }

        DcsSettings settings() {
            return settings(ttl);
        }

        DcsSettings withLongTtl() {
            return settings(ttl.plusSeconds(20));
        }

        DcsSettings settings(Duration otherTtl) {
            return new DcsSettings(otherTtl, loopWait, callLimit());
        }
    }

    /**
     * What the store allows.
     *
     * @param namespaces the folder of the random ones
     * @param unwritable a value that it rejects
     * @param unknownMembers whether it may know none of the kit's members, and have no record for
     *     them
     * @param memberRecordsStay whether it is declared that these may outlive their processes
     * @param memberRecordsEarlier whether it is declared that a snapshot may show earlier ones
     * @param ttlMayBeLimited whether it is declared that it may grant less than is wanted
     */
    record Limits(
            String namespaces,
            Value unwritable,
            boolean unknownMembers,
            boolean memberRecordsStay,
            boolean memberRecordsEarlier,
            boolean ttlMayBeLimited) {}

    private final DcsProvider provider;
    private final Section section;
    private final StoreControl control;
    private final Timing timing;
    private final Limits limits;
    private final Evidence evidence;
    private final KeyLifetimes lifetimes;
    private final CallLog calls;

    /** A letter first, as names of Services have it (Kubernetes with Endpoints). */
    private final String random = "k" + UUID.randomUUID().toString().substring(0, 8);

    private final Set<Scope> scopes = new LinkedHashSet<>();
    private final List<Client> clients = new ArrayList<>();
    private final Deque<Runnable> undo = new ArrayDeque<>();

    Bench(
            DcsProvider provider,
            Section section,
            StoreControl control,
            Timing timing,
            Limits limits) {
        this.provider = provider;
        this.section = section;
        this.control = control;
        this.timing = timing;
        this.limits = limits;
        this.evidence = new Evidence(timing.timeout());
        this.lifetimes = new KeyLifetimes(timing.ttl());
        this.calls = new CallLog(evidence, lifetimes);
    }

    KeyLifetimes lifetimes() {
        return lifetimes;
    }

    CallLog calls() {
        return calls;
    }

    Evidence evidence() {
        return evidence;
    }

    Timing timing() {
        return timing;
    }

    Value unwritable() {
        return limits.unwritable();
    }

    boolean unknownMembers() {
        return limits.unknownMembers();
    }

    boolean memberRecordsStay() {
        return limits.memberRecordsStay();
    }

    boolean memberRecordsEarlier() {
        return limits.memberRecordsEarlier();
    }

    boolean ttlMayBeLimited() {
        return limits.ttlMayBeLimited();
    }

    StoreControl control() {
        return control;
    }

    DcsProvider provider() {
        return provider;
    }

    /** The section that reaches the store on the direct way. */
    Section section() {
        return section;
    }

    /**
     * Another bench for the same store, in a namespace of its own, with another ttl and no margin.
     */
    Bench another(Duration ttl) {
        Timing other =
                new Timing(
                        ttl,
                        timing.slack(),
                        timing.loopWait(),
                        timing.timeout(),
                        timing.shortTimeout(),
                        Duration.ZERO);
        return new Bench(provider, section, control, other, limits);
    }

    /** Skips the test unless the author can do this to the store. */
    StoreControl require(Ability ability) {
        assumeTrue(
                control.abilities().contains(ability),
                () -> "not tested: " + control.whyNot(ability));
        return control;
    }

    /** Skips the test if a record was refused because the store does not know its member. */
    Outcome<Outcome.Done> requireKnown(Outcome<Outcome.Done> touched) {
        if (touched instanceof Outcome.Refused<Outcome.Done> refused) {
            assumeTrue(
                    !isOfNoKnownMember(refused),
                    () -> "not tested: the DCS rejects member keys of the test members");
        }
        return touched;
    }

    /** Whether this refuses a record because the store does not know its member. */
    boolean isOfNoKnownMember(Outcome.Refused<?> refused) {
        return limits.unknownMembers() && refused.reason() == Outcome.Refusal.MISSING;
    }

    boolean offers(Ability ability) {
        return control.abilities().contains(ability);
    }

    /** The scope that a test works in. */
    Scope scope() {
        return scope("batman");
    }

    /** Its name is random too: not every store has a place for the namespace (Kubernetes). */
    synchronized Scope scope(String name) {
        Scope scope = new Scope(limits.namespaces() + "/" + random, random + "-" + name);
        scopes.add(scope);
        return scope;
    }

    /** A client that is a member of {@link #scope()}. */
    Client member(String name) {
        return open(Optional.of(name), scope(), section);
    }

    /** A client that is a member of {@link #scope()} and reaches the store over a link. */
    Client member(String name, Link link) {
        return open(Optional.of(name), scope(), link.section());
    }

    Client member(String name, Scope scope) {
        return open(Optional.of(name), scope, section);
    }

    Client member(String name, Scope scope, DcsSettings settings) {
        return open(Optional.of(name), scope, section, settings);
    }

    /** A member that another copy of the plug-in opens. */
    Client member(String name, DcsProvider copy) {
        return open(copy, config(Optional.of(name), scope(), section));
    }

    /** A member whose lease and key outlast a test without a renewal, also on a busy machine. */
    Client memberWithLongTtl(String name) {
        return member(name, scope(), timing.withLongTtl());
    }

    Client memberWithLongTtl(String name, Link link) {
        return open(Optional.of(name), scope(), link.section(), timing.withLongTtl());
    }

    /** A read-only client of {@link #scope()}. */
    Client reader() {
        return open(Optional.empty(), scope(), section);
    }

    /** A read-only client with another section. */
    Client reader(Section other) {
        return open(Optional.empty(), scope(), other);
    }

    /** A client of {@link #scope()} whose closing is the caller's. */
    Dcs open(Optional<String> member, Section from, DcsListener listener) {
        return provider.open(config(member, scope(), from), listener);
    }

    private Client open(Optional<String> member, Scope scope, Section from) {
        return open(member, scope, from, timing.settings());
    }

    Client open(Optional<String> member, Scope scope, Section from, DcsSettings settings) {
        return open(provider, new DcsConfig(scope, member, from, settings, Ticker.system()));
    }

    private Client open(DcsProvider plugin, DcsConfig config) {
        Hints hints = new Hints(timing.margin());
        Dcs dcs = calls.recording(config, plugin.open(config, hints));
        Client client = new Client(dcs, config, hints, this);
        synchronized (this) {
            clients.add(client);
        }
        return client;
    }

    private DcsConfig config(Optional<String> member, Scope scope, Section from) {
        return new DcsConfig(scope, member, from, timing.settings(), Ticker.system());
    }

    /**
     * Loading a client library can take longer than a call may. A test reports any failure itself.
     */
    void warmUp() {
        try (Dcs dcs = open(Optional.empty(), section, hint -> {})) {
            dcs.read(scope(), Deadline.after(Ticker.system(), WARM_UP));
        } catch (RuntimeException e) {
            LOG.warn("could not read from the DCS before the first test: {}", e.toString());
        }
    }

    /** A link that is healed and closed at the end. */
    Link link() {
        Link link = require(Ability.LINK).link();
        undo.push(link::close);
        undo.push(link::heal);
        return link;
    }

    /** The same, for faults that only a fault proxy can inject. */
    ProxyLink proxyLink() {
        Link link = link();
        assumeTrue(
                link instanceof ProxyLink, "not tested: the link does not come from Link.through");
        return (ProxyLink) link;
    }

    /**
     * A connected member whose replies are a little late, if links are offered. That widens the gap
     * between two requests of one call, so that other clients get in between.
     */
    Client distantMember(String name, Duration delay) {
        Optional<Link> link = offers(Ability.LINK) ? Optional.of(link()) : Optional.empty();
        Client client = open(Optional.of(name), scope(), link.map(Link::section).orElse(section));
        client.read();
        link.ifPresent(slow -> slow.delayReplies(delay));
        return client;
    }

    void stop() {
        require(Ability.STOP);
        undo.push(control::start);
        control.stop();
    }

    void freeze() {
        require(Ability.FREEZE);
        undo.push(control::thaw);
        control.freeze();
    }

    void loseQuorum() {
        require(Ability.QUORUM);
        undo.push(control::regainQuorum);
        control.loseQuorum();
    }

    /** What a member of this test declares: a read-only client may be granted something else. */
    synchronized Optional<DcsTraits> traits() {
        return clients.stream()
                .filter(client -> client.isMember() && client.settings().equals(timing.settings()))
                .findFirst()
                .map(client -> client.dcs().traits());
    }

    /** Ends the fault that was begun last. */
    void undo() {
        undo.pop().run();
    }

    Deadline soon() {
        return Deadline.after(Ticker.system(), timing.callLimit());
    }

    Deadline shortly() {
        return Deadline.after(Ticker.system(), timing.shortTimeout());
    }

    /** Undoes everything, also after something of it failed; what failed is thrown at the end. */
    @Override
    public void close() {
        List<Runnable> steps = new ArrayList<>(undo);
        undo.clear();
        // Clients first: a live member would write its record again after the purge.
        clients.forEach(client -> steps.add(client::close));
        scopes.forEach(scope -> steps.add(() -> purge(scope)));
        Optional<RuntimeException> failure = Optional.empty();
        for (Runnable step : steps) {
            try {
                step.run();
            } catch (RuntimeException e) {
                failure.ifPresent(first -> first.addSuppressed(e));
                failure = failure.or(() -> Optional.of(e));
            }
        }
        failure.ifPresent(
                e -> {
                    throw e;
                });
    }

    private void purge(Scope scope) {
        DcsConfig config = config(Optional.empty(), scope, section);
        try (var dcs = provider.open(config, hint -> {})) {
            dcs.purge(Deadline.after(Ticker.system(), CLEAN_UP));
        } catch (DcsException e) {
            // Left-overs in a random namespace harm no other test; hiding its verdict would.
            LOG.warn("could not remove {}: {}", scope.path(), e.getMessage());
        }
    }
}
