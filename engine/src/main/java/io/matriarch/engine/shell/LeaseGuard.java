package io.matriarch.engine.shell;

import io.matriarch.engine.decide.loop.Event;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Failsafe;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.state.LeaseBelief;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SlotName;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.PostgresPort;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Ties PostgreSQL to the lease, independently of the cycles. It has the lease renewed, or extended
 * by the members in failsafe mode, and passes each new deadline to the guardian.
 */
final class LeaseGuard implements LeaseKeeper.Surroundings, FailsafeQuestions.Leader {

    /** A busy machine can delay a working HA loop for less than this. */
    private static final Duration MIN_STALL = Duration.ofSeconds(3);

    /** The timer on the separate thread gives the HA loop this long to begin the stop itself. */
    private static final Duration HEAD_START = Duration.ofMillis(300);

    /** A process that is left this long after SIGKILL will not end soon. */
    private static final Duration KILL_LIMIT = Duration.ofSeconds(10);

    final LeaseKeeper keeper;
    final FailsafeQuestions failsafe;

    private final Scheduler scheduler;
    private final PostgresPort postgres;
    private final Inputs inputs;
    private final Bookkeeper books;
    private final Loop loop;

    private OptionalLong fencingSince = OptionalLong.empty();
    private boolean suspended;
    private boolean ended;
    private long lastCycleAt;

    LeaseGuard(Ports ports, Inputs inputs, Bookkeeper books, FailsafeKey key, Loop loop) {
        this.scheduler = ports.scheduler();
        this.postgres = ports.postgres();
        this.inputs = inputs;
        this.books = books;
        this.loop = loop;
        this.keeper = new LeaseKeeper(scheduler, inputs.dcs, this);
        this.failsafe = new FailsafeQuestions(scheduler, inputs.members, key, keeper, this);
        this.lastCycleAt = scheduler.nanos();
    }

    LeaseBelief belief() {
        return keeper.belief();
    }

    boolean isFencing() {
        return fencingSince.isPresent();
    }

    /**
     * Drops the previous daemon's lease once its primary has stopped. Its deadline would otherwise
     * interrupt later work on the data directory.
     */
    void dropUnusedInheritedLease() {
        if (belief().state() == LeaseBelief.State.INHERITED
                && inputs.locals.settled()
                && !loop.situation().orElseThrow().mayTakeWrites()) {
            keeper.forget();
        }
    }

    void beforeCycle() {
        if (!isFencingAllowed()) {
            suspend();
            keeper.forgetExpired();
        } else if (suspended) {
            // The member key is about to tell the other members that this primary is fenced again.
            keeper.rearm();
        }
        keeper.followTtl();
    }

    /** The lease is renewed only as long as cycles complete. */
    void afterCycle() {
        lastCycleAt = scheduler.nanos();
    }

    /** The member has ended, and requests no more acknowledgements. */
    void end() {
        ended = true;
    }

    void fence(Effect.Fence fence, Runnable onStopped) {
        fencingSince = OptionalLong.of(fencingSince.orElse(scheduler.nanos()));
        loop.updateReport();
        postgres.fence(
                fence.mode(),
                fence.budget(),
                () -> {
                    fencingSince = OptionalLong.empty();
                    onStopped.run();
                    if (!belief().proven(scheduler.nanos())) {
                        keeper.forget();
                    }
                    inputs.locals.invalidate();
                    inputs.discardView();
                });
    }

    /** Before the first observation of PostgreSQL, the files of the previous daemon decide. */
    private boolean isFencingAllowed() {
        return loop.situation()
                .map(s -> Maintenance.allowsFencing(s, inputs.locals.settled()))
                .orElseGet(
                        () ->
                                !Maintenance.isConfigured(inputs.settings())
                                        || belief().state() == LeaseBelief.State.INHERITED);
    }

    private void suspend() {
        suspended = true;
        postgres.relieve();
    }

    @Override
    public void armed(long stopAt, long writesEndAt) {
        if (!isFencingAllowed()) {
            suspend();
        } else if (belief().state() == LeaseBelief.State.INHERITED) {
            postgres.guard(stopAt + HEAD_START.toNanos(), writesEndAt);
        } else {
            suspended = false;
            postgres.arm(stopAt + HEAD_START.toNanos(), writesEndAt);
        }
        failsafe.prepare();
    }

    @Override
    public void disarmed() {
        postgres.disarm();
    }

    @Override
    public void deadline() {
        Optional<Situation> now = loop.situation();
        if (now.isPresent() && !ended) {
            loop.send(new Event.LeaseDeadline(now.get(), inputs.locals.settled()));
            loop.updateReport();
        }
    }

    @Override
    public void beganAgain() {
        loop.send(new Event.LeaseInterrupted());
    }

    @Override
    public void beliefChanged() {
        loop.updateReport();
        loop.cycleSoon();
    }

    @Override
    public Optional<String> obstacle() {
        long now = scheduler.nanos();
        if (now - lastCycleAt
                >= Math.max(loopWait().plus(retryTimeout()).toNanos(), MIN_STALL.toNanos())) {
            return Optional.of("the HA loop has stalled");
        }
        return now - fencingSince.orElse(now) >= KILL_LIMIT.toNanos()
                ? Optional.of("PostgreSQL processes are still running after SIGKILL")
                : Optional.empty();
    }

    @Override
    public Duration loopWait() {
        return inputs.settings().loopWait();
    }

    @Override
    public Duration retryTimeout() {
        return inputs.settings().retryTimeout();
    }

    @Override
    public Snapshot seen() {
        return inputs.views
                .last()
                .map(ClusterView::snapshot)
                .orElseGet(() -> Snapshot.empty(scheduler.nanos()));
    }

    @Override
    public LeaderUpdate update() {
        return loop.situation().map(books::leaderUpdate).orElse(LeaderUpdate.NONE);
    }

    @Override
    public boolean needsOthers() {
        return !ended
                && loop.situation().filter(Failsafe::needsAcknowledgements).isPresent()
                && obstacle().isEmpty();
    }

    @Override
    public FailsafeQuestion question() {
        return books.question(inputs.locals.current());
    }

    @Override
    public void told(String member, Lsn position) {
        books.told(Map.of(SlotName.of(member), position));
    }
}
