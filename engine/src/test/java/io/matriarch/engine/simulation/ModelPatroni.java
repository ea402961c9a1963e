package io.matriarch.engine.simulation;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.model.ClusterStatus;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.port.ActionPort;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberOptions;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.StorePort;
import io.matriarch.engine.port.Upstream;
import io.matriarch.engine.shell.Ended;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.MemberEntry;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * A member of the peer as others meet it: one cycle each {@code loop_wait}, step after step, with a
 * watchdog, and nothing remembered from one daemon to the next. It races, follows, rewinds, hands
 * over, pauses and speaks the failsafe protocol. It founds no cluster, and knows neither
 * synchronous mode nor a second site. No rule of the engine decides for it.
 */
final class ModelPatroni implements ManagedMember {
    private static final Duration ANSWER = Duration.ofSeconds(2);
    static final Duration SAFETY_MARGIN = Duration.ofSeconds(5);
    private static final Duration START = Duration.ofSeconds(300);

    private final MemberOptions me;
    private final Scheduler lane;
    private final StorePort store;
    private final PostgresPort postgres;
    private final PeerPort peers;
    private final Map<String, Member> known = new TreeMap<>();
    private final CompletableFuture<Ended> ended = new CompletableFuture<>();
    private EffectiveConfig config;
    private ClusterView view = ClusterCodec.view(Snapshot.empty(0));
    private LocalState local;
    private Map<String, String> written = Map.of();
    private Optional<ActionPort.Running> action = Optional.empty();
    private Scheduler.Cancellable nap = () -> {};
    private boolean cycling;
    private boolean woken;
    private boolean handingOver;
    private int checkpointedOn;
    private boolean promoting;
    private long begunAt;
    private long agreedUntil;

    /** An action has ended since the look of this cycle began. */
    private boolean outdated;

    ModelPatroni(
            MemberOptions me,
            EffectiveConfig config,
            Scheduler lane,
            StorePort store,
            PostgresPort postgres,
            PeerPort peers) {
        this.me = me;
        this.lane = lane;
        this.store = store;
        this.postgres = postgres;
        this.peers = peers;
        this.config = config;
    }

    @Override
    public void start() {
        wake();
    }

    @Override
    public CompletionStage<Ended> ended() {
        return ended;
    }

    @Override
    public Optional<MemberControl> control() {
        return Optional.empty();
    }

    @Override
    public boolean seesPause() {
        return config.settings().pause();
    }

    @Override
    public void storeChanged(Set<EntryKind> hint) {
        if (hint.contains(EntryKind.LEADER) || hint.contains(EntryKind.FAILOVER)) {
            wake();
        }
    }

    @Override
    public void postgresChanged(String why) {
        // It finds out in its next cycle.
    }

    @Override
    public void failsafe(FailsafeQuestion question, Consumer<MemberControl.Reply> to) {
        postgres.observe(
                now -> {
                    if (now.takesWrites()) {
                        to.accept(new MemberControl.Reply(500, "Running as a leader"));
                    } else {
                        agreedUntil = lane.nanos() + config.settings().ttl().toNanos();
                        to.accept(new MemberControl.Reply(200, "Accepted"));
                    }
                });
    }

    // ---- a cycle: each way through it ends in rest(), or ends the daemon

    private void wake() {
        woken = cycling;
        if (!cycling) {
            cycling = true;
            begunAt = lane.nanos();
            nap.cancel();
            ask((dcs, deadline) -> dcs.read(store.scope(), deadline), this::read);
        }
    }

    private void read(Snapshot snapshot) {
        view = ClusterCodec.view(snapshot);
        written = Map.of();
        view.config()
                .filter(document -> !document.equals(config.settings().document()))
                .filter(
                        document ->
                                config.provisional()
                                        || !document.equals(config.settings().document()))
                .ifPresent(document -> config = config.next(config.local(), document));
        postgres.apply(config, Optional.of(view));
        if (!view.isUnlocked()) {
            known.clear();
        }
        view.failsafe()
                .forEach(
                        (name, url) ->
                                known.putIfAbsent(name, parse(name, Map.of("api_url", url))));
        known.putAll(view.members());
        known.remove(me.name());
        if (config.settings().pause()) {
            postgres.relieve();
        }
        look(this::decide);
    }

