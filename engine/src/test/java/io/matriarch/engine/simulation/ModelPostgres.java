package io.matriarch.engine.simulation;

import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.HealthProbe;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.HostDefect;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.Agreement;
import io.matriarch.engine.port.ArchiveReport;
import io.matriarch.engine.port.ControlData;
import io.matriarch.engine.port.FormerMembers;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.RecoveryFacts;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.SynchronousStandbys;
import io.matriarch.engine.port.SynchronousStandbys.Standby;
import io.matriarch.engine.port.Upstream;
import io.matriarch.engine.port.WalReceiverTimes;
import io.matriarch.engine.replication.StalledStandby;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** What one daemon sees and does of its {@link Server}. */
final class ModelPostgres implements PostgresPort {
    private static final int SERVER_VERSION = 150000;

    private final World world;
    private final Node node;
    private final Server server;
    private final DaemonLane lane;
    private final ModelHistoryRestorer historyRestorer;
    private final ModelSlotMaintenance slots;
    private final ModelUpdateCheck update;
    private StalledStandby stalled = StalledStandby.INITIAL;
    private Optional<ActionRun> running = Optional.empty();
    private Optional<Proof> proof = Optional.empty();
    private boolean engaged;
    private boolean relieved;

    /** The guardian has told this daemon that the server is suspended. */
    private boolean suspended;

    private String memberId;
    private Optional<Lsn> confirmed = Optional.of(Lsn.ZERO);
    private Optional<Term> saved = Optional.empty();
    private long savedAt;
    private long notedAt;
    private EventListener listener = why -> {};
    private Runnable abortQuery = () -> {};
    private boolean seenAlive;
    private boolean stoppedByUs;
    private Role lastRole = Role.REPLICA;
    private MemberState lastState = MemberState.STOPPED;
    private long stateSince;

    /** Of the lease, by the daemon's clock. */
    private record Proof(long stopAt, long endAt) {}

    ModelPostgres(World world, Node node, DaemonLane lane) {
        this.world = world;
        this.node = node;
        this.server = node.server();
        this.lane = lane;
        this.historyRestorer = new ModelHistoryRestorer(node);
        this.slots = new ModelSlotMaintenance(world, node);
        this.update = new ModelUpdateCheck(server, lane);
        this.stateSince = lane.nanos();
        this.lastRole = server.isOrWasPrimary() ? Role.PRIMARY : Role.REPLICA;
        this.memberId =
                server.termFile()
                        .map(Server.TermFile::memberId)
                        .orElse(node.name() + "@" + world.nanos());
        this.suspended = server.isSuspended() && server.notedLease().isPresent();
        server.withdrawPromotion();
    }

    ModelHistoryRestorer historyRestorer() {
        return historyRestorer;
    }

    void listen(EventListener to) {
        listener = to;
        server.listen(
                why -> {
                    track();
                    lane.timer(
                            node.noise("state change").millis(1, 30), () -> listener.changed(why));
                });
    }

    // ---- what an earlier daemon left behind

    @Override
    public void arm(long at, long writesEndAt) {
        node.observer().feeds(node, lane.trueTime(writesEndAt));
        server.noteLease(OptionalLong.of(lane.trueTime(writesEndAt)));
        proof = Optional.of(new Proof(at + (writesEndAt - at) / 8, writesEndAt));
        if (engaged
                || server.isBeingPromoted()
                || server.phase() == Server.Phase.PRIMARY
                || relieved && server.takesWrites()
                || server.isStartingAsPrimary()) {
            engage();
        }
    }

    @Override
    public void guard(long at, long writesEndAt) {
        // This sets only the timer on the daemon's second thread, which the model does not have.
    }

    /** Before the server may take writes. */
    void engage() {
        engaged = true;
        proof.ifPresent(
                p -> node.guardian().arm(lane.trueTime(p.stopAt()), lane.trueTime(p.endAt())));
        if (server.isSuspended()) {
            lane.timer(guardianLatency(), this::reportSuspension);
        }
    }

    private long guardianLatency() {
        return node.noise("suspension").millis(1, 30);
    }

    @Override
    public void allowSuspension(Duration grace) {
        node.guardian().allowSuspension(grace.toNanos(), () -> !lane.isDead());
    }

    @Override
    public void suspend(Duration limit, Duration budget) {
        long started = server.startedAt();
        lane.timer(
                guardianLatency(),
                () -> {
                    if (server.startedAt() != started
                            || !server.isAlive()
                            || server.isBeingKilled()) {
                        return;
                    }
                    if (node.guardian().suspend(world.nanos() + limit.plusSeconds(1).toNanos())) {
                        reportSuspension();
                    } else {
                        fenceByItself(StopMode.FAST, budget);
                    }
                });
    }

