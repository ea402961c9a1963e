package io.matriarch.engine.shell;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.decide.rules.Decision;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.ElectionReports;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.decide.state.Synchrony;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.engine.port.StorePort;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries decisions out, in order. Lives on the decision lane. */
final class Executor {
    private static final Logger LOG = LoggerFactory.getLogger(Executor.class);

    /** Results are logged under the same name as the decisions that led to them. */
    private static final Logger RESULTS = LoggerFactory.getLogger(HaMember.class);

    /** After a store write without an answer, facts are looked at again after this. */
    private static final Duration RETRY = Duration.ofMillis(500);

    /** What the executor does to the member around it. */
    interface Member {
        void fence(StopMode mode, Duration budget, Runnable onStopped);

        void remember(Memory next);

        Memory memory();

        void askMembers(boolean again);

        void lookAgain(Duration delay);

        void decide();

        /** Runs the task after what was begun before it, a decision that was asked for too. */
        void afterwards(Runnable task);

        void awaitStandbys(StandbyNames names);

        void writeHistory(ClusterView view, List<HistoryLine> lines);

        void end(Ended end);
    }

    private final Member member;
    private final StorePort store;
    private final Configuration configuration;
    private final Views views;
    private final Locals locals;
    private final LeaseKeeper leases;
    private final ActionSlot actions;
    private final Peers peers;
    private final Orders orders;
    private final Pace pace;

    Executor(
            Member member,
            StorePort store,
            Configuration configuration,
            Views views,
            Locals locals,
            LeaseKeeper leases,
            ActionSlot actions,
            Peers peers,
            Orders orders) {
        this.member = member;
        this.store = store;
        this.configuration = configuration;
        this.views = views;
        this.locals = locals;
        this.leases = leases;
        this.actions = actions;
        this.peers = peers;
        this.orders = orders;
        this.pace = new Pace(leases::now);
    }

    void carryOut(Decision decision, Situation situation) {
        Runnable onSuccess = () -> logResult(decision);
        for (Effect effect : decision.effects()) {
            carryOut(effect, situation, onSuccess);
        }
    }

    private static void logResult(Decision decision) {
        decision.result().ifPresent(text -> RESULTS.info("{} [rule {}]", text, decision.rule()));
    }

    /** Stops every writer by the given instant, with what time is left. */
    void fenceBy(long nanos) {
        Duration left = Duration.ofNanos(Math.max(0, nanos - leases.now()));
        member.fence(left.compareTo(RETRY) < 0 ? StopMode.KILL : StopMode.FAST, left, () -> {});
    }

    private void carryOut(Effect effect, Situation s, Runnable onSuccess) {
        if (effect instanceof Effect.Fence fence) {
            member.fence(fence.mode(), fence.budget(), onSuccess);
        } else if (effect instanceof Effect.Start start) {
            orders.started(start.action());
            actions.start(
                    start.action(),
                    leases.belief().lease().map(Lease::epoch).orElse(0L),
                    onSuccess);
        } else if (effect instanceof Effect.CancelAction) {
            actions.cancel();
        } else if (effect instanceof Effect.Acquire) {
            acquire(s, onSuccess);
        } else if (effect instanceof Effect.Renew) {
            leases.renewPaced();
        } else if (effect instanceof Effect.StopRenewing) {
            leases.stopRenewing();
        } else if (effect instanceof Effect.AskMembers ask) {
            member.askMembers(ask.again());
        } else if (effect instanceof Effect.Release release) {
            release(release.position(), s, onSuccess);
        } else if (effect instanceof Effect.Probe probe) {
            probe(probe, s);
        } else if (effect instanceof Effect.ProbeServers probe) {
            probe.members()
                    .forEach(name -> peers.askServer(name, s.serverAddress(name).orElseThrow()));
        } else if (effect instanceof Effect.ReadDcs) {
            views.invalidate();
        } else if (effect instanceof Effect.DecideAgain) {
            member.decide();
        } else if (effect instanceof Effect.AwaitStandbys await) {
            member.awaitStandbys(await.names());
        } else if (effect instanceof Effect.WriteHistory history) {
            member.writeHistory(s.view().orElseThrow(), history.lines());
        } else if (effect instanceof Effect.RefuseOrder refusal) {
            orders.answer(refusal.status(), refusal.body());
        } else if (effect instanceof Effect.Exit exit) {
            member.end(new Ended(exit.code(), exit.message()));
        } else if (effect instanceof Effect.PublishSync publish) {
            putSync(Optional.of(publish.state()), publish.version(), onSuccess);
        } else if (effect instanceof Effect.DropSync drop) {
            putSync(Optional.empty(), drop.version(), onSuccess);
        } else {
            write(effect);
        }
    }