    private void decide() {
        if (local.systemId().isPresent()
                && view.systemId().isPresent()
                && !local.systemId().equals(view.systemId())) {
            postgres.fence(
                    StopMode.FAST,
                    ANSWER,
                    () -> ended.complete(new Ended(1, "system ID mismatch")));
        } else if (view.isLeader(me.name())) {
            renew(this::lead);
        } else if (promoting) {
            demote();
        } else if (isBusy()) {
            publish();
        } else if (view.isUnlocked() && local.status().isPresent() && lane.nanos() >= agreedUntil) {
            race();
        } else if (local.takesWrites()) {
            demote();
        } else {
            follow();
            publish();
        }
    }

    private void race() {
        PostgresStatus mine = local.status().orElseThrow();
        if (!local.takesWrites()) {
            compare(
                    race -> {
                        if (race.isHealthiest(mine.lastPosition())) {
                            acquire();
                        } else {
                            publish();
                        }
                    });
        } else if (config.settings().pause() || mine.timeline() >= view.timeline()) {
            acquire();
        } else {
            demote();
        }
    }

    private void acquire() {
        prove(
                (dcs, deadline) -> dcs.acquire(view.snapshot(), deadline),
                lease -> {
                    promote();
                    clearRequest();
                });
    }

    private void lead(Lease lease) {
        if (isBusy()) {
            publish();
        } else if (local.takesWrites()) {
            serve();
        } else if (handingOver || config.settings().pause() || local.systemId().isEmpty()) {
            handingOver = false;
            ask(
                    (dcs, deadline) -> dcs.release(lease, Optional.empty(), deadline),
                    done -> publish());
        } else {
            if (local.postmasterAlive()) {
                promote();
            } else {
                startStandby(Optional.empty());
            }
            publish();
        }
    }

    private void serve() {
        int timeline = local.status().orElseThrow().timeline();
        // After each promotion, also where the history has a timeline of this number already.
        if (timeline != checkpointedOn) {
            postgres.checkpoint(done -> checkpointedOn = done ? timeline : 0);
        }
        if (view.initialize().isEmpty()) {
            write(EntryKind.INITIALIZE, Value.of(local.systemId().orElseThrow()), Guard.absent());
        } else if (view.config().isEmpty()) {
            write(
                    EntryKind.CONFIG,
                    ClusterCodec.config(config.settings().document()),
                    Guard.absent());
        } else if (view.failover().isPresent()) {
            compare(this::handOver);
        } else if (view.timeline() != timeline) {
            postgres.history(
                    timeline,
                    lines -> write(EntryKind.HISTORY, ClusterCodec.history(lines), Guard.any()));
        } else {
            publish();
        }
    }

    private void handOver(PatroniRace race) {
        handingOver = race.canHandOver();
        if (handingOver) {
            stop(this::wake);
            publish();
        } else {
            clearRequest();
        }
    }

    private void clearRequest() {
        if (view.failover().isPresent()) {
            write(
                    EntryKind.FAILOVER,
                    ClusterCodec.noFailover(),
                    Guard.version(view.failoverVersion().orElseThrow()));
        } else {
            publish();
        }
    }

    private void withoutStore() {
        if (!local.takesWrites() || config.settings().pause()) {
            rest();
            return;
        }
        Map<String, String> others = new TreeMap<>(view.failsafe());
        others.putAll(written);
        if (others.remove(me.name()) == null || !config.settings().failsafeMode()) {
            demote();
            return;
        }
        long askedAt = lane.nanos();
        FailsafeQuestion question =
                new FailsafeQuestion(
                        me.name(), me.connUrl(), me.apiUrl(), Map.of(), Optional.empty());
        ModelPatroni.<PeerPort.Word>gather(
                others.keySet(),
                (name, to) -> peers.plead(others.get(name), question, ANSWER, to),
                words -> {
                    if (words.values().stream().allMatch(PeerPort.Word::agreed)) {
                        feed(askedAt);
                        rest();
                    } else {
                        demote();
                    }
                });
    }

