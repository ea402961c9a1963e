package io.matriarch.engine.shell;

import io.matriarch.engine.decide.rules.Decider;
import io.matriarch.engine.decide.rules.Decision;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.state.LeaseBelief;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.SlotName;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.Journal;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberOptions;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.PostgresPort;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.StorePort;
import io.matriarch.engine.port.Upstream;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whenever a fact has changed, has the decision carried out, and remembers what the next
 * one must know. Lives on the decision lane.
 *
 * <p>A fact that this member itself has just made untrue stops decisions until it was looked at
 * again, but never the deadman: that fences on what is known, and what is not known counts as
 * dangerous.
 */
final class DecisionLoop implements Parts.Loop {
    /** Under the name of the member, by which people look for it. */
    private static final Logger LOG = LoggerFactory.getLogger(HaMember.class);

    /** A busy machine may keep a sound engine waiting for less. */
    private static final Duration HUNG = Duration.ofSeconds(3);

    /** The server's own deadman waits this long for the decision lane to begin the stop. */
    private static final Duration SECOND_LINE = Duration.ofMillis(300);

    private static final Duration AFTER_DEFECT = Duration.ofSeconds(1);

    /**
     * What this member does, again and again, though it says nothing new: for operators who have
     * set {@code log.deduplicate_heartbeat_logs: off}. Else nobody listens to this one.
     */
    private static final Logger HEARTBEAT = LoggerFactory.getLogger(HaMember.HEARTBEAT);

    /** An answer that takes longer may take for ever. */
    private static final Duration SILENT = Duration.ofSeconds(1);

    /** No process of a server that was killed this long ago can write, though one may be left. */
    private static final Duration KILLED = Duration.ofSeconds(10);

    private final Scheduler scheduler;
    private final PostgresPort postgres;
    private final Parts parts;
    private final CompletableFuture<Ended> ended = new CompletableFuture<>();

    /** Told only when what the last decision leaves to write was handed to the store's lane. */
    private Optional<Ended> ending = Optional.empty();

    private Memory memory = Memory.START;
    private boolean fencing;
    private long fencingSince;
    private boolean fencingSuspended;
    private boolean started;
    private boolean deciding;
    private long decidedAt;
    private long saidAt;
    private Decision last = Decision.NONE;

    DecisionLoop(
            MemberOptions.Source options,
            Scheduler scheduler,
            StorePort port,
            PostgresPort postgres,
            PeerPort peers,
            Journal journal) {
        this.scheduler = scheduler;
        this.postgres = postgres;
        Map<String, Object> remembered = postgres.rememberedConfiguration();
        this.parts =
                new Parts(options, scheduler, port, postgres, peers, journal, remembered, this);
        if (!remembered.isEmpty()) {
            memory = memory.following(Upstream.followedBy(settings()));
            if (settings().pause()) {
                // Somebody led then, and may lead still.
                memory = memory.withElection(it -> it.withPausedLeaders(Set.of("")));
            }
        }
        this.decidedAt = scheduler.nanos();
    }

    /** For those who talk to the member. */
    Parts parts() {
        return parts;
    }

    /** Call once. */
    void begin() {
        started = true;
        memory =
                memory.withTerms(
                        it ->
                                it.withMemberId(postgres.memberId())
                                        .withPath(Optional.of(parts.store.scope().path()))
                                        .withNewest(postgres.inheritedTerm()));
        postgres.inheritedAgreement()
                .ifPresent(word -> memory = memory.withAgreement(Optional.of(word)));
        postgres.inheritedLease()
                .ifPresent(end -> parts.leases.inherit(parts.configuration.options().name(), end));
        parts.health.start();
        look();
    }

    CompletionStage<Ended> ended() {
        return ended;
    }

    private Settings settings() {
        return parts.configuration.settings();
    }

    @Override
    public void look() {
        if (started && !ended.isDone()) {
            parts.naps.looked();
            parts.views.refresh();
            parts.locals.refresh();
        }
    }

    @Override
    public void viewed() {
        parts.views
                .current()
                .ifPresent(
                        view -> {
                            parts.peers.viewed(view, parts.configuration.options().name());
                            parts.books.viewed(view);
                            parts.failsafe.see(view, keepsFailsafeKey());
                            parts.terms.look();
                        });
        decideSoon();
    }

