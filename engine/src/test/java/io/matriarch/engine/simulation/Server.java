package io.matriarch.engine.simulation;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SlotStatus;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.Agreement;
import io.matriarch.engine.port.FormerMembers;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * A PostgreSQL instance: data directory and process. It lives on whatever becomes of its daemon.
 *
 * <p>Pessimistic where it matters: a stopping primary counts as taking writes until its last
 * session is gone, because a session that was told to end may still finish its commit.
 */
final class Server {
    /** Bytes that a shutdown checkpoint adds. */
    private static final long CHECKPOINT_RECORD = 120;

    /** Bytes that the end of recovery adds. */
    private static final long PROMOTION_RECORD = 42;

    /** Bytes per second that restored data receives beyond three times the write rate. */
    private static final long CATCH_UP_RATE = 50_000;

    private final World world;
    private final String name;
    private final Fleet fleet;
    private final Tempo tempo = new Tempo();
    private final Commits commits;
    private final ModelSlot slot;
    private final Machine machine;
    private final List<Runnable> afterSuspension = new ArrayList<>();
    private final List<Runnable> whenDown = new ArrayList<>();
    private Consumer<String> listener = why -> {};

    private Phase phase = Phase.DOWN;
    private boolean wasPrimary;
    private boolean sessions;
    private OptionalLong suspendedAt = OptionalLong.empty();
    private StopMode stopping = StopMode.FAST;
    private final List<Runnable> whenShutDown = new ArrayList<>();
    private long life;

    /** The life in which it was last told to promote. */
    private long promotedIn = -1;

    /** The life that began with the last crash of a backend. */
    private long backendsCrashedIn = -1;

    private long withdrawals;

    private Optional<String> systemId = Optional.empty();
    private Timeline timeline = Timeline.first();

    /** The highest timeline whose history file it has. */
    private int newest;

    private long position;
    private long settledAt;
    private String control = "";
    private long checkpoint;
    private boolean standbySignal;
    private Optional<Upstream> upstream = Optional.empty();
    private Optional<Long> connectedAt = Optional.empty();
    private Optional<Timeline> checkpointed = Optional.empty();
    private long startedAt;
    private long enteredAt;

    private boolean bootstrapping;
    private OptionalLong notedLease = OptionalLong.empty();
    private Optional<Agreement> agreement = Optional.empty();
    private Map<String, String> failsafe = Map.of();
    private Map<String, Object> remembered = Map.of();

    /** The section postgresql that the daemon has last applied. */
    Optional<PostgresConfig> applied = Optional.empty();

    private Map<String, Lsn> slotTargets = Map.of();
    private Optional<TermFile> termFile = Optional.empty();
    private Map<String, String> formerMembers = Map.of();
    private boolean bootstrapOrdered;
    private boolean rewindFailed;
    private final Map<String, ModelSlotMaintenance.SlotFile> slotFiles = new TreeMap<>();
    private final StandbyStalls stalls;
    private final StandbyReaders readers;
    private Optional<Replayed> heldUp = Optional.empty();
    private Backlog backlog = Backlog.NONE;
    private final Hang hang;
    private final WriteHistory history;
    private int addressChanges;
    private boolean setBack;
    private boolean archivePaused;
    private boolean receivedWal;
    private boolean longRecovery;
    private boolean recoversPrimary;
    private OptionalLong startFailedAt = OptionalLong.empty();
    private long singleUserUntil;
    private Optional<ArchiveRecovery> archiveRecovery = Optional.empty();

    Server(World world, String name, Fleet fleet) {
        this.world = world;
        this.name = name;
        this.fleet = fleet;
        this.commits = new Commits(world, world.noise(name, "reload"));
        this.slot = new ModelSlot(world, this);
        this.stalls = new StandbyStalls(world, this);
        this.readers = new StandbyReaders(world, this);
        this.machine = new Machine(world);
        this.hang = new Hang(world, machine);
        this.history = new WriteHistory(world);
    }

    /** See {@link World#noise}. */
    RandomStream noise(String purpose) {
        return world.noise(name, purpose);
    }

    /** The file in the data directory. */
    record TermFile(String memberId, Term term) {}

    /** Where the replay of a standby stands still, which goes on receiving. */
    private record Replayed(long position, Timeline timeline) {}

    /** WAL that a standby has flushed, and that even a restart does not make it replay. */
    private enum Backlog {
        NONE,
        /** The WAL receiver runs, so the standby reports all that it has flushed. */
        RECEIVING,
        /** After a restart, the WAL receiver starts only when all local WAL has been replayed. */
        RESTARTED
    }

    /** What the process is doing. */
    enum Phase {
        DOWN,
        /** Recovering; accepts nobody. */
        STARTING,
        STANDBY,
        PRIMARY,
        /** Told to stop; a former primary's sessions may still commit. */
        DRAINING,
        /** No session is left; the process still lives. */
        CHECKPOINTING
    }

    /** What is slow or broken about this machine; set by faults. */
    static final class Tempo {
        boolean slowStop;
        boolean slowCheckpoint;
        boolean slowStart;
        boolean slowQueries;
        boolean failsToStart;

        /** The host lacks the locale of a database. */
        boolean lacksLocale;

        boolean restApiBlocked;

