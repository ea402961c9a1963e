package io.matriarch.engine.shell;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.decide.rules.LeaderStatus;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.decide.rules.Upkeep;
import io.matriarch.engine.decide.state.RunningAction;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterStatus;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberOptions;
import io.matriarch.engine.port.PostgresPorts;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.StorePort;
import io.matriarch.spi.LeaderUpdate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Carries out the routine work that {@link Upkeep} and {@link LeaderStatus} decide on: the member
 * key, the leader's status, the history, and PostgreSQL's configuration. Runs on the loop's thread.
 */
final class Bookkeeper {
    private final Scheduler scheduler;
    private final PostgresPorts postgres;
    private final Configuration configuration;
    private final Publisher publisher;
    private final TermAnnouncer announcer;
    private final StrictModeLog strictMode = new StrictModeLog();
    private final RetainedSlots retained = new RetainedSlots();
    private final TimelineHistory history;
    private final TimelineCheckpoint checkpoint;
    private final FailsafeKey failsafe;

    /** The slot positions that members exchange in failsafe mode, while the DCS is unreachable. */
    private final Map<String, Lsn> failsafeSlots = new TreeMap<>();

    private LeaderStatus lastStatus = LeaderStatus.NONE;

    /** The number of the configuration that PostgreSQL has last got after a cycle. */
    private OptionalLong applied = OptionalLong.empty();

    Bookkeeper(
            Scheduler scheduler,
            StorePort store,
            Supplier<Duration> timeout,
            PostgresPorts postgres,
            Configuration configuration,
            FailsafeKey failsafe,
            Consumer<Member> published,
            TermAnnouncer announcer,
            Runnable changed) {
        this.scheduler = scheduler;
        this.postgres = postgres;
        this.configuration = configuration;
        this.checkpoint = new TimelineCheckpoint(scheduler, postgres.actions(), changed);
        this.failsafe = failsafe;
        this.history =
                new TimelineHistory(
                        scheduler, store, timeout, postgres.observation(), configuration);
        this.publisher = new Publisher(scheduler, store, timeout, published, announcer::published);
        this.announcer = announcer;
    }

    void viewed(ClusterView view) {
        view.config()
                .ifPresentOrElse(
                        configuration::setDynamic, () -> configuration.reportUnreadable(view));
        retained.see(view, configuration.settings(), scheduler.nanos());
        history.viewed(view);
        if (!view.isUnlocked()) {
            failsafeSlots.clear();
        }
        if (!view.members().containsKey(configuration.options().name())
                || view.snapshot().members().get(configuration.options().name()) == null) {
            publisher.forget();
        }
    }

    Optional<String> publishingFailure() {
        return publisher.failure();
    }

    /**
     * @param action the action that runs after the cycle
     * @param last the daemon exits after this cycle
     */
    void afterCycle(Situation s, Upkeep.Tasks tasks, Optional<RunningAction> action, boolean last) {
        s.term().ifPresent(announcer::save);
        strictMode.update(s);
        if (tasks.configure()) {
            configure(s);
        }
        int timeline = s.local().status().map(PostgresStatus::timeline).orElse(0);
        if (tasks.checkpoint()) {
            checkpoint.ensure(timeline, Upkeep.delaysCheckpoint(s), s.now());
        }
        if (tasks.publish()) {
            String connUrl = postgres.observation().connUrl().orElse(s.me().connUrl());
            Member key = Upkeep.memberKey(s, action, connUrl, checkpoint.isDone());
            if (last) {
                publisher.publishLast(key, s.me().proxyUrl());
            } else {
                publisher.publish(key, s.me().proxyUrl(), s.settings().loopWait());
            }
        }
        if (tasks.writeHistory()) {
            history.keep(s.cluster(), timeline);
        }
    }

    /**
     * Without the DCS, slots advance only to the positions that other members have sent. A reload
     * of the member's file takes effect, if PostgreSQL's side knows the members from an earlier
     * cycle.
     */
    private void configure(Situation s) {
        Optional<ClusterView> view = failsafeSlots.isEmpty() ? s.view() : s.view().or(s::lastView);
        EffectiveConfig config = configuration.current();
        if (view.isPresent() || applied.orElse(config.number()) != config.number()) {
            applied = OptionalLong.of(config.number());
            postgres.actions()
                    .apply(
                            config,
                            view.map(it -> withFailsafeSlots(retained.shownTo(s.me().name(), it))));
        }
    }

    /** See {@link TimelineHistory#adopt}. */
    void adoptHistory(ClusterView view, List<HistoryLine> lines) {
        history.adopt(view, lines);
    }

    /** Another member has sent these slot positions in failsafe mode. */
    void receivedSlots(Map<String, Lsn> slots) {
        failsafeSlots.putAll(slots);
    }

    private ClusterView withFailsafeSlots(ClusterView view) {
        return failsafeSlots.isEmpty()
                ? view
                : view.withStatus(view.status().withSlots(failsafeSlots));
    }

    /** The keys that are written with a renewal that has this timeout. */
    LeaderUpdate leaderUpdate(Situation s, Duration timeout) {
        if (!StandbyCluster.runsInLeaderRole(s)) {
            return LeaderUpdate.NONE;
        }
        Optional<ClusterStatus> status = LeaderStatus.next(s, retained.names());
        status.ifPresent(sent -> lastStatus = LeaderStatus.sent(s, sent));
        return new LeaderUpdate(status.map(ClusterCodec::status), failsafe.update(timeout));
    }

    /**
     * Whether {@code /status} must be written before the next regular renewal. Call in each cycle.
     */
    boolean owesStatus(Situation s, boolean leading) {
        lastStatus = lastStatus.afterCycle(s, leading);
        return leading && lastStatus.isOutdated(s);
    }

    /** The request for an acknowledgement in failsafe mode. */
    FailsafeQuestion question(Optional<LocalState> local, Duration reliance) {
        MemberOptions me = configuration.options();
        return new FailsafeQuestion(
                me.name(),
                postgres.observation().connUrl().orElse(me.connUrl()),
                me.apiUrl(),
                local.flatMap(LocalState::status)
                        .map(status -> LeaderStatus.slots(me.name(), status))
                        .orElse(Map.of()),
                Optional.of(reliance));
    }
}
