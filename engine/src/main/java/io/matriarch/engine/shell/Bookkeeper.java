package io.matriarch.engine.shell;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.decide.rules.ElectionReports;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.rules.SlotRules;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.decide.rules.Upkeep;
import io.matriarch.engine.decide.state.RunningAction;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterStatus;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.LogicalSlots;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.SlotName;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberOptions;
import io.matriarch.engine.port.PostgresPort;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.StorePort;
import io.matriarch.engine.port.Upstream;
import io.matriarch.spi.LeaderUpdate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * What follows from every decision and decides nothing: the member record, the leader's status, the
 * history, the checkpoint after a promotion, and PostgreSQL's configuration. Lives on the decision
 * lane.
 */
final class Bookkeeper {

    /** How long the checkpoint after a promotion waits for the first synchronous standby. */
    private static final Duration CHECKPOINT_DELAY = Duration.ofSeconds(5);

    private static final Duration RETRY = Duration.ofSeconds(1);

    /** What a decision left behind, and whether the member ends with it. */
    record Entry(
            Situation situation,
            boolean leading,
            boolean leaseLeftToExpire,
            Optional<RunningAction> action,
            boolean ending) {}

    private final Scheduler scheduler;
    private final PostgresPort postgres;
    private final Configuration configuration;
    private final Runnable changed;
    private final Publisher publisher;
    private final TermAnnouncer announcer;
    private final StrictModeLog strictMode = new StrictModeLog();
    private final RetainedSlots retained = new RetainedSlots();
    private final TimelineHistory history;
    private final FailsafeKey failsafe;

    /** How far slots are, as members tell each other while the store cannot. */
    private final Map<String, Lsn> told = new TreeMap<>();

    /** Whom the cluster followed at the last look, and whether a renewal has told it since. */
    private Optional<String> site = Optional.empty();

    private boolean siteSent;

    /** The term in which this member has last sent its position. */
    private Optional<Long> positionSentIn = Optional.empty();

    private LogicalSlots logicalSlotsSent = LogicalSlots.NONE;
    private Optional<ClusterStatus.Unfenced> unfencedSent = Optional.empty();

    private boolean checkpointDone = true;
    private int checkpointFor;
    private int newestTimeline;
    private long newestTimelineSeenAt;

    Bookkeeper(
            Scheduler scheduler,
            StorePort store,
            PostgresPort postgres,
            Configuration configuration,
            FailsafeKey failsafe,
            Consumer<Member> published,
            TermAnnouncer announcer,
            Runnable changed) {
        this.scheduler = scheduler;
        this.postgres = postgres;
        this.configuration = configuration;
        this.changed = changed;
        this.failsafe = failsafe;
        this.history = new TimelineHistory(scheduler, store, postgres, configuration);
        this.publisher =
                new Publisher(
                        scheduler,
                        store,
                        () -> configuration.settings().retryTimeout(),
                        published,
                        announcer::published);
        this.announcer = announcer;
    }

    void viewed(ClusterView view) {
        view.config().ifPresentOrElse(configuration::see, () -> configuration.seeMissing(view));
        retained.see(view, configuration.settings(), scheduler.nanos());
        history.viewed(view);
        if (!view.isUnlocked()) {
            told.clear();
        }
        if (!view.members().containsKey(configuration.options().name())
                || view.snapshot().members().get(configuration.options().name()) == null) {
            publisher.forget();
        }
    }

    /**
     * Others may not rewind from here before there was a checkpoint on this timeline, whoever began
     * it: this process may have been started after the promotion.
     */
    private void checkpoint(Situation s, int timeline) {
        if (timeline <= 1 || timeline == checkpointFor) {
            return;
        }
        checkpointDone = false;
        if (timeline != newestTimeline) {
            newestTimeline = timeline;
            newestTimelineSeenAt = s.now();
            if (Upkeep.delaysCheckpoint(s)) {
                scheduler.after(CHECKPOINT_DELAY, changed);
            }
        }
        if (Upkeep.delaysCheckpoint(s)
                && s.now() - newestTimelineSeenAt < CHECKPOINT_DELAY.toNanos()) {
            return;
        }
        checkpointFor = timeline;
        postgres.checkpoint(
                worked -> {
                    checkpointDone = worked;
                    if (!worked) {
                        scheduler.after(RETRY, () -> checkpointFor = 0);
                    }
                    changed.run();
                });
    }

    Optional<String> publishingFailure() {
        return publisher.failure();
    }