        /** A backend crashes soon after the server begins to accept writes. */
        boolean crashingQuery;

        /** Its daemon can neither send nor fetch the WAL of a crash handover. */
        boolean failsWalTransfer;

        /** Its daemon cannot find the end of the WAL after a crash. */
        boolean failsWalScan;

        boolean prePromoteFails;
        boolean laggingReplication;

        /** It receives WAL no faster than clients write it, so it never catches up. */
        boolean throttled;

        /** Another server uses its replication slot. */
        boolean slotTaken;

        /** Connected to its upstream, and takes nothing. */
        boolean mute;

        /** Nothing gentle comes to an end: neither a promotion nor a fast shutdown. */
        boolean stuck;

        /** A promotion is stuck before PostgreSQL has looked at its request. */
        boolean stuckEarly;

        /** The script before a promotion takes up to ten minutes, and one at least. */
        boolean slowPrePromote;

        /** Its timeline history files cannot be read. */
        boolean illegibleHistory;

        /** The daemon may not enter the data directory. */
        boolean lockedDirectory;

        /** pg_control cannot be read. */
        boolean illegibleControl;

        /** It runs, and refuses the connections of its daemon. */
        boolean refusesDaemon;

        /** Whom it follows cannot be written into its configuration. */
        boolean fixedUpstream;

        /** A planted bug: its restore_command lacks the prefix that hides history files. */
        boolean plainRestoreCommand;

        /** A planted bug: a slot that differs from its definition is dropped without a check. */
        boolean dropsChangedSlots;

        /** A planted bug: the copy of a slot advances to the end of the WAL. */
        boolean advancesSlotsTooFar;

        /** A planted bug: the daemon forgets in each cycle since when the standby has stalled. */
        boolean forgetsStalls;

        /** Nanoseconds that a health probe of its disks takes. */
        long diskLatency;
    }

    // ---- observation

    String name() {
        return name;
    }

    /** Its name, with a number after a change of its address. */
    String host() {
        return addressChanges == 0 ? name : name + "-" + addressChanges;
    }

    boolean listensAt(String url) {
        return addressChanges == 0 || url.contains("//" + host() + ":");
    }

    void changeAddress() {
        addressChanges++;
        world.trace(name, "has the address " + host());
    }

    Tempo tempo() {
        return tempo;
    }

    Machine machine() {
        return machine;
    }

    Hang hang() {
        return hang;
    }

    WriteHistory history() {
        return history;
    }

    void beginHang(Hang.Kind kind) {
        fleet.settle();
        world.trace(name, "PostgreSQL hangs: " + kind);
        hang.begin(kind);
    }

    void endHang() {
        if (hang.isOn()) {
            fleet.settle();
            world.trace(name, "the hang ends");
            hang.end();
        }
    }

    /** It makes no progress, because it hangs, is suspended, or its machine is frozen. */
    boolean isStalled() {
        return machine.isFrozen() || hang.isOn() || isSuspended();
    }

    /** Stops all processes but the WAL senders. */
    void suspend() {
        fleet.settle();
        world.trace(name, "PostgreSQL is suspended");
        suspendedAt = OptionalLong.of(world.nanos());
    }

    void resume() {
        fleet.settle();
        world.trace(name, "PostgreSQL resumes");
        endSuspension();
    }

    private void endSuspension() {
        suspendedAt = OptionalLong.empty();
        afterSuspension.forEach(step -> after(0, step));
        afterSuspension.clear();
    }

    /** Its processes have had their SIGKILL. */
    boolean isBeingKilled() {
        return stopping == StopMode.KILL
                && (phase == Phase.DRAINING || phase == Phase.CHECKPOINTING);
    }

    boolean isSuspended() {
        return suspendedAt.isPresent();
    }

    /** When the present suspension began. */
    OptionalLong suspendedAt() {
        return suspendedAt;
    }

    /** Runs the step now, or when the suspension has ended. */
    void unlessSuspended(Runnable step) {
        if (isSuspended()) {
            afterSuspension.add(step);
        } else {
            step.run();
        }
    }

    /** Runs a step of PostgreSQL after this delay, or later if it is stalled then. */
    private void after(long nanos, Runnable step) {
        machine.after(nanos, () -> hang.afterwards(() -> unlessSuspended(step)));
    }

    Phase phase() {
        return phase;
    }

    boolean isAlive() {
        return phase != Phase.DOWN;
    }

    String describe() {
        return name
                + " ("
                + phase
                + ", timeline "
                + timeline.number()
                + " from "
                + timeline.begins()
                + ", at "
                + position
                + ", upstream "
                + upstream.map(Upstream::member).orElse("none")
                + ")";
    }

    /** Accepts connections. */
    boolean isUp() {
        return (phase == Phase.PRIMARY || phase == Phase.STANDBY)
                && !hang.stopsProcesses()
                && !isSuspended();
    }

    /** A commit could succeed now. */
    boolean takesWrites() {
        return !isStalled() && (phase == Phase.PRIMARY || (phase == Phase.DRAINING && sessions));
    }

    /** Is, or while it stops or lies there was, out of recovery. */
    boolean isOrWasPrimary() {
        return phase == Phase.PRIMARY || (phase != Phase.STANDBY && wasPrimary);
    }