    /** Events that come together lead to one decision. */
    @Override
    public void decideSoon() {
        if (!deciding) {
            deciding = true;
            scheduler.execute(
                    () -> {
                        deciding = false;
                        decide();
                    });
        }
    }

    private void decide() {
        if (!started || ended.isDone() || parts.locals.current().isEmpty()) {
            return;
        }
        forgetLostServer();
        boolean urgent = provesNothing();
        if (!urgent && !(parts.views.settled() && parts.locals.settled())) {
            return;
        }
        try {
            decideNow(urgent);
        } catch (RuntimeException e) {
            // The top of a decision: a defect must neither end the loop nor count as progress, so
            // that a member that cannot decide loses its lease.
            LOG.error("Unexpected exception raised, please report it as a BUG", e);
            parts.naps.sleep(AFTER_DEFECT, takesWrites());
        } finally {
            ending.ifPresent(ended::complete);
        }
    }

    /**
     * What ran under the lease of an earlier process has ended: a guard that nobody ends would cut
     * into what is done to its data.
     */
    private void forgetLostServer() {
        if (parts.leases.belief().state() == LeaseBelief.State.INHERITED
                && parts.locals.settled()
                && !situation().mayTakeWrites()) {
            parts.leases.forget();
        }
    }

    /** A server that runs under no proof does not wait until everything was looked at again. */
    private boolean provesNothing() {
        LeaseBelief belief = parts.leases.belief();
        return belief.state() == LeaseBelief.State.REFUSED
                || memory.leader().unprovenFor(settings().retryTimeout(), scheduler.nanos())
                || (belief.state() == LeaseBelief.State.INHERITED
                        && scheduler.nanos() - belief.stopAt() >= 0);
    }

    private void decideNow(boolean urgent) {
        parts.requests.fireScheduledRestart(
                parts.views.current().filter(view -> !view.isUnlocked()).isPresent());
        if (paused()) {
            suspendFencing();
            parts.leases.forgetExpired();
        } else if (fencingSuspended) {
            // The member key is about to tell the other members that this primary is fenced again.
            parts.leases.rearm();
        }
        parts.leases.followTtl();
        parts.slotRestarts.look(postgres.slotsAwaitingRestart(), this::situation);
        Situation situation = situation();
        Decision decision = parts.poolers.decide(situation);
        boolean starts = decision.effects().stream().anyMatch(e -> e instanceof Effect.Start);
        if (starts && !situation.leavesOtherSite()) {
            postgres.apply(settings(), parts.views.current());
        }
        carryOut(decision, situation);
        if (urgent && parts.locals.settled() && provesNothing()) {
            parts.leases.forget();
            distrustView();
        }
        Bookkeeper.Entry entry = bookEntry(situation);
        parts.books.after(entry);
        if (parts.books.owesSite(entry)) {
            parts.leases.renewPaced();
        }
        parts.naps.sleep(decision.nextWake(), takesWrites());
        parts.naps.awaitProof(fencing ? OptionalLong.empty() : memory.leader().unprovenSince());
        parts.portrait.renew(fencing, last);
        decidedAt = scheduler.nanos();
    }

    private void suspendFencing() {
        fencingSuspended = true;
        postgres.relieve();
    }

    /** Somebody else may lead by now. A store that is silent is not waited for: reads go on. */
    private void distrustView() {
        OptionalLong silent = parts.store.since();
        if (silent.isPresent() && scheduler.nanos() - silent.getAsLong() >= SILENT.toNanos()) {
            parts.views.forget();
        } else {
            parts.views.invalidate();
        }
    }

    private Bookkeeper.Entry bookEntry(Situation s) {
        return new Bookkeeper.Entry(
                s.withMemory(memory),
                parts.leases.belief().proven(scheduler.nanos()),
                parts.leases.isLeftToExpire(),
                parts.actions.running(),
                parts.requests.scheduled(),
                memory.synchrony().leavingSince().isPresent(),
                ending.isPresent());
    }

    /**
     * Before the first observation of PostgreSQL, the saved configuration decides. An outdated
     * observation counts as that of a primary, because a promotion may have ended since.
     */
    private boolean paused() {
        if (parts.locals.current().isEmpty()) {
            return settings().pause();
        }
        return parts.locals.settled() ? situation().paused() : situation().isPauseAnnounced();
    }