    private void reportSuspension() {
        if (suspended || !server.isSuspended()) {
            return;
        }
        if (server.phase() == Server.Phase.PRIMARY) {
            suspended = true;
            changedSuspension();
        } else {
            fenceByItself(StopMode.KILL, Duration.ZERO);
        }
    }

    private void fenceByItself(StopMode mode, Duration budget) {
        allowSuspension(Duration.ZERO);
        fence(mode, budget, this::changedSuspension);
    }

    private void changedSuspension() {
        track();
        abortQuery.run();
        listener.changed("PostgreSQL was suspended, resumed or fenced");
    }

    @Override
    public void resume() {
        lane.timer(
                guardianLatency(),
                () -> {
                    if (node.guardian().mayResume()) {
                        resumeServer();
                    }
                });
    }

    /** Sends SIGCONT, whatever the lease allows. */
    void resumeServer() {
        node.observer().resumes(node);
        server.resume();
        suspended = false;
        changedSuspension();
    }

    /** After its last write. */
    void release() {
        relieved = false;
        engaged = false;
        node.guardian().release();
    }

    @Override
    public void relieve() {
        boolean primary = engaged || relieved || server.phase() == Server.Phase.PRIMARY;
        disarm();
        release();
        proof = Optional.empty();
        relieved = primary;
    }

    @Override
    public void disarm() {
        if (!isSuspended()) {
            server.noteLease(OptionalLong.empty());
        }
    }

    @Override
    public OptionalLong inheritedLease() {
        OptionalLong noted = server.notedLease();
        return noted.isPresent()
                ? OptionalLong.of(lane.nanos() + noted.getAsLong() - world.nanos())
                : noted;
    }

    @Override
    public void noteAgreement(Agreement agreement, Consumer<Boolean> done) {
        lane.timer(
                node.noise("agreement file").millis(1, 20),
                () -> {
                    server.agree(
                            new Agreement(agreement.leader(), lane.trueTime(agreement.until())));
                    done.accept(true);
                });
    }

    @Override
    public Optional<Agreement> inheritedAgreement() {
        return server.agreement()
                .map(
                        word ->
                                new Agreement(
                                        word.leader(),
                                        lane.nanos() + word.until() - world.nanos()));
    }

    @Override
    public void noteFailsafe(Map<String, String> members, Consumer<Boolean> done) {
        // One file is written after the other.
        notedAt = Math.max(notedAt + 1, world.nanos() + node.noise("failsafe file").millis(1, 20));
        lane.timer(
                notedAt - world.nanos(),
                () -> {
                    world.trace(node.name(), "notes whom to ask: " + members.keySet());
                    server.noteFailsafe(members);
                    done.accept(true);
                });
    }

    @Override
    public Map<String, String> inheritedFailsafe() {
        return server.failsafe();
    }

    @Override
    public Set<String> slotsAwaitingRestart() {
        return slots.awaitingRestart();
    }

    @Override
    public boolean needsRestartToStream() {
        return update.needsRestart();
    }

    // ---- looking

    @Override
    public void observe(Consumer<LocalState> to) {
        // A server in a long recovery runs no query that could be slow.
        boolean slow =
                node.noise("query").chance(0.02) && server.history().recoveryNanos() == 0
                        || server.tempo().slowQueries
                        || server.hang().stopsProcesses();
        long takes =
                (slow || server.isSuspended()) && !isSuspended()
                        ? node.noise("query").millis(100, 2_900)
                        : node.noise("query").millis(1, 25);
        AtomicBoolean answered = new AtomicBoolean();
        Consumer<LocalState> once =
                state -> {
                    if (!answered.getAndSet(true)) {
                        to.accept(state);
                    }
                };
        abortQuery = () -> lane.execute(() -> once.accept(look()));
        world.after(
                takes / 2,
                () -> {
                    LocalState state = look();
                    lane.timer(takes - takes / 2, () -> once.accept(state));
                });
    }

    private boolean isSuspended() {
        return suspended && server.isSuspended();
    }

    @Override
    public void probe(HealthProbe probe, Runnable responded) {
        if (server.isAlive() && server.hang().blocks(probe)) {
            server.hang().afterwards(() -> lane.execute(responded));
        } else if (probe == HealthProbe.CONNECTION && server.isSuspended()) {
            server.unlessSuspended(() -> lane.execute(responded));
        } else {
            lane.timer(probe == HealthProbe.CONNECTION ? 0 : server.tempo().diskLatency, responded);
        }
    }