    boolean hasData() {
        return systemId.isPresent();
    }

    Optional<String> systemId() {
        return systemId;
    }

    Timeline timeline() {
        return timeline;
    }

    long position() {
        fleet.settle();
        return position;
    }

    WalPosition wal() {
        Lsn end = new Lsn(position());
        return new WalPosition(timeline.branch(), end);
    }

    /** A query keeps it from replaying more. */
    void holdReplay() {
        if (backlog == Backlog.NONE) {
            heldUp = Optional.of(new Replayed(position(), timeline));
        }
    }

    /** Replay falls behind, as with recovery_min_apply_delay. A restart does not end that. */
    void delayReplay() {
        if (backlog == Backlog.NONE) {
            holdReplay();
            backlog = Backlog.RECEIVING;
        }
    }

    /** False while pg_last_wal_receive_lsn() is null, although the standby has more WAL. */
    boolean reportsReceived() {
        return backlog != Backlog.RESTARTED;
    }

    /** The end of its WAL as far as SQL shows it. */
    long reportedPosition() {
        return reportsReceived() ? position() : replayed();
    }

    void resumeReplay() {
        backlog = Backlog.NONE;
        heldUp = heldUp.filter(any -> readers.isBlocking());
    }

    /** The readers are gone. Replay continues, unless it is delayed or lacks a higher limit. */
    void unblockReplay() {
        if (backlog == Backlog.NONE && !stalls.pausesReplay()) {
            resumeReplay();
        }
    }

    long replayed() {
        return heldUp.map(Replayed::position).orElseGet(this::position);
    }

    /** A standby that receives nothing knows only what it has replayed. */
    Timeline shownTimeline() {
        return isStreaming() ? timeline : heldUp.map(Replayed::timeline).orElse(timeline);
    }

    String control() {
        return control;
    }

    /** Of the latest checkpoint. */
    long checkpoint() {
        return checkpoint;
    }

    boolean standbySignal() {
        return standbySignal;
    }

    Optional<Upstream> upstream() {
        return upstream;
    }

    /** The WAL receiver is connected. */
    boolean isStreaming() {
        fleet.settle();
        return connectedAt.filter(at -> at <= world.nanos()).isPresent();
    }

    /** As of the last update of the positions. */
    boolean isConnected() {
        return connectedAt.isPresent();
    }

    /** The walsenders of this server, as pg_stat_replication shows them. */
    List<Map<String, Object>> senders() {
        return standbys().stream()
                .map(
                        other ->
                                Map.<String, Object>of(
                                        "application_name",
                                        other.name,
                                        "state",
                                        other.setBack ? "catchup" : "streaming"))
                .toList();
    }

    /** It streams, and has for less than this: what it has may have come a moment ago. */
    boolean connectedWithin(long nanos) {
        return connectedAt.filter(at -> world.nanos() - at < nanos).isPresent();
    }

    /** The best position of whoever streams from here. */
    Optional<Long> confirmed() {
        return standbys().stream()
                .filter(it -> !it.setBack)
                .map(Server::received)
                .max(Long::compare);
    }

    /** Whoever streams from here. */
    List<Server> standbys() {
        fleet.settle();
        List<Server> standbys = new ArrayList<>();
        for (Server other : fleet.servers()) {
            if (other != this && other.streamsFrom(this) && other.isStreaming()) {
                standbys.add(other);
            }
        }
        return standbys;
    }

    /** One for each other server of this cluster, and the permanent slots. */
    Map<String, Lsn> slots() {
        Map<String, Lsn> slots = new TreeMap<>();
        for (Server other : fleet.servers()) {
            if (other != this && other.systemId().equals(systemId)) {
                slots.put(other.name(), new Lsn(other.received()));
            }
        }
        slotFiles.forEach(
                (slotName, file) ->
                        file.plugin().ifPresent(any -> slots.put(slotName, file.position())));
        return slots;
    }

    void advanceSlots(Map<String, Lsn> positions) {
        slotTargets = positions;
    }

    /** How far its daemon last said that the slots of the cluster are. */
    Map<String, Lsn> slotTargets() {
        return slotTargets;
    }

    /** The position as it was last brought up to date. */
    long received() {
        return position;
    }

    ModelSlot slot() {
        return slot;
    }

    Commits commits() {
        return commits;
    }

    /** Up to here clients were told that their commits are safe. */
    long acknowledged() {
        commits.settle(position(), standbys());
        return commits.acknowledged();
    }

    /** Has written a checkpoint on its present timeline: usable as the source of a rewind. */
    boolean hasCheckpointed() {
        return checkpointed.filter(t -> t == timeline).isPresent();
    }

    long startedAt() {
        return startedAt;
    }

    /** The slots that the daemon maintains. */
    Map<String, ModelSlotMaintenance.SlotFile> slotFiles() {
        return slotFiles;
    }

    StandbyReaders readers() {
        return readers;
    }

    StandbyStalls stalls() {
        return stalls;
    }

    SlotStatus slotStatus() {
        Set<String> usable = new TreeSet<>(slot.status().usable());
        slotFiles.forEach((slotName, file) -> file.plugin().ifPresent(any -> usable.add(slotName)));
        return new SlotStatus(usable, slot.status().failover(), List.of(), Map.of(), false);
    }