    void after(Entry entry) {
        Situation s = entry.situation();
        s.term().ifPresent(announcer::save);
        strictMode.update(s);
        boolean idle = entry.action().isEmpty() && !s.fencing();
        Optional<ClusterView> view = told.isEmpty() ? s.view() : s.view().or(s::lastView);
        if (idle && view.isPresent() && Upkeep.mayConfigure(s)) {
            Optional<ClusterView> shown = view.map(seen -> retained.shownTo(s.me().name(), seen));
            postgres.apply(configuration.settings(), shown.map(this::withTold));
        }
        // In most backends, a write of the member key also renews the leader lease.
        if (s.view().isEmpty() || s.isLeaseOfNamesake() || entry.leaseLeftToExpire() && s.named()) {
            return;
        }
        if (entry.leading() && idle && s.local().takesWrites()) {
            checkpoint(s, s.local().status().map(PostgresStatus::timeline).orElse(0));
        }
        Member key =
                Upkeep.memberKey(
                        s,
                        entry.action(),
                        postgres.connUrl().orElse(s.me().connUrl()),
                        checkpointDone);
        if (entry.ending()) {
            publisher.publishLast(key, s.me().proxyUrl());
        } else {
            publisher.publish(key, s.me().proxyUrl(), s.settings().loopWait());
        }
        // A proof may outlive a lease that the store has ended early.
        boolean named = s.view().get().isLeader(s.me().name());
        if (entry.leading() && named && s.hasOwnTerm() && idle && s.local().takesWrites()) {
            history.keep(
                    s.view().get(), s.local().status().map(PostgresStatus::timeline).orElse(0));
        }
    }

    /** See {@link TimelineHistory#adopt}. */
    void adoptHistory(ClusterView view, List<HistoryLine> lines) {
        history.adopt(view, lines);
    }

    /** How far some slots are. */
    void told(Map<String, Lsn> slots) {
        told.putAll(slots);
    }

    private ClusterView withTold(ClusterView view) {
        return told.isEmpty() ? view : view.withStatus(view.status().withSlots(told));
    }

    /** The leader's position, slots and floor, to be written with a renewal. */
    LeaderUpdate leaderUpdate(Situation s) {
        if (!StandbyCluster.runsInLeaderRole(s)) {
            return LeaderUpdate.NONE;
        }
        if (!Upkeep.mayPublishPosition(s)) {
            return new LeaderUpdate(Optional.empty(), failsafe.update());
        }
        siteSent = true;
        logicalSlotsSent = SlotRules.current(s);
        unfencedSent = Maintenance.unfencedInStatus(s);
        positionSentIn = s.term().map(Term::number);
        PostgresStatus local = s.local().status().orElseThrow();
        ClusterStatus status =
                new ClusterStatus(
                        local.lastPosition(),
                        slots(local),
                        retained.names(),
                        followedSite(),
                        0,
                        ElectionReports.floor(s),
                        Upkeep.currentSite(s),
                        logicalSlotsSent,
                        unfencedSent);
        return new LeaderUpdate(Optional.of(ClusterCodec.status(status)), failsafe.update());
    }

    private Optional<String> followedSite() {
        return Upstream.followedBy(configuration.settings()).map(Upstream::connUrl);
    }

    /** Whether {@code /status} must be written before the next regular renewal. */
    boolean owesStatus(Entry entry) {
        Situation s = entry.situation();
        return owesSite(entry)
                || entry.leading() && owesNews(s)
                || entry.leading()
                        && (Upkeep.isStatusAhead(s) || Upkeep.hasMovedSite(s))
                        && !positionSentIn.equals(s.term().map(Term::number));
    }

    /**
     * Whether the status has to name the other site now: the writes may have moved there and back
     * before the turn of the next renewal.
     */
    private boolean owesSite(Entry entry) {
        Situation s = entry.situation();
        siteSent &= entry.leading() && site.equals(followedSite());
        site = followedSite();
        return site.isPresent()
                && !siteSent
                && entry.leading()
                && s.local().status().isPresent()
                && s.view().filter(view -> !view.status().followedSite().equals(site)).isPresent();
    }

    /** A successor must know of a new logical slot, and of a change of fencing, at once. */
    private boolean owesNews(Situation s) {
        return s.primary()
                && s.hasOwnTerm()
                && StandbyCluster.runsInLeaderRole(s)
                && !(logicalSlotsSent.equals(SlotRules.current(s))
                        && unfencedSent.equals(Maintenance.unfencedInStatus(s)));
    }

    private Map<String, Lsn> slots(PostgresStatus status) {
        Map<String, Lsn> slots = new HashMap<>(status.slots());
        slots.put(SlotName.of(configuration.options().name()), status.lastPosition());
        return slots;
    }

    /** What a leader tells the others when it asks whether it may go on without the store. */
    FailsafeQuestion question(Optional<LocalState> local) {
        MemberOptions me = configuration.options();
        return new FailsafeQuestion(
                me.name(),
                postgres.connUrl().orElse(me.connUrl()),
                me.apiUrl(),
                local.flatMap(LocalState::status).map(this::slots).orElse(Map.of()));
    }
}