    private void demote() {
        if (config.settings().pause() || !local.takesWrites() && !promoting) {
            publish();
        } else {
            postgres.fence(StopMode.IMMEDIATE, ANSWER, this::rest);
        }
    }

    private void publish() {
        Map<String, Object> fields = new TreeMap<>();
        fields.put("conn_url", me.connUrl());
        fields.put("api_url", me.apiUrl());
        fields.put("state", local.state().text());
        fields.put("role", local.role().text());
        fields.put("pause", config.settings().pause());
        local.status().ifPresent(now -> fields.put("xlog_location", now.lastPosition().bytes()));
        local.status().ifPresent(now -> fields.put("timeline", now.timeline()));
        MemberEntry record = new MemberEntry(me.name(), Value.of(Json.compact(fields)), "", "");
        store.submit(
                StorePort.Lane.VIEW,
                config.settings().retryTimeout(),
                (dcs, deadline) -> dcs.touch(record, deadline),
                answer -> rest());
    }

    private void rest() {
        cycling = false;
        nap =
                lane.after(
                        woken
                                ? Duration.ZERO
                                : config.settings().loopWait().minusNanos(lane.nanos() - begunAt),
                        this::wake);
    }

    // ---- its server

    private void look(Runnable then) {
        outdated = false;
        postgres.observe(
                seen -> {
                    local = seen;
                    then.run();
                });
    }

    private boolean isBusy() {
        return action.isPresent() || outdated;
    }

    private void promote() {
        if (local.status().filter(PostgresStatus::inRecovery).isPresent()) {
            promoting = true;
            agreedUntil = 0;
            act(
                    new PostgresAction.Promote(0),
                    result -> {
                        promoting = false;
                        wake();
                    });
        }
    }

    private void follow() {
        handingOver = false;
        if (config.settings().pause()) {
            return;
        }
        Optional<Member> leader = view.leaderMember().filter(m -> m.connUrl().isPresent());
        Optional<Upstream> upstream = leader.map(m -> new Upstream(m.name(), m.connUrl().get()));
        if (local.systemId().isEmpty()) {
            leader.ifPresent(
                    m -> act(new PostgresAction.Clone(m, true, upstream.get()), result -> {}));
        } else if (!local.postmasterAlive()) {
            startStandby(upstream);
        } else if (leader.isPresent() && !upstream.equals(local.upstream())) {
            act(new PostgresAction.Follow(upstream), result -> {});
        } else if (local.status().filter(now -> !now.streaming()).isPresent()) {
            leader.ifPresent(this::rewindIfDiverged);
        }
    }

    private void rewindIfDiverged(Member leader) {
        act(
                new PostgresAction.CheckDivergence(leader),
                verdict -> {
                    if (verdict.equals(new ActionResult.Divergence(true))) {
                        stop(() -> act(new PostgresAction.Rewind(leader), result -> wake()));
                    }
                });
    }

    private void startStandby(Optional<Upstream> upstream) {
        act(
                new PostgresAction.StartStandby(upstream, START, "starting as a secondary"),
                result -> {});
    }

    private void stop(Runnable then) {
        act(
                new PostgresAction.Stop(StopMode.FAST, false, Optional.empty(), "stopping"),
                result -> then.run());
    }

    private void act(PostgresAction what, Consumer<ActionResult> then) {
        ActionPort.ActionListener listener =
                new ActionPort.ActionListener() {
                    @Override
                    public void progress(ActionProgress progress) {
                        // Only the end counts.
                    }

                    @Override
                    public void finished(ActionResult result) {
                        action = Optional.empty();
                        outdated = true;
                        then.accept(result);
                    }
                };
        action = Optional.of(postgres.start(what, listener));
    }