    /** When the present phase began, of those that are announced. */
    long enteredAt() {
        return enteredAt;
    }

    /** True nanoseconds until which a daemon had its lease proven. */
    OptionalLong notedLease() {
        return notedLease;
    }

    void noteLease(OptionalLong until) {
        notedLease = hasData() ? until : OptionalLong.empty();
    }

    /** Whom the last daemon let go on without the store, until a true instant. */
    Optional<Agreement> agreement() {
        return agreement.filter(word -> hasData() && word.until() > world.nanos());
    }

    void agree(Agreement word) {
        agreement = Optional.of(word);
    }

    /** Whom the failsafe key may have named by the last daemon. */
    Map<String, String> failsafe() {
        return failsafe;
    }

    void noteFailsafe(Map<String, String> members) {
        failsafe = hasData() ? members : Map.of();
    }

    Optional<TermFile> termFile() {
        return termFile;
    }

    /** The members are kept beside the data directory, and survive its loss. */
    void saveTerm(TermFile file) {
        termFile = Optional.of(file).filter(any -> hasData());
        formerMembers = new TreeMap<>();
        file.term().members().forEach((member, known) -> formerMembers.put(member, known.apiUrl()));
        formerMembers.remove(name);
    }

    FormerMembers formerMembers() {
        return hasData()
                ? FormerMembers.NONE
                : new FormerMembers(formerMembers, bootstrapOrdered, "touch bootstrap");
    }

    /** The operator runs the command that lets this member bootstrap regardless of others. */
    void orderBootstrap() {
        bootstrapOrdered = true;
    }

    /** The dynamic configuration that a daemon last had in force here. */
    Map<String, Object> remembered() {
        return hasData() ? remembered : Map.of();
    }

    void remember(Map<String, Object> document) {
        remembered = document;
    }

    /** Between initdb and the first lease. */
    boolean isBootstrapping() {
        return bootstrapping;
    }

    void bootstrapped() {
        bootstrapping = false;
    }

    void listen(Consumer<String> to) {
        listener = to;
    }

    /** Runs once, when no process is left; at once if there is none. */
    void whenDown(Runnable task) {
        if (phase == Phase.DOWN) {
            task.run();
        } else {
            whenDown.add(task);
        }
    }

    // ---- the data directory

    void initialize(String newSystemId) {
        systemId = Optional.of(newSystemId);
        timeline = Timeline.first();
        newest = 1;
        archiveRecovery.ifPresent(ArchiveRecovery::forgetHistory);
        position = 0x1000000;
        control = "shut down";
        checkpoint = position;
        standbySignal = false;
        checkpointed = Optional.of(timeline);
        bootstrapping = true;
        setBack = false;
        bootstrapOrdered = false;
        world.trace(name, "data directory initialised, system id " + newSystemId);
    }

    /** Becomes a copy of the other's directory as it is now, set up as a standby. */
    void copyFrom(Server source) {
        copy(source.image());
        setBack = source.setBack;
        world.trace(name, "data directory copied from " + source.name);
    }

    /** Fills the directory from a base backup, set up as a standby. */
    void restoreBaseBackup(DataImage backup) {
        copy(backup);
        setBack = true;
        world.trace(name, "base backup restored, which ends at " + position);
    }

    /** Replaces the whole directory, including the files of the daemon. */
    void restoreSnapshot(DataImage snapshot) {
        copy(snapshot);
        setBack = true;
        control = snapshot.control();
        if (control.equals("in production")) {
            history.crashed();
        }
        checkpoint = snapshot.checkpoint();
        rewindFailed = snapshot.damaged();
        resumeReplay();
        DataImage.Configuration configuration = snapshot.configuration();
        configure(configuration.standbySignal(), configuration.upstream());
        wasPrimary = configuration.wasPrimary();
        commits.await(configuration.names());
        DataImage.DaemonFiles files = snapshot.daemonFiles();
        termFile = files.term();
        failsafe = files.failsafe();
        remembered = files.dynamicConfiguration();
        notedLease = files.lease();
        agreement = files.agreement();
        world.trace(name, "snapshot restored, which ends at " + position);
    }

    /** A major upgrade exchanges the directory of the stopped server. */
    void replaceData(DataImage image) {
        restoreSnapshot(image);
        setBack = false;
    }

    /** Its data is from a backup or a snapshot, and has neither caught up nor led since. */
    boolean isSetBack() {
        return setBack;
    }

    /**
     * It has ever got WAL from a member. The source of a standby cluster is configured, and no
     * member.
     */
    boolean hasReceivedWal() {
        return receivedWal;
    }

    /** The directory as it is now. */
    DataImage image() {
        fleet.settle();
        return new DataImage(
                systemId,
                new WalEnd(timeline, position),
                newest,
                control,
                checkpoint,
                rewindFailed,
                new DataImage.Configuration(standbySignal, wasPrimary, upstream, commits.names()),
                new DataImage.DaemonFiles(termFile, failsafe, remembered, notedLease, agreement));
    }

