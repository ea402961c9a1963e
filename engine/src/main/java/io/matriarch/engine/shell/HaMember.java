package io.matriarch.engine.shell;

import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.decide.loop.Event;
import io.matriarch.engine.decide.rules.Handovers;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.ScheduledRestart;
import io.matriarch.engine.port.BackupState;
import io.matriarch.engine.port.DiagnosticsPort;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.Insight;
import io.matriarch.engine.port.Journal;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.engine.port.MemberControl.RestartOrder;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.port.ObservationPort;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.PoolerControl;
import io.matriarch.engine.port.PoolerPort;
import io.matriarch.engine.port.PostgresPorts;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.StorePort;
import io.matriarch.engine.port.VirtualIpState;
import io.matriarch.engine.port.WalOffer;
import io.matriarch.spi.DcsListener;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member, as others see it: what happens around it and what is asked of it is passed on to the
 * decision lane. All methods may be called from any thread.
 *
 * <p>Facts are refreshed by events (watch hints, the postmaster's exit, REST requests, timers);
 * each answer leads to a decision.
 */
public final class HaMember implements MemberControl, DcsListener, ObservationPort.EventListener {
    /**
     * Name of the logger that repeats what was said before; whoever wants no repetition turns it
     * off.
     */
    public static final String HEARTBEAT = HaMember.class.getName() + ".heartbeat";

    private static final Logger LOG = LoggerFactory.getLogger(HaMember.class);

    /**
     * Status and member records change all the time: they are looked at, but not for each change.
     */
    private static final Set<EntryKind> CHATTER = Set.of(EntryKind.STATUS, EntryKind.MEMBER);

    private static final Duration CHATTER_NAP = Duration.ofMillis(200);

    private final Scheduler scheduler;
    private final PostgresPorts postgres;
    private final LoopDriver loop;

    private boolean chatter;
    private volatile PoolerControl poolers = PoolerControl.NONE;

    /**
     * @param config in effect until the DCS has been read
     * @param forcesPause whether a procedure keeps this member in maintenance mode; never blocks
     * @param scheduler the decision lane
     * @param port the consensus store
     * @param postgres the local server; its event listener must be this member
     * @param peers the other members
     * @param journal where changes of role are noted
     */
    public HaMember(
            EffectiveConfig config,
            BooleanSupplier forcesPause,
            Scheduler scheduler,
            StorePort port,
            PostgresPorts postgres,
            PeerPort peers,
            Journal journal) {
        this.scheduler = scheduler;
        this.postgres = postgres;
        this.loop =
                new LoopDriver(
                        new Ports(config, forcesPause, scheduler, port, postgres, peers, journal));
    }

    /** Begins to observe. Call once. */
    public void start() {
        scheduler.execute(loop::start);
    }

    /** Pauses these poolers before each planned stop of the primary. Call before {@link #start}. */
    public void usePoolers(PoolerPort port, PoolerControl control) {
        poolers = control;
        scheduler.execute(() -> loop.effects.poolers.use(port));
    }

    @Override
    public PoolerControl poolers() {
        return poolers;
    }

    /** Starts the periodic checks for problems. Call once. */
    public void monitorProblems(DiagnosticsPort diagnostics) {
        scheduler.execute(() -> loop.problems.start(diagnostics));
    }

    /**
     * Reports each change of this member's state and of its lease's state, as the old and the new
     * one. Call before {@link #start}.
     */
    public void observeTransitions(BiConsumer<Enum<?>, Enum<?>> listener) {
        loop.transitions.listen(listener);
    }

    /** Completes when this member has ended, by order or because it cannot go on. */
    public CompletionStage<Ended> ended() {
        return loop.ended;
    }

    @Override
    public void changed(Set<EntryKind> hint) {
        scheduler.execute(
                () -> {
                    if (!hint.isEmpty() && CHATTER.containsAll(hint) || isBystander()) {
                        lookAfterChatter();
                    } else {
                        loop.inputs.views.refresh();
                    }
                });
    }

    /** A bystander's reads of the DCS would only compete with those of the candidate. */
    private boolean isBystander() {
        return loop.inputs
                .views
                .current()
                .filter(view -> Handovers.isBystander(view, loop.inputs.memberName()))
                .isPresent();
    }

    private void lookAfterChatter() {
        if (!chatter) {
            chatter = true;
            scheduler.after(
                    CHATTER_NAP,
                    () -> {
                        chatter = false;
                        loop.inputs.views.refresh();
                    });
        }
    }

    @Override
    public void changed(String why) {
        scheduler.execute(
                () -> {
                    LOG.debug("checking the state of PostgreSQL again: {}", why);
                    loop.adoptMemberId();
                    loop.inputs.locals.refresh();
                });
    }

    @Override
    public void wake() {
        scheduler.execute(loop::poll);
    }

    @Override
    public Optional<Map<String, Object>> appliedConfig() {
        return postgres.observation().appliedConfig();
    }

    @Override
    public EffectiveConfig config() {
        return loop.inputs.configuration.current();
    }

    /** Why the newest configuration is not in effect. */
    public Optional<String> configError() {
        return loop.inputs.configuration.error();
    }

    @Override
    public void reload(LocalConfig local) {
        scheduler.execute(
                () -> {
                    loop.inputs.configuration.setLocal(local);
                    postgres.actions().requestReload();
                    loop.poll();
                });
    }

    @Override
    public MemberReport report() {
        return loop.reports.report();
    }

    @Override
    public List<Problem> problems() {
        return loop.problems.problems();
    }

    @Override
    public Optional<BackupState> backups() {
        return loop.problems.backups();
    }

    /** How long the next WAL file has waited for the archiver; empty unless the server archives. */
    public Optional<Duration> archiveLag() {
        return loop.problems.archiveLag();
    }

    @Override
    public Optional<VirtualIpState> virtualIp() {
        return loop.problems.virtualIp();
    }

    @Override
    public Optional<Duration> leaseLeft() {
        return loop.reports.leaseLeft();
    }

    @Override
    public Insight insight() {
        return loop.explainer;
    }

    @Override
    public CompletionStage<Reply> restart(RestartOrder order, Optional<Duration> timeout) {
        return place(new Order.Restart(timeout, order, Optional.empty()));
    }

    @Override
    public CompletionStage<Reply> scheduleRestart(ScheduledRestart restart) {
        return request(id -> new Event.RestartScheduled(id, restart));
    }

    @Override
    public CompletionStage<Boolean> cancelScheduledRestart() {
        return request(Event.RestartUnscheduled::new).thenApply(reply -> reply.status() == 200);
    }

    @Override
    public CompletionStage<Reply> reinitialize(boolean force, boolean fromLeader) {
        return place(new Order.Reinitialize(force, fromLeader));
    }

    @Override
    public CompletionStage<Reply> failsafe(FailsafeQuestion question) {
        return request(
                id ->
                        new Event.FailsafeRequested(
                                id,
                                question,
                                loop.inputs.settings(),
                                loop.lease.mayLead(),
                                loop.situation()));
    }

    @Override
    public CompletionStage<Reply> fetchWal(WalOffer offer) {
        return request(id -> new Event.WalOffered(id, offer));
    }

    @Override
    public CompletionStage<Void> shutdown() {
        scheduler.execute(() -> loop.send(new Event.ShutdownRequested()));
        return loop.ended.thenApply(e -> null);
    }

    private CompletionStage<Reply> place(Order order) {
        return request(id -> new Event.OrderPlaced(id, order, loop.situation()));
    }

    private CompletionStage<Reply> request(LongFunction<Event> event) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        scheduler.execute(() -> loop.send(event.apply(loop.effects.register(reply))));
        return reply;
    }
}