    private LocalState look() {
        track();
        boolean up = server.isUp() && !server.tempo().refusesDaemon;
        return new LocalState(
                directory(),
                "",
                server.tempo().illegibleControl ? Optional.empty() : server.systemId(),
                server.isAlive(),
                lastState,
                lastRole,
                up ? Optional.of(status()) : Optional.empty(),
                server.isAlive() || !server.hasData() ? Optional.empty() : Optional.of(control()),
                server.upstream(),
                server.standbySignal(),
                Map.of(),
                stateSince,
                Optional.empty(),
                WalReceiverTimes.UNKNOWN,
                server.tempo().lacksLocale
                        ? List.of(
                                new HostDefect(
                                        "locale_missing",
                                        true,
                                        "a database needs a locale",
                                        "not installed"))
                        : List.of(),
                recovery(),
                new ArchiveReport.Off());
    }

    private Optional<RecoveryFacts> recovery() {
        if (directory() != LocalState.DataDirectory.PRESENT || server.tempo().illegibleControl) {
            return Optional.empty();
        }
        OptionalLong unreplayed = server.history().unreplayed();
        boolean primary = unreplayed.isPresent() || server.phase() == Server.Phase.PRIMARY;
        Set<String> physical = new TreeSet<>(server.slotFiles().keySet());
        physical.removeIf(slot -> server.slotFiles().get(slot).plugin().isPresent());
        return Optional.of(
                new RecoveryFacts(
                        unreplayed.isPresent(),
                        primary ? unreplayed.orElse(server.history().history()) : 0,
                        primary ? new Lsn(server.received()) : Lsn.ZERO,
                        physical,
                        server.slotStatus().usable()));
    }

    private LocalState.DataDirectory directory() {
        if (server.tempo().lockedDirectory) {
            return LocalState.DataDirectory.UNREADABLE;
        }
        return server.hasData() ? LocalState.DataDirectory.PRESENT : LocalState.DataDirectory.EMPTY;
    }

    private ControlData control() {
        return new ControlData(
                server.control(), server.timeline().number(), new Lsn(server.checkpoint()), true);
    }

    private PostgresStatus status() {
        boolean standby = server.phase() == Server.Phase.STANDBY;
        Lsn position = new Lsn(server.position());
        Lsn received = standby && server.reportsReceived() ? position : Lsn.ZERO;
        return new PostgresStatus(
                        standby,
                        server.shownTimeline().number(),
                        standby ? Lsn.ZERO : position,
                        !standby && server.hang().isOn(),
                        standby ? Optional.empty() : server.confirmed().map(Lsn::new),
                        received,
                        standby ? new Lsn(server.replayed()) : Lsn.ZERO,
                        server.stalls().pausesReplay(),
                        Optional.empty(),
                        standby && server.isStreaming(),
                        received,
                        false,
                        server.senders(),
                        new SynchronousStandbys(
                                server.commits().names(), server.commits().enforced(), standbys()),
                        server.slots(),
                        lane.wall().minusNanos(world.nanos() - server.startedAt()).toString(),
                        SERVER_VERSION,
                        Optional.empty(),
                        server.slotStatus())
                .withWal(server.wal());
    }

    private List<Standby> standbys() {
        StandbyNames names = server.commits().names();
        return server.standbys().stream()
                .filter(other -> !other.isSetBack())
                .map(
                        other ->
                                new Standby(
                                        other.name(),
                                        names.names().contains(other.name())
                                                ? names.kind() == StandbyNames.Kind.ANY
                                                        ? "quorum"
                                                        : "sync"
                                                : "async",
                                        new Lsn(other.received())))
                .toList();
    }

    /** Notices what became of the server, as the real port does at each event. */
    private void track() {
        suspended = isSuspended();
        MemberState state = state();
        if (state != lastState) {
            lastState = state;
            stateSince = lane.nanos();
        }
        lastRole = role();
        if (server.isAlive()) {
            seenAlive = true;
        }
    }

    private MemberState state() {
        Optional<MemberState> busy = running.flatMap(ActionRun::state);
        if (busy.isPresent() && !server.isAlive()) {
            return busy.get();
        }
        if (suspended && server.phase() == Server.Phase.PRIMARY) {
            return MemberState.SUSPENDED;
        }
        return switch (server.phase()) {
            case STARTING -> MemberState.STARTING;
            case STANDBY, PRIMARY -> MemberState.RUNNING;
            case DRAINING, CHECKPOINTING -> MemberState.STOPPING;
            case DOWN -> {
                if (stoppedByUs || !seenAlive) {
                    yield MemberState.STOPPED;
                }
                yield lastState == MemberState.STARTING || lastState == MemberState.START_FAILED
                        ? MemberState.START_FAILED
                        : MemberState.CRASHED;
            }
        };
    }