    private void copy(DataImage image) {
        fleet.settle();
        slot.remove();
        slotFiles.clear();
        stalls.needsNoOldWal();
        systemId = image.systemId();
        timeline = image.wal().timeline();
        newest = image.newest();
        archiveRecovery.ifPresent(ArchiveRecovery::forgetHistory);
        archivePaused = false;
        position = image.wal().position();
        longRecovery = false;
        recoversPrimary = false;
        history.replayed();
        settledAt = world.nanos();
        control = "in archive recovery";
        checkpoint = position;
        standbySignal = true;
        wasPrimary = false;
        rewindFailed = false;
        backlog = Backlog.NONE;
    }

    /** Becomes a stopped server of another cluster. */
    void adopt(String foreignSystemId) {
        initialize(foreignSystemId);
        bootstrapping = false;
        wasPrimary = true;
    }

    /** pg_rewind broke off: the directory may be of use to nobody. */
    void rewindFailed() {
        rewindFailed = true;
    }

    boolean hasFailedRewind() {
        return rewindFailed;
    }

    void wipe() {
        world.trace(name, "data directory removed");
        slot.remove();
        slotFiles.clear();
        stalls.needsNoOldWal();
        history.replayed();
        systemId = Optional.empty();
        bootstrapping = false;
        notedLease = OptionalLong.empty();
        failsafe = Map.of();
        termFile = Optional.empty();
        wasPrimary = false;
        control = "";
        upstream = Optional.empty();
        standbySignal = false;
    }

    void configure(boolean standby, Optional<Upstream> from) {
        fleet.settle();
        standbySignal = standby;
        upstream = from;
        connectedAt = Optional.empty();
    }

    /** The next crash recovery has much WAL to replay. */
    void prolongNextRecovery() {
        longRecovery = true;
    }

    /** Nanoseconds that the crash recovery which begins now takes beyond the usual time. */
    private long extraRecovery() {
        return history.recoveryNanos()
                + (longRecovery ? noise("long recovery").millis(8_000, 20_000) : 0);
    }

    /** Returns how many nanoseconds it takes. */
    long beginSingleUser(long usual) {
        long takes = usual + extraRecovery();
        singleUserUntil = world.nanos() + takes;
        return takes;
    }

    /** It crashed as a primary, and now replays its WAL or starts after that. */
    boolean isRecoveringPrimary() {
        return recoversPrimary && (phase == Phase.STARTING || world.nanos() < singleUserUntil);
    }

    /** When a start last failed or crashed, if no start has succeeded since. */
    OptionalLong startFailedAt() {
        return startFailedAt;
    }

    /** Data that was set back gets other records at positions that it has had before. */
    private void writeWithoutPromotion() {
        if (setBack) {
            timeline = timeline.overwrittenFrom(position);
        }
    }

    /** What single-user recovery leaves. */
    void recoverSingleUser() {
        longRecovery = false;
        history.replayed();
        writeWithoutPromotion();
        position += CHECKPOINT_RECORD;
        checkpoint = position;
        control = "shut down";
        standbySignal = false;
    }

    void checkpointNow() {
        fleet.settle();
        checkpoint = position;
        checkpointed = Optional.of(timeline);
    }

    // ---- the process

    /** Starts it in the role that the directory says. */
    void launch(Runnable ready) {
        fleet.settle();
        boolean crashed = control.equals("in production") || control.equals("in crash recovery");
        boolean recovers = !standbySignal || beginArchiveRecovery();
        phase = Phase.STARTING;
        startedAt = world.nanos();
        wasPrimary = !standbySignal;
        control = standbySignal ? "in archive recovery" : "in crash recovery";
        connectedAt = Optional.empty();
        if (standbySignal && backlog != Backlog.NONE && replayed() < position) {
            backlog = Backlog.RESTARTED;
        } else {
            resumeReplay();
        }
        if (standbySignal) {
            commits.forgetNames();
        }
        long me = ++life;
        world.trace(name, "PostgreSQL starting as " + (standbySignal ? "standby" : "primary"));
        long takes =
                noise("start").millis(150, 1200) + (crashed ? noise("start").millis(200, 3000) : 0);
        if (tempo.slowStart) {
            takes += noise("slow start").millis(5_000, 20_000);
        }
        takes += extraRecovery();
        boolean fails = tempo.failsToStart || !recovers;
        after(
                takes,
                () -> {
                    if (life != me || phase != Phase.STARTING) {
                        return;
                    }
                    if (fails) {
                        startFailedAt = OptionalLong.of(world.nanos());
                        down("PostgreSQL failed to start");
                    } else {
                        started();
                        ready.run();
                    }
                });
    }

    private void started() {
        fleet.settle();
        longRecovery = false;
        recoversPrimary = false;
        startFailedAt = OptionalLong.empty();
        boolean replayedHistory = history.recoveryNanos() > 0;
        history.replayed();
        if (standbySignal) {
            enter(Phase.STANDBY, "PostgreSQL is up as standby");
        } else {
            writeWithoutPromotion();
            position += replayedHistory ? CHECKPOINT_RECORD : 0;
            control = "in production";
            checkpointed = Optional.of(timeline);
            enter(Phase.PRIMARY, "PostgreSQL is up as primary");
        }
    }

