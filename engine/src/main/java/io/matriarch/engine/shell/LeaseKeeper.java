package io.matriarch.engine.shell;

import io.matriarch.engine.decide.state.Consent;
import io.matriarch.engine.decide.state.LeaseBelief;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.engine.port.StorePort;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the lease alive, and knows how long it is proven. Renewals run on a store lane of their
 * own, but only while decisions are being made: an engine that hangs loses the lease on purpose.
 * Lives on the decision lane.
 */
final class LeaseKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseKeeper.class);

    private static final Duration RETRY = Duration.ofMillis(500);

    /** Below this a lease is short: it is renewed five times in its life, not three times. */
    private static final Duration SHORT = Duration.ofSeconds(15);

    /**
     * A store in good health answers a first question within this, to a process that just began.
     */
    private static final Duration FIRST_ANSWER = Duration.ofSeconds(3);

    /** A verdict on who may lead is as old as the question for the lease. */
    private static final Duration STILL_JUDGED = Duration.ofSeconds(1);

    /** What the keeper needs to know of its surroundings. */
    interface Surroundings {
        Duration loopWait();

        Duration retryTimeout();

        Snapshot seen();

        /** What a leader writes along with a renewal. */
        LeaderUpdate update();

        /** Why the lease must not be kept, if this member cannot make use of it. */
        Optional<String> obstacle();

        /** The belief changed, or its end is near: decide. */
        void beliefChanged();

        /**
         * No process of the server may write after the second instant; the stop begins at the
         * first.
         */
        void armed(long stopAt, long writesEndAt);

        /** The new lease does not continue the last one, even if it has the same epoch. */
        void beganAgain();

        /** Nothing is believed to be held any more. */
        void disarmed();

        /** The moment has come at which a stop must begin. */
        void deadline();
    }

    private final Scheduler scheduler;
    private final StorePort store;
    private final Surroundings around;

    private LeaseBelief belief;
    private Scheduler.Cancellable renewal = () -> {};
    private Scheduler.Cancellable deadman = () -> {};
    private long inheritedUntil;
    private boolean busy;
    private boolean renewAgain;
    private boolean wanted;
    private boolean abandoned;
    private Optional<String> loggedObstacle = Optional.empty();
    private OptionalLong underWayAtMost = OptionalLong.empty();
    private long generation;
    private long triedAt;

    LeaseKeeper(Scheduler scheduler, StorePort store, Surroundings around) {
        this.scheduler = scheduler;
        this.store = store;
        this.around = around;
        this.belief = LeaseBelief.none(store.traits().effectiveTtl());
        this.triedAt = scheduler.nanos() - RETRY.toNanos();
    }

    LeaseBelief belief() {
        return belief;
    }

    /**
     * A server may still run under the lease of an earlier process. If that lease has ended, there
     * is a moment for the store's first answer, which may show that nobody else has led since.
     *
     * @param member whose lease
     * @param writesEndAt the end of the earlier process's proof
     */
    void inherit(String member, long writesEndAt) {
        LeaseBelief none = LeaseBelief.none(store.traits().effectiveTtl());
        long atLeast = scheduler.nanos() + FIRST_ANSWER.toNanos() + none.stopBudget().toNanos();
        long until = (writesEndAt - atLeast < 0 ? atLeast : writesEndAt) + none.margin().toNanos();
        inheritedUntil = writesEndAt;
        believe(
                LeaseBelief.State.INHERITED,
                Optional.of(new Lease(member, 0, until, new Version("inherited"))),
                true);
        armDeadman();
    }

    /** A member without a lease has no renewal that would tell it of a changed ttl. */
    void followTtl() {
        if (belief.state() == LeaseBelief.State.NONE) {
            belief = LeaseBelief.none(store.traits().effectiveTtl());
        }
    }

    /** The refusal was acted on, or nothing of the old lease matters any more. */
    void forget() {
        generation++;
        renewAgain = false;
        abandoned = false;
        renewal.cancel();
        deadman.cancel();
        around.disarmed();
        belief = LeaseBelief.none(store.traits().effectiveTtl());
    }

    /**
     * In maintenance mode a lease that has run out changes nothing: its end must not be what stops
     * the server when that mode is over.
     */
    void forgetExpired() {
        if (belief.lease()
                .filter(lease -> scheduler.nanos() - lease.validUntil() >= 0)
                .isPresent()) {
            forget();
        }
    }

    /**
     * Takes the lease, unless the lane is taken or the store has not confirmed a release yet, which
     * would take away what is acquired now.
     */
    void acquire(Snapshot judged, Consumer<StoreAnswer<Outcome<Lease>>> to) {
        if (busy || belief.state() == LeaseBelief.State.RELEASING) {
            wanted = true;
            return;
        }
        busy = true;
        long mine = ++generation;
        long askedAt = scheduler.nanos();
        store.submit(
                StorePort.Lane.LEASE,
                around.retryTimeout(),
                (dcs, deadline) -> dcs.acquire(judged, deadline),
                answer -> {
                    busy = false;
                    renewAgain = false;
                    Optional<Lease> proof = proof(answer);
                    if (mine == generation && proof.isPresent()) {
                        abandoned = false;
                        around.beganAgain();
                        hold(proof.get(), scheduler.nanos() - askedAt > STILL_JUDGED.toNanos());
                    }
                    to.accept(answer);
                    tellWhoWaited();
                });
    }

    /** The lease is held, or being asked for: its answer may still make this member the leader. */
    boolean leadsOrMayLead() {
        return busy || belief.held();
    }

    /** A decision wanted the lane while it was taken: it is made again. */
    private void tellWhoWaited() {
        if (wanted) {
            wanted = false;
            around.beliefChanged();
        }
    }

    /** Proves the lease soon: at once, or a moment after the last try. */
    void renewPaced() {
        if (belief.state() == LeaseBelief.State.RELEASING) {
            return;
        }
        long since = scheduler.nanos() - triedAt;
        if (since >= retry().toNanos()) {
            renew();
        } else {
            schedule(retry().minusNanos(since));
        }
    }

    /** After a try that failed: a short lease has time for another one, too. */
    private Duration retry() {
        Duration part = belief.effectiveTtl().dividedBy(20);
        return part.compareTo(RETRY) < 0 ? part : RETRY;
    }

    /** The present lease is never renewed again. */
    void stopRenewing() {
        abandoned = true;
    }

    /** The lease is held, and is being left to expire. */
    boolean isLeftToExpire() {
        return belief.held() && (abandoned || around.obstacle().isPresent());
    }

    /** Proves the lease now, unless that is being done. */
    void renew() {
        if (belief.state() == LeaseBelief.State.RELEASING || abandoned) {
            return;
        }
        if (busy) {
            renewAgain = true;
            return;
        }
        renewal.cancel();
        busy = true;
        triedAt = scheduler.nanos();
        long mine = generation;
        LeaderUpdate update = around.update();
        Snapshot seen = around.seen();
        store.submit(
                StorePort.Lane.LEASE,
                around.retryTimeout(),
                (dcs, deadline) -> dcs.renew(seen, update, deadline),
                answer -> {
                    busy = false;
                    Optional<Lease> proof = proof(answer);
                    if (mine == generation) {
                        renewed(answer, proof);
                    } else if (renewAgain) {
                        renewAgain = false;
                        renew();
                    }
                    tellWhoWaited();
                });
    }

    private void renewed(StoreAnswer<Outcome<Lease>> answer, Optional<Lease> proof) {
        renewAgain = false;
        if (proof.isPresent()) {
            boolean news = belief.state() != LeaseBelief.State.HELD;
            boolean continues = goesOn(proof.get());
            if (!continues) {
                around.beganAgain();
            }
            hold(proof.get(), belief.found() || !continues);
            if (news || !continues) {
                around.beliefChanged();
            }
        } else if (answer instanceof StoreAnswer.Failed<Outcome<Lease>> failed) {
            if (belief.held()) {
                believe(LeaseBelief.State.UNPROVEN, belief.lease(), belief.found());
                schedule(retry());
            }
            around.beliefChanged();
            LOG.warn("could not renew the leader lease: {}", failed.message());
        } else {
            believe(LeaseBelief.State.REFUSED, Optional.empty(), false);
            deadman.cancel();
            around.beliefChanged();
            LOG.warn("failed to update leader lock: {}", answer.describe());
        }
    }

    /**
     * No other member can have led since the last renewal. The epoch alone does not show that,
     * because a restore of the DCS brings back an expired lease with its epoch.
     */
    private boolean goesOn(Lease proof) {
        return belief.lease().filter(last -> last.epoch() == proof.epoch()).isPresent()
                && scheduler.nanos() - belief.writesEndAt() < 0;
    }

    /**
     * Gives the lease up. From this moment on it is not believed to be held, and it is not proven
     * again before the store has answered: a release that is late would take away what was proven
     * after it. So it is repeated until there is an answer.
     */
    void release(Optional<Value> status, Consumer<StoreAnswer<Outcome<Outcome.Done>>> to) {
        Optional<Lease> held = belief.lease();
        forget();
        if (held.isPresent()) {
            believe(LeaseBelief.State.RELEASING, Optional.empty(), false);
            submitRelease(generation, held.get(), status, to);
        }
    }

    private void submitRelease(
            long mine,
            Lease lease,
            Optional<Value> status,
            Consumer<StoreAnswer<Outcome<Outcome.Done>>> to) {
        store.submit(
                StorePort.Lane.LEASE,
                around.retryTimeout(),
                (dcs, deadline) -> dcs.release(lease, status, deadline),
                answer -> {
                    if (mine == generation) {
                        if (answer.answer().isPresent()) {
                            forget();
                        } else {
                            renewal =
                                    scheduler.after(
                                            RETRY, () -> submitRelease(mine, lease, status, to));
                        }
                    }
                    to.accept(answer);
                    tellWhoWaited();
                });
    }

    private void hold(Lease lease, boolean found) {
        believe(LeaseBelief.State.HELD, Optional.of(lease), found);
        Duration ttl = belief.effectiveTtl();
        Duration often = ttl.dividedBy(ttl.compareTo(SHORT) < 0 ? 5 : 3);
        schedule(often.compareTo(around.loopWait()) < 0 ? often : around.loopWait());
        armDeadman();
    }

    /**
     * The store is about to grant less: a renewal whose answer gets lost may already have shortened
     * the lease, so an older and longer proof must not be relied on. Nor must one that is under
     * way: its answer is of the time before.
     */
    void relyAtMost(Duration ttl) {
        long latest = scheduler.nanos() + ttl.toNanos();
        if (busy) {
            underWayAtMost = OptionalLong.of(latest);
        }
        if (belief.lease().filter(lease -> lease.validUntil() - latest > 0).isPresent()) {
            believe(
                    belief.state(),
                    belief.lease().map(lease -> until(latest, lease)),
                    belief.found());
            armDeadman();
            if (belief.held()) {
                // Its turn may come only after the new deadline. Asked behind the change itself.
                schedule(Duration.ZERO);
            }
        }
    }

    private static Lease until(long latest, Lease lease) {
        return lease.validUntil() - latest > 0
                ? new Lease(lease.member(), lease.epoch(), latest, lease.version())
                : lease;
    }

    /** What the call that was under way has proven, as far as it may be relied on. */
    private Optional<Lease> proof(StoreAnswer<Outcome<Lease>> answer) {
        OptionalLong latest = underWayAtMost;
        underWayAtMost = OptionalLong.empty();
        Optional<Lease> proof = answer.answer().flatMap(outcome -> outcome.applied());
        return latest.isPresent() ? proof.map(lease -> until(latest.getAsLong(), lease)) : proof;
    }

    /**
     * What the members say that could take the lease. It proves something only while the last proof
     * stands: else somebody may have led since.
     */
    void heard(Consent word) {
        boolean inherited = belief.state() == LeaseBelief.State.INHERITED;
        long until = inherited ? inheritedUntil : belief.writesEndAt();
        if (!belief.isExtendable() || scheduler.nanos() - until >= 0) {
            return;
        }
        LeaseBelief before = belief;
        if (inherited && word.agreedAt().isPresent()) {
            takeOver();
        }
        belief = belief.with(word.after(belief.consent()));
        if (belief.state() != before.state() || belief.writesEndAt() != before.writesEndAt()) {
            armDeadman();
        }
        if (!belief.equals(before)) {
            around.beliefChanged();
        }
    }

    /**
     * All members let this one lead again, whose lease had run out. The caller knows that nobody
     * has led since.
     *
     * @param agreedAt before the first of them was asked
     */
    void takeUp(String member, long agreedAt) {
        if (busy || belief.state() != LeaseBelief.State.NONE) {
            return;
        }
        Lease lease = new Lease(member, 0, agreedAt, new Version("agreed"));
        belief =
                new LeaseBelief(
                        LeaseBelief.State.UNPROVEN,
                        Optional.of(lease),
                        store.traits().effectiveTtl(),
                        true,
                        new Consent(
                                OptionalLong.empty(),
                                OptionalLong.of(agreedAt),
                                "",
                                OptionalLong.of(scheduler.nanos())));
        schedule(retry());
        armDeadman();
        around.beliefChanged();
    }

    /** Nobody else has led since the earlier process, so its lease is that of this one. */
    private void takeOver() {
        long until = inheritedUntil + belief.margin().toNanos();
        belief =
                new LeaseBelief(
                        LeaseBelief.State.UNPROVEN,
                        belief.lease().map(lease -> until(until, lease)),
                        belief.effectiveTtl(),
                        true);
        schedule(retry());
    }

    /** Passes the deadline of a valid lease on again, without waiting for the next renewal. */
    void rearm() {
        if (belief.held()
                && belief.lease().isPresent()
                && scheduler.nanos() - belief.writesEndAt() < 0) {
            armDeadman();
        }
    }

    private void armDeadman() {
        around.armed(belief.stopAt(), belief.writesEndAt());
        deadman.cancel();
        deadman =
                scheduler.after(
                        Duration.ofNanos(Math.max(0, belief.stopAt() - scheduler.nanos())),
                        around::deadline);
    }

    private void schedule(Duration delay) {
        renewal.cancel();
        renewal = scheduler.after(delay, this::renewInTurn);
    }

    private void renewInTurn() {
        Optional<String> obstacle = around.obstacle();
        if (obstacle.isEmpty()) {
            renew();
        } else {
            if (!obstacle.equals(loggedObstacle)) {
                LOG.error(
                        "not renewing the leader lease because {}; leaving it to expire",
                        obstacle.get());
            }
            schedule(retry());
        }
        loggedObstacle = obstacle;
    }

    private void believe(LeaseBelief.State state, Optional<Lease> lease, boolean found) {
        LeaseBelief next = new LeaseBelief(state, lease, store.traits().effectiveTtl(), found);
        // A refusal by the store ends what the members have agreed to as well.
        boolean goesOn = belief.held() && next.held();
        boolean proven = state == LeaseBelief.State.HELD;
        Consent word = proven ? belief.consent().settled() : belief.consent();
        belief = goesOn ? next.with(word) : next;
    }
}
