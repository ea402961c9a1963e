package io.matriarch.engine.shell;

import io.matriarch.engine.decide.lease.LeaseEvent;
import io.matriarch.engine.decide.loop.Event;
import io.matriarch.engine.decide.loop.HaLoop;
import io.matriarch.engine.decide.loop.HaState;
import io.matriarch.engine.decide.loop.Safety;
import io.matriarch.engine.decide.loop.Step;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.ElectionReports;
import io.matriarch.engine.decide.rules.Failsafe;
import io.matriarch.engine.decide.rules.Upkeep;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.RunningAction;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.ObservationPort;
import io.matriarch.engine.port.PostgresPorts;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the core on one thread: it holds the memory, passes each event to {@link HaLoop#step}, and
 * has the effects carried out. A cycle waits until stale observations have been repeated, unless a
 * safety rule is urgent.
 */
final class LoopDriver implements Loop {

    private static final Logger LOG = LoggerFactory.getLogger(HaMember.class);

    private static final Duration RETRY = Duration.ofSeconds(1);

    final Inputs inputs;
    final LeaseGuard lease;
    final EffectRunner effects;
    final ReportCache reports;
    final ProblemMonitor problems;
    final Explainer explainer;
    final TransitionLog transitions = new TransitionLog();
    final CompletableFuture<Ended> ended = new CompletableFuture<>();

    private final Scheduler scheduler;
    private final PostgresPorts postgres;
    private final Optional<Settings> savedSettings;
    private final Naps timers;
    private final StoreTerms leaseLog;
    private final FailsafeKey failsafeKey;
    private final Bookkeeper books;
    private final DecisionLog log = new DecisionLog();

    private Memory memory = Memory.START;
    private boolean started;
    private boolean cycleQueued;

    /** Takes effect after the last member key has been sent. */
    private Optional<Ended> exit = Optional.empty();

    LoopDriver(Ports ports) {
        scheduler = ports.scheduler();
        postgres = ports.postgres();
        inputs = new Inputs(ports, this, this::dcsRead, this::ttlChanged);
        savedSettings =
                Optional.of(inputs.settings()).filter(any -> !ports.startupConfig().provisional());
        timers = new Naps(scheduler, inputs::settings, this::poll, inputs.locals::refresh);
        leaseLog =
                new StoreTerms(
                        scheduler,
                        inputs.dcs::traits,
                        () -> inputs.settings().ttl(),
                        () -> inputs.settings().loopWait());
        failsafeKey =
                new FailsafeKey(
                        scheduler, postgres.files(), inputs.configuration, this::writeFailsafeKey);
        books =
                new Bookkeeper(
                        scheduler,
                        inputs.dcs,
                        () -> inputs.dcsTimeout().current(),
                        postgres,
                        inputs.configuration,
                        failsafeKey,
                        inputs.views::published,
                        new TermAnnouncer(postgres.files(), this::announced),
                        this::cycleSoon);
        lease = new LeaseGuard(ports, inputs, books, failsafeKey, transitions, this);
        effects = new EffectRunner(ports, inputs, lease, books, this);
        reports = new ReportCache(scheduler, inputs);
        problems =
                new ProblemMonitor(
                        scheduler,
                        inputs.members,
                        postgres.observation(),
                        this::situation,
                        new ProblemMonitor.DcsErrors(
                                inputs.views::failure, books::publishingFailure),
                        surveyed -> send(new Event.MembersSurveyed(surveyed)));
        explainer =
                new Explainer(
                        scheduler,
                        inputs.members,
                        postgres.observation(),
                        this::situation,
                        ports.journal(),
                        problems);
        updateReport();
    }

    void start() {
        started = true;
        send(
                new Event.Started(
                        postgres.files().memberId(),
                        inputs.dcs.scope().path(),
                        postgres.files().inheritedTerm(),
                        postgres.files().inheritedAgreement(),
                        savedSettings));
        postgres.fencing()
                .inheritedLease()
                .ifPresent(end -> lease.send(new LeaseEvent.Inherited(inputs.memberName(), end)));
        inputs.health.start();
        poll();
    }

    @Override
    public void send(Event event) {
        Step step = HaLoop.step(memory, event);
        memory = step.memory();
        Optional<Situation> basis =
                event instanceof Event.Observed e ? Optional.of(e.situation()) : Optional.empty();
        for (Effect effect : step.effects()) {
            effects.run(effect, basis, () -> step.decision().ifPresent(log::succeeded));
        }
        if (step.decision().isPresent()) {
            transitions.record("the member", log.last().state(), step.decision().get().state());
            log.decided(basis.orElseThrow(), step.decision().get());
            explainer.note(basis.orElseThrow(), step.decision().get());
        }
    }

    @Override
    public void cycleSoon() {
        if (!cycleQueued) {
            cycleQueued = true;
            scheduler.execute(this::cycleIfReady);
        }
    }

    private void cycleIfReady() {
        cycleQueued = false;
        if (!started || ended.isDone() || inputs.locals.current().isEmpty()) {
            return;
        }
        lease.dropUnusedInheritedLease();
        boolean urgent = isUrgent();
        if (!urgent && !inputs.areUpToDate()) {
            return;
        }
        try {
            if (inputs.locals.settled()) {
                cycle(urgent);
            } else {
                // An outdated observation of PostgreSQL may lead to a fence, but to nothing else.
                lease.sendDeadlineEvent();
            }
        } catch (RuntimeException e) {
            // The loop goes on, but the cycle does not count. If all fail, the lease expires.
            LOG.error("Unexpected exception raised, please report it as a BUG", e);
            timers.sleep(RETRY, positionUnderLease());
        } finally {
            exit.ifPresent(ended::complete);
        }
    }

    private void cycle(boolean urgent) {
        lease.beforeCycle();
        Situation s = situation().orElseThrow();
        postgres.files().expectWal(ElectionReports.confirmedWal(s));
        ObservationPort server = postgres.observation();
        send(new Event.Cycle(s, server.restartReasons(), server.needsRestartToStream()));
        adoptMemberId();
        if (urgent && inputs.locals.settled() && isUrgent()) {
            // The safety rules have acted on the lost lease.
            lease.send(new LeaseEvent.Forget());
            inputs.discardView();
        }
        keepBooks(s.withMemory(memory));
        timers.sleep(log.last().nextWake(), positionUnderLease());
        timers.awaitProof(
                lease.isFencing() ? OptionalLong.empty() : memory.leader().unprovenSince());
        updateReport();
        lease.afterCycle();
    }

    private void keepBooks(Situation s) {
        boolean leading = lease.status().isValid(scheduler.nanos());
        Optional<RunningAction> action = inputs.actions.running();
        Upkeep.Tasks tasks = Upkeep.after(s, action.isPresent(), leading, lease.isLeftToExpire());
        inputs.peers.expect(Upkeep.leaderExpiry(s));
        books.afterCycle(s, tasks, action, exit.isPresent());
        if (books.owesStatus(s, leading)) {
            lease.send(new LeaseEvent.RenewSoon());
        }
    }

    /** No report may combine the old ID with WAL that the new data has received. */
    void adoptMemberId() {
        if (started && !postgres.files().memberId().equals(memory.terms().memberId())) {
            send(new Event.DataReplaced(postgres.files().memberId()));
            updateReport();
        }
    }

    private boolean isUrgent() {
        return Safety.isUrgent(situation().orElseThrow());
    }

    /** The WAL position of a primary that holds the lease. */
    private Optional<Lsn> positionUnderLease() {
        return inputs.locals
                .current()
                .filter(local -> local.takesWrites() && lease.status().held())
                .flatMap(LocalState::status)
                .map(PostgresStatus::position);
    }

    @Override
    public void poll() {
        if (started && !ended.isDone()) {
            timers.looked();
            if (!mayPostponeRead()) {
                inputs.views.refresh();
            }
            inputs.locals.refresh();
        }
    }

    /**
     * In a slow DCS, a routine read between two writes of a takeover delays the promotion by
     * seconds. Those writes are conditional, so the view may get up to one lease old meanwhile.
     */
    private boolean mayPostponeRead() {
        HaState state = log.last().state();
        boolean takingOver =
                state == HaState.PROMOTING || state == HaState.CAMPAIGNING && lease.mayLead();
        long oldest = scheduler.nanos() - inputs.settings().ttl().toNanos();
        return takingOver
                && inputs.dcsTimeout().slow()
                && inputs.views.settled()
                && inputs.views
                        .current()
                        .filter(it -> it.snapshot().sentAt() - oldest > 0)
                        .isPresent();
    }

    @Override
    public Optional<Situation> situation() {
        return inputs.situation(
                lease.status(), lease.isFencing(), effects.poolers.isConfigured(), memory);
    }

    @Override
    public void updateReport() {
        reports.update(situation(), lease.status(), log.last(), timers.nextRun());
    }

    @Override
    public void exit(Ended end) {
        exit = Optional.of(end);
        lease.end();
    }

    private void dcsRead() {
        if (inputs.views.current().isPresent()) {
            ClusterView view = inputs.views.current().get();
            inputs.peers.viewed(view, inputs.memberName());
            books.viewed(view);
            failsafeKey.see(view, situation().filter(Failsafe::maintainsKey).isPresent());
            leaseLog.look();
        }
        cycleSoon();
    }

    private void ttlChanged(Duration ttl) {
        lease.send(new LeaseEvent.TtlChanged(ttl));
    }

    private void announced(Term term) {
        send(new Event.TermAnnounced(term));
        cycleSoon();
    }

    /** The key is written with a renewal, and counts once a read has shown it. */
    private void writeFailsafeKey() {
        if (lease.status().held()) {
            lease.send(new LeaseEvent.RenewSoon());
            scheduler.after(RETRY, this::poll);
        }
    }
}