    /** Ends recovery, on a timeline with a higher number than the given one. */
    void promote(int highestTimeline, Runnable ended) {
        long me = life;
        promotedIn = me;
        world.trace(name, "promote signalled");
        if (tempo.stuck) {
            long request = withdrawals;
            whenUnstuck(
                    me,
                    () -> {
                        if (request == withdrawals) {
                            promote(highestTimeline, ended);
                        }
                    });
            return;
        }
        after(
                noise("promotion").millis(30, 1500),
                () -> {
                    if (life == me && phase == Phase.PRIMARY) {
                        ended.run(); // by the signal of an earlier daemon
                        return;
                    }
                    if (life != me || phase != Phase.STANDBY) {
                        return;
                    }
                    if (readers.isBlocking()) {
                        promote(highestTimeline, ended);
                        return;
                    }
                    if (stalls.pausesReplay()) {
                        crash(); // It cannot replay the rest of its WAL.
                        return;
                    }
                    fleet.settle();
                    resumeReplay();
                    timeline = timeline.next(position, Math.max(newest, highestTimeline));
                    position += PROMOTION_RECORD;
                    newest = timeline.number();
                    wasPrimary = true;
                    standbySignal = false;
                    connectedAt = Optional.empty();
                    control = "in production";
                    enter(Phase.PRIMARY, "promoted to timeline " + timeline.number());
                    checkpointByItself(life);
                    ended.run();
                });
    }

    /** The request is removed. Nobody can tell whether that was in time. */
    void withdrawPromotion() {
        if (tempo.stuckEarly) {
            withdrawals++;
        }
    }

    /** It was asked to promote and is a standby still, whatever became of the daemon. */
    boolean isBeingPromoted() {
        return phase == Phase.STANDBY && promotedIn == life;
    }

    private void whenUnstuck(long me, Runnable step) {
        after(
                noise("stall").millis(300, 600),
                () -> {
                    if (life == me && tempo.stuck) {
                        whenUnstuck(me, step);
                    } else if (life == me) {
                        step.run();
                    }
                });
    }

    /** The checkpoint that a promotion asks for is spread over minutes. */
    private void checkpointByItself(long me) {
        after(
                noise("spread checkpoint").millis(20_000, 200_000),
                () -> {
                    if (life == me && phase == Phase.PRIMARY) {
                        checkpointNow();
                    }
                });
    }

    /**
     * Signals it. A harder signal overtakes a softer one.
     *
     * @param cleanly runs when pg_control says "shut down"
     */
    void stop(StopMode mode, Runnable cleanly) {
        if (phase == Phase.DOWN) {
            return;
        }
        boolean already = phase == Phase.DRAINING || phase == Phase.CHECKPOINTING;
        if (mode == StopMode.FAST) {
            whenShutDown.add(cleanly);
        }
        if (already && mode.ordinal() <= stopping.ordinal()) {
            return;
        }
        fleet.settle();
        world.trace(name, "PostgreSQL told to stop: " + mode);
        stopping = mode;
        long me = ++life;
        if (!already) {
            sessions = phase == Phase.PRIMARY;
            phase = Phase.DRAINING;
        }
        if (mode == StopMode.KILL && isSuspended()) {
            sessions = false;
            endSuspension();
        }
        if (mode == StopMode.KILL && hang.isOn()) {
            // A process that waits for a disk outlives SIGKILL, but never runs again.
            sessions = false;
            hang.killProcesses();
        }
        switch (mode) {
            case FAST -> drain(me);
            case IMMEDIATE ->
                    downAfter(
                            me,
                            tempo.slowStop
                                    ? noise("immediate stop").millis(4_000, 5_300)
                                    : noise("immediate stop").millis(10, 200));
            case KILL -> downAfter(me, noise("kill").millis(2, 40));
        }
    }

    private void drain(long me) {
        long takes =
                tempo.slowStop
                        ? noise("end of sessions").millis(3_000, 20_000)
                        : noise("end of sessions").millis(5, 200);
        boolean primary = sessions;
        boolean recovering = control.equals("in archive recovery");
        if (tempo.stuck) {
            sessions = false;
            whenUnstuck(me, () -> drain(me));
            return;
        }
        after(
                takes,
                () -> {
                    if (life != me) {
                        return;
                    }
                    if (primary) {
                        enter(Phase.CHECKPOINTING, "sessions ended");
                        shutDown(me);
                    } else {
                        control = recovering ? "shut down in recovery" : control;
                        down("PostgreSQL stopped");
                    }
                });
    }

    private void shutDown(long me) {
        long takes =
                tempo.slowCheckpoint
                        ? noise("shutdown checkpoint").millis(2_000, 20_000)
                        : noise("shutdown checkpoint").millis(5, 400);
        after(
                takes + history.shutdownCheckpointNanos(),
                () -> {
                    if (life != me) {
                        return;
                    }
                    position += CHECKPOINT_RECORD;
                    checkpoint = position;
                    control = "shut down";
                    fleet.drainTo(this);
                    archiveRecovery.ifPresent(it -> it.archive().archive(WalEnd.of(this)));
                    world.trace(name, "pg_control says shut down");
                    List.copyOf(whenShutDown).forEach(Runnable::run);
                    downAfter(me, noise("exit").millis(5, 1200));
                });
    }

    private void downAfter(long me, long nanos) {
        after(
                nanos,
                () -> {
                    if (life == me) {
                        down("PostgreSQL stopped");
                    }
                });
    }