    @Override
    public void healthChanged() {
        parts.portrait.renew(fencing, last);
        decideSoon();
    }

    @Override
    public void announced(Term term) {
        memory = memory.withTerms(it -> it.withAnnounced(Optional.of(term)));
        decideSoon();
    }

    @Override
    public Situation situation() {
        return new Situation(
                parts.configuration.options(),
                settings(),
                scheduler.nanos(),
                scheduler.wall(),
                parts.views.current(),
                parts.views.last(),
                parts.views.withLeader(),
                parts.store.since(),
                parts.leases.belief(),
                parts.locals.current().orElseThrow(),
                parts.locals.currentAt(),
                parts.health.health(),
                parts.actions.running(),
                fencing,
                parts.peers.answers(),
                parts.peers.servers(),
                postgres.formerMembers(),
                parts.orders.current(),
                memory);
    }

    private void carryOut(Decision decision, Situation situation) {
        memory = decision.memory();
        parts.effects.carryOut(decision, situation);
        memory = memory.withTerms(it -> it.withMemberId(postgres.memberId()));
        log(decision);
        last = decision;
        parts.explainer.note(situation, decision);
    }

    private void log(Decision decision) {
        long now = scheduler.nanos();
        // Looks are a loop apart, and some milliseconds more or less.
        boolean again = now - saidAt >= settings().loopWait().toNanos() / 10 * 9;
        if (decision.rule() != last.rule() || !decision.message().equals(last.message())) {
            saidAt = now;
            LOG.info("{} [rule {}]", decision.message(), decision.rule());
        } else if (again && HEARTBEAT.isInfoEnabled()) {
            saidAt = now;
            HEARTBEAT.info("{} [rule {}]", decision.message(), decision.rule());
        } else {
            LOG.debug("{} [rule {}]", decision.message(), decision.rule());
        }
    }

    private boolean takesWrites() {
        return parts.leases.belief().held()
                && parts.locals.current().filter(LocalState::takesWrites).isPresent();
    }

    /** Also that of a cluster which follows another site: it may take writes at any time. */
    private boolean keepsFailsafeKey() {
        return takesWrites()
                || settings().failsafeMode()
                        && settings().otherSite().isPresent()
                        && parts.leases.belief().held();
    }

    /** The last proof is about to run out: stop on what is known, without looking first. */
    private void deadline() {
        if (parts.locals.current().isEmpty() || fencing || ended.isDone()) {
            return;
        }
        Situation s = situation();
        if (s.isHarmless()) {
            // The leader of a standby cluster serves reads without a store, for any time.
            postgres.disarm();
            return;
        }
        boolean dangerous = !parts.locals.settled();
        LeaseBelief belief = parts.leases.belief();
        if (!paused()
                && dangerous
                && belief.lease().isPresent()
                && scheduler.nanos() - belief.stopAt() >= 0) {
            parts.effects.fenceBy(belief.writesEndAt());
            LOG.error(
                    "stopping PostgreSQL because the leader lease was not renewed"
                            + " in time (in progress: {})",
                    s.action().map(a -> a.action().title()).orElse("status check of PostgreSQL"));
            return;
        }
        Decision decision = Decider.decide(s);
        if (decision.effects().stream().anyMatch(e -> e instanceof Effect.Fence)) {
            carryOut(decision, s);
        }
        parts.portrait.renew(fencing, last);
    }

    @Override
    public LeaseKeeper.Surroundings aroundLease() {
        return new Around();
    }

    @Override
    public FailsafeQuestions.Leader leader() {
        return new Leader();
    }

    @Override
    public ActionSlot.Listener actionListener() {
        return new Actions();
    }

    @Override
    public Executor.Member hands() {
        return new Hands();
    }

    /** What the lease keeper needs to know. */
    private final class Around implements LeaseKeeper.Surroundings {
        @Override
        public Duration loopWait() {
            return settings().loopWait();
        }

        @Override
        public Duration retryTimeout() {
            return settings().retryTimeout();
        }

        @Override
        public Snapshot seen() {
            return parts.views
                    .last()
                    .map(view -> view.snapshot())
                    .orElseGet(() -> Snapshot.empty(scheduler.nanos()));
        }

        @Override
        public LeaderUpdate update() {
            return parts.locals.current().isEmpty()
                    ? LeaderUpdate.NONE
                    : parts.books.leaderUpdate(situation());
        }