    /** Between the stop and the start of a restart: others hear nothing of this server. */
    boolean isRestarting() {
        return running.flatMap(ActionRun::state)
                .filter(state -> state == MemberState.RESTARTING)
                .isPresent();
    }

    private Role role() {
        if (!server.hasData()) {
            return Role.UNINITIALIZED;
        }
        return switch (server.phase()) {
            case PRIMARY -> Role.PRIMARY;
            case STANDBY -> server.isBeingPromoted() ? Role.PROMOTED : standby();
            case STARTING -> server.standbySignal() ? Role.REPLICA : Role.PRIMARY;
            case DOWN -> {
                boolean demoted = stoppedByUs && server.isOrWasPrimary();
                yield demoted ? Role.DEMOTED : lastRole;
            }
            default -> lastRole;
        };
    }

    private Role standby() {
        return server.upstream().filter(Upstream::isOtherSite).isPresent()
                ? Role.STANDBY_LEADER
                : Role.REPLICA;
    }

    /** A stop was asked for: what follows is no crash. */
    void stopping() {
        stoppedByUs = true;
    }

    void launching() {
        slots.writeCopies();
        stoppedByUs = false;
    }

    void changed() {
        track();
    }

    // ---- doing

    @Override
    public Running start(PostgresAction action, ActionListener to) {
        node.observer().starts(node, action, running.isPresent());
        world.trace(node.name(), "action: " + action.title());
        if (action.clonesData()) {
            renewId();
        } else if (action.addsWalSource()
                && (action instanceof PostgresAction.StartStandby || server.standbySignal())) {
            checkWal(!server.isAlive());
        }
        ActionRun run = new ActionRun(world, node, lane, this, action, to);
        running = Optional.of(run);
        track();
        run.begin();
        return run::cancel;
    }

    /** The run ended; its listener is told next. */
    void ended(ActionRun run) {
        if (running.filter(r -> r == run).isPresent()) {
            running = Optional.empty();
        }
        track();
    }

    @Override
    public void fence(StopMode wanted, Duration budget, Runnable done) {
        StopMode mode = isSuspended() ? StopMode.KILL : wanted;
        world.trace(node.name(), "fence " + mode + " within " + budget.toMillis() + " ms");
        running.ifPresent(ActionRun::abort);
        stopping();
        long nanos = budget.toNanos();
        long started = server.startedAt();
        server.stop(mode, () -> {});
        server.whenDown(
                () ->
                        lane.execute(
                                () -> {
                                    release();
                                    done.run();
                                }));
        long killAt = Math.max(0, nanos - 60_000_000L);
        if (mode != StopMode.KILL) {
            harderAfter(killAt, StopMode.KILL, started);
        }
        if (mode == StopMode.FAST) {
            harderAfter(killAt / 2, StopMode.IMMEDIATE, started);
        }
    }

    /** Unless the process that was to be stopped has gone. */
    private void harderAfter(long nanos, StopMode mode, long started) {
        lane.after(
                Duration.ofNanos(nanos),
                () -> {
                    if (server.isAlive() && server.startedAt() == started) {
                        server.stop(mode, () -> {});
                    }
                });
    }

    @Override
    public void checkpoint(Consumer<Boolean> done) {
        long nanos = node.noise("checkpoint").millis(50, 2_000);
        server.commits().beginCheckpoint(nanos);
        lane.timer(
                nanos,
                () -> {
                    boolean works = server.phase() == Server.Phase.PRIMARY;
                    if (works) {
                        server.checkpointNow();
                    }
                    done.accept(works);
                });
    }

    @Override
    public void apply(EffectiveConfig config, Optional<ClusterView> view) {
        Settings settings = config.settings();
        // Parameters have no effect in the model.
        server.remember(settings.document());
        server.applied = Optional.of(config.postgresql());
        StandbyNames names = server.commits().names();
        boolean leads = view.filter(seen -> seen.isLeader(node.name())).isPresent();
        StandbyNames next = names.onStandby(settings.synchronous(), leads);
        boolean asynchronous =
                settings.synchronousMode() == Settings.SynchronousMode.OFF
                        && view.filter(seen -> seen.sync().isEmpty()).isPresent();
        if (asynchronous && names.count() > 0) {
            server.commits().await(StandbyNames.OFF);
        } else if (server.phase() == Server.Phase.STANDBY && !next.equals(names)) {
            server.commits().await(next);
        }
        view.ifPresent(seen -> server.advanceSlots(seen.status().slots()));
        historyRestorer.apply(settings, view);
        if (server.isUp() && !server.isStalled() && running.isEmpty()) {
            view.ifPresent(seen -> slots.run(lane.nanos(), role(), settings, seen));
            update.run(() -> listener.changed("the standby needs a restart"));
            stalled =
                    server.stalls()
                            .repair(
                                    server.tempo().forgetsStalls ? StalledStandby.INITIAL : stalled,
                                    lane.nanos(),
                                    settings);
        }
    }