    /** The postmaster and all its children die at once. */
    void crash() {
        if (phase == Phase.STARTING && !isRestartingBackends()) {
            startFailedAt = OptionalLong.of(world.nanos());
        }
        if (phase != Phase.DOWN) {
            down("PostgreSQL crashed");
        }
    }

    /** The postmaster of a primary ends all sessions, recovers, and accepts writes again. */
    void crashBackend() {
        if (phase != Phase.PRIMARY || isStalled() || bootstrapping) {
            return;
        }
        fleet.settle();
        recoversPrimary = true;
        history.crashed();
        control = "in crash recovery";
        long me = ++life;
        backendsCrashedIn = me;
        enter(Phase.STARTING, "a backend crashed; PostgreSQL recovers");
        fleet.lostUpstream(this);
        after(
                noise("restart after crash").millis(20, 300) + extraRecovery(),
                () -> {
                    if (life == me) {
                        started();
                    }
                });
    }

    boolean isRestartingBackends() {
        return phase == Phase.STARTING && backendsCrashedIn == life;
    }

    /** Crashes a backend soon, if clients send the query that does that. */
    void runCrashingQuery() {
        long me = life;
        if (tempo.crashingQuery) {
            after(
                    noise("crashing query").millis(100, 3_000),
                    () -> {
                        if (life == me && tempo.crashingQuery) {
                            crashBackend();
                        }
                    });
        }
    }

    private void down(String why) {
        fleet.settle();
        readers.serverStopped();
        if (control.equals("in production")) {
            recoversPrimary = true;
            history.crashed();
        }
        life++;
        endSuspension();
        hang.killProcesses();
        connectedAt = Optional.empty();
        whenShutDown.clear();
        enter(Phase.DOWN, why);
        fleet.lostUpstream(this);
        List<Runnable> due = List.copyOf(whenDown);
        whenDown.clear();
        due.forEach(Runnable::run);
    }

    private void enter(Phase next, String why) {
        if (next == Phase.PRIMARY || next == Phase.DOWN) {
            stalls.endOfRecovery();
        }
        if (next == Phase.PRIMARY) {
            stalls.needsNoOldWal();
            commits.begin(position);
            setBack = false;
            runCrashingQuery();
        }
        phase = next;
        enteredAt = world.nanos();
        world.trace(name, why);
        listener.accept(why);
    }

    /** The upstream went away. */
    void upstreamLost() {
        connectedAt = Optional.empty();
    }

    boolean streamsFrom(Server other) {
        return connectedAt.isPresent()
                && upstream.filter(u -> u.member().equals(other.name)).isPresent();
    }

    // ---- the WAL archive

    /** Sets archive_command and restore_command. */
    void useArchive(WalArchive archive) {
        archiveRecovery = Optional.of(new ArchiveRecovery(archive));
    }

    Optional<ArchiveRecovery> archiveRecovery() {
        return archiveRecovery;
    }

    /** Creates or removes the file that makes the {@code restore_command} fail. */
    void pauseArchive(boolean on) {
        archivePaused = on;
    }

    boolean isArchivePaused() {
        return archivePaused;
    }

    int newestHistory() {
        return newest;
    }

    /** The daemon puts a history file from the archive into pg_wal. */
    boolean isStartingAsPrimary() {
        return phase == Phase.STARTING && wasPrimary;
    }

    void restoreHistory(Timeline archived) {
        archiveRecovery.orElseThrow().restoreHistory(archived);
        newest = Math.max(newest, archived.number());
        world.trace(name, "history of timeline " + archived.number() + " restored");
    }

    /** Returns false if the latest timeline does not continue this data. */
    private boolean beginArchiveRecovery() {
        if (archiveRecovery.isEmpty()) {
            return true;
        }
        long minimum = control.equals("shut down in recovery") ? replayed() : checkpoint;
        Optional<WalEnd> kept = archiveRecovery.get().start(WalEnd.of(this), minimum);
        if (kept.isEmpty()) {
            world.trace(name, "the latest timeline is not a child of this server's history");
        } else if (kept.get().position() < position) {
            position = kept.get().position();
            resumeReplay();
            world.trace(name, "recovery leaves its timeline at " + position);
        }
        return kept.isPresent();
    }

    /** Recovery reads the archive when it has replayed all local WAL and does not stream. */
    private void replayArchive(ArchiveRecovery recovery) {
        if (connectedAt.isEmpty()
                && heldUp.isEmpty()
                && !archivePaused
                && !recovery.archive().isHung()) {
            WalEnd end = recovery.replay(WalEnd.of(this));
            if (end.timeline() != timeline) {
                world.trace(
                        name, "follows timeline " + end.timeline().number() + " in the archive");
            }
            timeline = end.timeline();
            position = end.position();
            newest = Math.max(newest, timeline.number());
        }
    }

    // ---- replication

    /** Brings the position up to now. */
    void settle() {
        long now = world.nanos();
        if (settledAt == now) {
            return;
        }
        long elapsed = now - settledAt;
        settledAt = now;
        if (machine.isFrozen() || hang.stopsProcesses()) {
            connectedAt = Optional.empty();
        } else if (hang.isOn()) {
            return; // Connections stay, and no WAL reaches the disk.
        } else if (phase == Phase.PRIMARY && !isSuspended()) {
            position += (long) (fleet.bytesPerSecond() * (elapsed / 1e9));
            if (!bootstrapping) {
                archiveRecovery.ifPresent(it -> it.archive().archiveIfDue(WalEnd.of(this)));
            }
        } else if (phase == Phase.STANDBY) {
            archiveRecovery.ifPresent(this::replayArchive);
            receive(now, elapsed);
        }
    }