    private void feed(long provenAt) {
        long reset = provenAt + config.settings().ttl().minus(SAFETY_MARGIN).toNanos();
        if (!config.settings().pause()) {
            postgres.arm(reset, reset);
        }
    }

    // ---- the store and the others

    private Map<String, String> members() {
        Map<String, String> all = new TreeMap<>(Map.of(me.name(), me.apiUrl()));
        view.members().forEach((name, m) -> m.apiUrl().ifPresent(url -> all.put(name, url)));
        return all;
    }

    private void renew(Consumer<Lease> then) {
        Map<String, String> all = members();
        prove(
                (dcs, deadline) -> dcs.renew(view.snapshot(), update(all), deadline),
                lease -> {
                    written = all;
                    then.accept(lease);
                });
    }

    private LeaderUpdate update(Map<String, String> all) {
        return new LeaderUpdate(
                local.status()
                        .map(
                                now ->
                                        ClusterCodec.status(
                                                ClusterStatus.NONE.withOptime(now.lastPosition()))),
                Optional.of(all)
                        .filter(named -> config.settings().failsafeMode())
                        .map(ClusterCodec::failsafe));
    }

    private void prove(BiFunction<Dcs, Deadline, Outcome<Lease>> call, Consumer<Lease> then) {
        long sentAt = lane.nanos();
        ask(
                call,
                outcome -> {
                    if (outcome.isApplied()) {
                        feed(sentAt);
                        then.accept(outcome.applied().orElseThrow());
                    } else {
                        demote();
                    }
                });
    }

    private void write(EntryKind kind, Value value, Guard guard) {
        ask(
                (dcs, deadline) -> dcs.write(kind, Optional.of(value), guard, deadline),
                outcome -> publish());
    }

    private <T> void ask(BiFunction<Dcs, Deadline, T> call, Consumer<T> then) {
        DcsSettings timing =
                new DcsSettings(
                        config.settings().ttl(),
                        config.settings().loopWait(),
                        config.settings().retryTimeout());
        store.submit(
                StorePort.Lane.VIEW,
                config.settings().retryTimeout(),
                (dcs, deadline) -> {
                    dcs.reconfigure(timing);
                    return call.apply(dcs, deadline);
                },
                answer -> answer.answer().ifPresentOrElse(then, () -> look(this::withoutStore)));
    }

    private void compare(Consumer<PatroniRace> then) {
        ModelPatroni.<Optional<PeerStatus>>gather(
                known.keySet(),
                (name, to) -> peers.probe(known.get(name), ANSWER, to),
                all -> {
                    Map<String, PeerStatus> answers = new TreeMap<>();
                    all.forEach((name, answer) -> answer.ifPresent(a -> answers.put(name, a)));
                    then.accept(new PatroniRace(me, config.settings(), view, answers));
                });
    }

    /** Asks all at one time, and waits for the last. */
    private static <T> void gather(
            Set<String> names, BiConsumer<String, Consumer<T>> ask, Consumer<Map<String, T>> then) {
        Map<String, T> answers = new TreeMap<>();
        if (names.isEmpty()) {
            then.accept(answers);
        }
        for (String name : names) {
            ask.accept(
                    name,
                    answer -> {
                        answers.put(name, answer);
                        if (answers.size() == names.size()) {
                            then.accept(answers);
                        }
                    });
        }
    }

    /** The member that would have published these fields. */
    private static Member parse(String name, Map<String, Object> fields) {
        Entry record =
                new Entry(
                        EntryKind.MEMBER, Json.compact(fields), new Version("0"), Optional.empty());
        return ClusterCodec.view(new Snapshot(Map.of(), new TreeMap<>(Map.of(name, record)), 0))
                .members()
                .get(name);
    }
}
