package io.matriarch.engine.shell;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.engine.port.StorePort;
import io.matriarch.spi.MemberEntry;
import io.matriarch.spi.Outcome;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the own member record true: at once when something changed that others act on, else once
 * per loop (positions move all the time). Lives on the decision lane.
 */
final class Publisher {
    private static final Logger LOG = LoggerFactory.getLogger(Publisher.class);

    private final Scheduler scheduler;
    private final StorePort store;
    private final Supplier<Duration> budget;
    private final Consumer<Member> applied;
    private final Consumer<Member> attempted;

    private Optional<Member> published = Optional.empty();
    private long publishedAt;
    private boolean busy;
    private Optional<String> failure = Optional.empty();

    /** News that came while an answer was awaited. No decision may follow for a whole loop. */
    private Optional<Wish> held = Optional.empty();

    private record Wish(Member me, Optional<String> proxyUrl) {}

    /**
     * @param applied hears of each record that the store has taken
     * @param attempted hears of each record whose write has ended, with any outcome
     */
    Publisher(
            Scheduler scheduler,
            StorePort store,
            Supplier<Duration> budget,
            Consumer<Member> applied,
            Consumer<Member> attempted) {
        this.attempted = attempted;
        this.scheduler = scheduler;
        this.store = store;
        this.budget = budget;
        this.applied = applied;
    }

    /** Why the last write failed; empty if the DCS responded to it. */
    Optional<String> failure() {
        return failure;
    }

    /** The store lost the record, or the session changed. */
    void forget() {
        published = Optional.empty();
    }

    void publish(Member me, Optional<String> proxyUrl, Duration loopWait) {
        boolean due = scheduler.nanos() - publishedAt >= loopWait.toNanos() * 9 / 10;
        if (busy) {
            held = isNews(me) ? Optional.of(new Wish(me, proxyUrl)) : Optional.empty();
        } else if (due || isNews(me)) {
            send(me, proxyUrl);
        }
    }

    /**
     * There will be no later occasion: news is sent although an answer is awaited. The lane keeps
     * the order.
     */
    void publishLast(Member me, Optional<String> proxyUrl) {
        held = Optional.empty();
        if (isNews(me)) {
            send(me, proxyUrl);
        }
    }

    private boolean isNews(Member me) {
        return published.isEmpty() || !steady(published.get()).equals(steady(me));
    }

    private void send(Member me, Optional<String> proxyUrl) {
        busy = true;
        publishedAt = scheduler.nanos();
        published = Optional.of(me);
        MemberEntry entry = ClusterCodec.member(me, proxyUrl);
        store.submit(
                StorePort.Lane.VIEW,
                budget.get(),
                (dcs, deadline) -> dcs.touch(entry, deadline),
                answer -> answered(me, answer));
    }

    private void answered(Member me, StoreAnswer<Outcome<Outcome.Done>> answer) {
        busy = false;
        failure = answer.answer().isPresent() ? Optional.empty() : Optional.of(answer.describe());
        Optional<Wish> next = held;
        held = Optional.empty();
        if (answer.answer().filter(Outcome::isApplied).isPresent()) {
            applied.accept(me);
        } else {
            LOG.warn(answer.describe("could not write the member key: "));
            published = Optional.empty();
        }
        attempted.accept(me);
        next.ifPresent(wish -> send(wish.me(), wish.proxyUrl()));
    }

    /** The record without what changes all the time. */
    private static Member steady(Member m) {
        Optional<Lsn> none = Optional.empty();
        return new Member(
                m.name(),
                m.connUrl(),
                m.apiUrl(),
                m.state(),
                m.role(),
                m.version(),
                m.tags(),
                none,
                none,
                none,
                m.replicationState(),
                m.timeline(),
                m.checkpointAfterPromote(),
                Map.copyOf(m.pendingRestart()),
                m.scheduledRestart(),
                m.pause(),
                Optional.empty(),
                m.id(),
                m.term(),
                m.placement(),
                m.defects());
    }
}