        @Override
        public Optional<String> obstacle() {
            Duration patience = loopWait().plus(retryTimeout());
            if (scheduler.nanos() - decidedAt >= Math.max(patience.toNanos(), HUNG.toNanos())) {
                return Optional.of("the HA loop has stalled");
            }
            return fencing && scheduler.nanos() - fencingSince >= KILLED.toNanos()
                    ? Optional.of("PostgreSQL processes are still running after SIGKILL")
                    : Optional.empty();
        }

        @Override
        public void beliefChanged() {
            parts.portrait.renew(fencing, last);
            decideSoon();
        }

        @Override
        public void armed(long stopAt, long writesEndAt) {
            if (paused()) {
                suspendFencing();
            } else if (parts.leases.belief().state() == LeaseBelief.State.INHERITED) {
                postgres.guard(stopAt + SECOND_LINE.toNanos(), writesEndAt);
            } else {
                fencingSuspended = false;
                postgres.arm(stopAt + SECOND_LINE.toNanos(), writesEndAt);
            }
            parts.questions.prepare();
        }

        @Override
        public void beganAgain() {
            memory = memory.withoutLeadership();
        }

        @Override
        public void disarmed() {
            postgres.disarm();
        }

        @Override
        public void deadline() {
            DecisionLoop.this.deadline();
        }
    }

    /** What the other members are asked for. */
    private final class Leader implements FailsafeQuestions.Leader {
        @Override
        public boolean needsOthers() {
            if (parts.locals.current().isEmpty() || fencing || ended.isDone()) {
                return false;
            }
            Situation s = situation();
            return s.mayTakeWrites()
                    && s.settings().otherSite().isEmpty()
                    && !s.paused()
                    && new Around().obstacle().isEmpty();
        }

        @Override
        public FailsafeQuestion question() {
            return parts.books.question(parts.locals.current());
        }

        @Override
        public void told(String member, Lsn position) {
            parts.books.told(Map.of(SlotName.of(member), position));
        }
    }

    /** What comes of actions on PostgreSQL. */
    private final class Actions implements ActionSlot.Listener {
        @Override
        public void progressed(PostgresAction action, ActionProgress progress) {
            LOG.debug("{}: {}", action.title(), progress);
            parts.locals.invalidate();
        }

        @Override
        public void finished(PostgresAction action, ActionResult result) {
            if (result.succeeded() || result instanceof ActionResult.Divergence) {
                LOG.info("{}: {}", action.title(), result.describe());
            } else {
                LOG.warn("{}: {}", action.title(), result.describe());
            }
            parts.locals
                    .current()
                    .ifPresent(l -> memory = Decider.learn(situation(), action, result));
            parts.orders.finished(action, result);
            parts.locals.invalidate();
        }
    }

    /** What the executor does to this member. */
    private final class Hands implements Executor.Member {
        @Override
        public void fence(StopMode mode, Duration budget, Runnable onStopped) {
            if (!fencing) {
                fencingSince = scheduler.nanos();
            }
            fencing = true;
            parts.portrait.renew(fencing, last);
            postgres.fence(
                    mode,
                    budget,
                    () -> {
                        fencing = false;
                        onStopped.run();
                        if (!parts.leases.belief().proven(scheduler.nanos())) {
                            parts.leases.forget();
                        }
                        parts.locals.invalidate();
                        distrustView();
                    });
        }

        @Override
        public void remember(Memory next) {
            memory = next;
        }

        @Override
        public Memory memory() {
            return memory;
        }

        @Override
        public void awaitStandbys(StandbyNames names) {
            postgres.awaitStandbys(names);
        }

        @Override
        public void writeHistory(ClusterView view, List<HistoryLine> lines) {
            parts.books.adoptHistory(view, lines);
        }

        @Override
        public void askMembers(boolean again) {
            if (again) {
                parts.questions.askAgain();
            } else {
                parts.questions.ask();
            }
        }

        @Override
        public void lookAgain(Duration delay) {
            scheduler.after(delay, DecisionLoop.this::look);
        }

        @Override
        public void decide() {
            decideSoon();
        }

        @Override
        public void afterwards(Runnable task) {
            scheduler.execute(task);
        }

        @Override
        public void end(Ended end) {
            ending = Optional.of(end);
        }
    }
}