    /** Their position is compared with the own one, so that is looked at in the same moment. */
    private void probe(Effect.Probe probe, Situation s) {
        locals.refresh();
        for (String name : probe.members()) {
            peers.ask(s.member(name), s.seemsGone(name));
        }
    }

    private void write(Effect effect) {
        if (effect instanceof Effect.ClaimInitialize) {
            claim();
        } else if (effect instanceof Effect.WriteInitialize write) {
            put(
                    EntryKind.INITIALIZE,
                    Optional.of(ClusterCodec.initialize(write.systemId())),
                    write.guard());
        } else if (effect instanceof Effect.DropInitialize drop) {
            put(EntryKind.INITIALIZE, Optional.empty(), Guard.version(drop.version()));
        } else if (effect instanceof Effect.WriteConfig write) {
            put(
                    EntryKind.CONFIG,
                    Optional.of(ClusterCodec.config(write.document())),
                    Guard.absent());
        } else if (effect instanceof Effect.ClearFailover clear) {
            LOG.info("Cleaning up failover key");
            put(
                    EntryKind.FAILOVER,
                    Optional.of(ClusterCodec.noFailover()),
                    Guard.version(clear.version()));
        } else if (effect instanceof Effect.RewriteFailover rewrite) {
            put(
                    EntryKind.FAILOVER,
                    Optional.of(ClusterCodec.failover(rewrite.request())),
                    Guard.version(rewrite.version()));
        } else {
            throw new IllegalStateException("no way to carry out " + effect);
        }
    }

    private void put(EntryKind kind, Optional<Value> value, Guard guard) {
        submit(kind, value, guard, answer -> afterWrite(kind, value, answer));
    }

    /** What the key says is relied on: a write that may still take effect is not forgotten. */
    private void putSync(Optional<SyncState> state, Optional<Version> version, Runnable onSuccess) {
        Optional<Value> value = state.map(ClusterCodec::sync);
        submit(
                EntryKind.SYNC,
                value,
                version.map(Guard::version).orElseGet(Guard::absent),
                answer -> {
                    Synchrony known = member.memory().synchrony();
                    member.remember(member.memory().withSynchrony(learned(known, answer)));
                    if (answer.answer().filter(Outcome::isApplied).isPresent()) {
                        member.remember(
                                member.memory()
                                        .withTerms(
                                                it ->
                                                        it.afterWriting(
                                                                state.orElse(SyncState.NONE))));
                        onSuccess.run();
                    }
                    afterWrite(EntryKind.SYNC, value, answer);
                });
    }

    private static Synchrony learned(Synchrony known, StoreAnswer<Outcome<Version>> answer) {
        if (answer instanceof StoreAnswer.Failed<Outcome<Version>> failed) {
            return known.unanswered(failed.kind() != StoreAnswer.Kind.NOT_APPLIED);
        }
        return answer.answer().filter(Outcome::isApplied).isPresent()
                ? known.written()
                : known.refused();
    }

    private void submit(
            EntryKind kind,
            Optional<Value> value,
            Guard guard,
            Consumer<StoreAnswer<Outcome<Version>>> to) {
        store.submit(
                StorePort.Lane.VIEW,
                configuration.settings().retryTimeout(),
                (dcs, deadline) -> dcs.write(kind, value, guard, deadline),
                to);
    }