    private void receive(long now, long elapsed) {
        Optional<Server> source = upstream.flatMap(u -> fleet.find(u.member(), u.connUrl()));
        source.ifPresent(Server::settle);
        if (source.filter(this::canStreamFrom).isEmpty()) {
            connectedAt = Optional.empty();
            return;
        }
        if (connectedAt.isEmpty()) {
            connectedAt = Optional.of(now + noise("replication").millis(10, 1500));
            return;
        }
        if (connectedAt.get() <= now) {
            receivedWal |= source.get().position > position && !upstream.get().isOtherSite();
            // The receiver asks for the files before it asks for WAL.
            newest = Math.max(newest, source.get().timeline.number());
            if (setBack && !tempo.mute) {
                catchUp(source.get(), elapsed);
            } else if (tempo.throttled && !tempo.mute && timeline == source.get().timeline) {
                long step = (long) (fleet.bytesPerSecond() * (elapsed / 1e9));
                position = Math.min(position + step, source.get().position);
            } else if (!tempo.mute) {
                take(source.get(), tempo.laggingReplication ? 5.0 : 0.1);
            }
        }
    }

    /** Restored data needs time for the WAL that it lacks. */
    private void catchUp(Server source, long elapsed) {
        long rate = 3 * fleet.bytesPerSecond() + CATCH_UP_RATE;
        long reached = position + (long) (rate * (elapsed / 1e9));
        if (reached < source.position) {
            position = reached;
            followTimelines(source);
        } else {
            take(source, 0);
            // A standby without an upstream may be behind too.
            setBack =
                    source.phase != Phase.PRIMARY
                            && (source.setBack || source.connectedAt.isEmpty());
        }
    }

    /** What the daemon's probe of the upstream finds. */
    boolean hasUsableUpstream() {
        return !stalls.lacksWal()
                && upstream.flatMap(u -> fleet.find(u.member(), u.connUrl()))
                        .filter(this::isServedBy)
                        .isPresent();
    }

    private boolean canStreamFrom(Server source) {
        return !stalls.blocksStreaming()
                && (isConnected() || !readers.isBlocking())
                && reportsReceived()
                && isServedBy(source);
    }

    private boolean isServedBy(Server source) {
        return source != this
                && !tempo.slotTaken
                && !source.machine.isFrozen()
                && !source.hang.stopsProcesses()
                && (!source.isSuspended()
                        || connectedAt
                                .filter(at -> at <= source.suspendedAt.getAsLong())
                                .isPresent())
                && source.phase != Phase.DOWN
                && source.phase != Phase.STARTING
                && source.systemId.equals(systemId)
                && fleet.network().talks(name, source.name)
                && source.timeline.continues(timeline, position, source.position);
    }

    private void take(Server source, double behindSeconds) {
        // A standby catches up with a primary that writes nothing.
        double idleSeconds = (world.nanos() - source.suspendedAt.orElse(world.nanos())) / 1e9;
        long behind =
                source.phase == Phase.PRIMARY
                        ? (long) (Math.max(0, behindSeconds - idleSeconds) * fleet.bytesPerSecond())
                        : 0;
        long sent = source.reportsReceived() ? source.position : source.replayed();
        position = Math.max(position, sent - behind);
        if (position >= source.timeline.begins()) {
            timeline = source.timeline;
        } else {
            followTimelines(source);
        }
    }

    /** A standby that is behind passes through each timeline of its source's history. */
    private void followTimelines(Server source) {
        Timeline written = source.timeline.writtenOn(position);
        timeline = written.descendsFrom(timeline) ? written : timeline;
    }

    /** Gets all WAL that another standby has on disk, by streaming or as files. */
    void fetchFrom(Server source) {
        fleet.settle();
        if (phase == Phase.STANDBY
                && !tempo.mute
                && source.systemId.equals(systemId)
                && source.timeline.continues(timeline, position, source.position)) {
            receivedWal |= source.position > position;
            position = source.position;
            timeline = source.timeline;
            newest = Math.max(newest, timeline.number());
        }
    }

    /** Gets the WAL of a crashed leader up to this position. Returns whether it has that WAL. */
    boolean fetchOffered(Server source, long end) {
        fleet.settle();
        if (phase != Phase.STANDBY
                || !source.systemId.equals(systemId)
                || source.position < end
                || !source.timeline.continues(timeline, position, source.position)) {
            return false;
        }
        receivedWal |= end > position;
        position = Math.max(position, end);
        timeline = source.timeline;
        newest = Math.max(newest, timeline.number());
        return true;
    }

    /** The stopping upstream sent everything up to its shutdown checkpoint. */
    void drainFrom(Server source) {
        if (streamsFrom(source)
                && !setBack
                && !tempo.laggingReplication
                && !tempo.throttled
                && !tempo.mute
                && canStreamFrom(source)) {
            take(source, 0);
        }
    }
}