    @Override
    public void awaitStandbys(StandbyNames names) {
        lane.timer(
                node.noise("standby names").millis(5, 60),
                () -> {
                    server.acknowledged();
                    server.commits().await(names);
                    world.trace(node.name(), "commits wait for [" + names.text() + "]");
                    listener.changed("synchronous_standby_names");
                });
    }

    @Override
    public void history(int timeline, Consumer<List<HistoryLine>> to) {
        List<HistoryLine> lines =
                server.tempo().illegibleHistory ? List.of() : signed(server.timeline().history());
        lane.timer(node.noise("history file").millis(1, 20), () -> to.accept(lines));
    }

    /** Of the last line alone it is known when it was written, and by whom. */
    private List<HistoryLine> signed(List<HistoryLine> files) {
        List<HistoryLine> lines = new ArrayList<>(files);
        if (!lines.isEmpty()) {
            HistoryLine last = lines.remove(lines.size() - 1);
            lines.add(
                    new HistoryLine(
                            last.timeline(),
                            last.switchedAt(),
                            last.reason(),
                            Optional.of(lane.wall().toString()),
                            Optional.of(node.name())));
        }
        return lines;
    }

    @Override
    public void expectWal(Optional<Lsn> position) {
        confirmed = position;
        checkWal(false);
    }

    /** Models {@code ConfirmedWalCheck} of the postgres module. */
    private void checkWal(boolean starting) {
        if (!server.hasData() || !starting && !server.isArchivePaused()) {
            return;
        }
        if (confirmed.filter(it -> it.bytes() > server.position()).isPresent()) {
            world.trace(node.name(), "new member ID: the WAL ends before " + confirmed.get());
            renewId();
            server.termFile()
                    .ifPresent(file -> server.saveTerm(new Server.TermFile(memberId, file.term())));
            lane.execute(() -> listener.changed("the member has a new ID"));
        }
        server.pauseArchive(confirmed.isEmpty());
    }

    private void renewId() {
        memberId = node.name() + "@" + world.nanos();
    }

    @Override
    public String memberId() {
        return memberId;
    }

    @Override
    public Optional<Term> inheritedTerm() {
        return server.termFile().map(Server.TermFile::term);
    }

    @Override
    public void saveTerm(Term term, Runnable done) {
        savedAt = Math.max(savedAt + 1, world.nanos() + node.noise("term file").millis(1, 20));
        Runnable write =
                () -> {
                    saved = Optional.of(term);
                    restoreTermFile();
                    done.run();
                };
        lane.timer(savedAt - world.nanos(), () -> onDisk(write));
    }

    private void onDisk(Runnable write) {
        if (server.hang().blocks(HealthProbe.DATA_DISK)) {
            server.hang().afterwards(() -> lane.execute(write));
        } else {
            write.run();
        }
    }

    /** Writes the last term into the data directory, which may be a new one. */
    void restoreTermFile() {
        saved.ifPresent(term -> server.saveTerm(new Server.TermFile(memberId, term)));
    }

    @Override
    public FormerMembers formerMembers() {
        return server.formerMembers();
    }

    @Override
    public void probeServer(String connUrl, Duration budget, Consumer<ServerState> to) {
        ServerState state =
                node.fleet()
                        .at(connUrl)
                        .filter(
                                other ->
                                        !other.machine().isFrozen()
                                                && !other.hang().stopsProcesses()
                                                && !other.isSuspended())
                        .filter(other -> node.fleet().network().talks(node.name(), other.name()))
                        .map(ModelPostgres::stateOf)
                        .orElse(ServerState.UNKNOWN);
        lane.timer(
                state == ServerState.UNKNOWN
                        ? budget.toNanos()
                        : node.noise("server probe").millis(2, 30),
                () -> to.accept(state));
    }

    /** A server that is down may be on a machine without power, which refuses nothing. */
    private static ServerState stateOf(Server other) {
        return switch (other.phase()) {
            case PRIMARY -> ServerState.PRIMARY;
            case STANDBY -> ServerState.STANDBY;
            case DOWN -> other.machine().isOff() ? ServerState.UNKNOWN : ServerState.DOWN;
            default -> ServerState.UNKNOWN;
        };
    }
}