    private void afterWrite(
            EntryKind kind, Optional<Value> value, StoreAnswer<Outcome<Version>> answer) {
        Optional<Version> written = answer.answer().flatMap(outcome -> outcome.applied());
        if (answer.answer().isEmpty()) {
            LOG.warn("could not write the /{} key: {}", kind.key(), answer.describe());
            member.lookAgain(RETRY);
        } else if (written.isPresent()) {
            pace.succeeded(kind);
            views.wrote(kind, value, written.get());
        } else {
            refused(kind);
        }
    }

    /** What this rested on is not so: it is looked at again, and later each time. */
    private void refused(Object what) {
        Duration pause = pace.failed(what);
        if (pause.isZero()) {
            views.invalidate();
        } else {
            views.outdate();
            member.lookAgain(pause);
        }
    }

    private void claim() {
        Optional<Value> claim = Optional.of(ClusterCodec.initialize(""));
        submit(
                EntryKind.INITIALIZE,
                claim,
                Guard.absent(),
                answer -> {
                    Optional<Version> mine = answer.answer().flatMap(outcome -> outcome.applied());
                    if (mine.isPresent()) {
                        member.remember(
                                member.memory().withBootstrap(it -> it.withClaim(mine.get())));
                    } else {
                        LOG.info("failed to acquire initialize lock: {}", answer.describe());
                    }
                    afterWrite(EntryKind.INITIALIZE, claim, answer);
                });
    }

    private void acquire(Situation s, Runnable onSuccess) {
        ClusterView judged = s.view().orElseThrow();
        leases.acquire(
                judged.snapshot(), answer -> acquired(judged, s.me().name(), answer, onSuccess));
    }

    private void acquired(
            ClusterView judged, String me, StoreAnswer<Outcome<Lease>> answer, Runnable onSuccess) {
        if (answer.answer().flatMap(outcome -> outcome.applied()).isPresent()) {
            onSuccess.run();
            pace.succeeded(EntryKind.LEADER);
            views.tookLease(me);
            member.decide();
            // What that writes is on the way to the promotion, and does not wait for these.
            member.afterwards(
                    () -> {
                        views.refresh();
                        answerFailover(judged, me);
                    });
            return;
        }
        LOG.info("Could not take out TTL lock: {}", answer.describe());
        if (answer.answer().isPresent()) {
            refused(EntryKind.LEADER);
        } else {
            member.lookAgain(RETRY);
        }
    }

    /**
     * The request that led here is done. But in maintenance mode the candidate is still to be
     * promoted, and a lease that took long is judged again.
     */
    private void answerFailover(ClusterView judged, String me) {
        Optional<FailoverRequest> request = judged.failover();
        if (request.isEmpty() || judged.failoverVersion().isEmpty()) {
            return;
        }
        Version version = judged.failoverVersion().get();
        boolean paused = configuration.settings().pause();
        if (request.get().forces(me) && (paused || leases.belief().found())) {
            return; // it says already what is still to be done
        }
        if (paused && request.get().candidate().filter(me::equals).isPresent()) {
            LOG.info("Updating failover key after acquiring leader lock...");
            write(
                    new Effect.RewriteFailover(
                            FailoverRequest.of(Optional.empty(), request.get().candidate()),
                            version));
        } else {
            LOG.info("Cleaning up failover key after acquiring leader lock...");
            write(new Effect.ClearFailover(version));
        }
    }

    private void release(Optional<Lsn> position, Situation s, Runnable onSuccess) {
        leases.release(
                ElectionReports.lastStatus(s, position).map(ClusterCodec::status),
                answer -> {
                    if (answer.answer().isEmpty()) {
                        LOG.warn(
                                "could not release the leader key: {}; retrying",
                                answer.describe());
                    } else if (answer.answer().get().isApplied()) {
                        LOG.info("Leader key released");
                        onSuccess.run();
                    } else {
                        LOG.info("did not release the leader key: {}", answer.describe());
                    }
                    views.invalidate();
                });
    }
}
