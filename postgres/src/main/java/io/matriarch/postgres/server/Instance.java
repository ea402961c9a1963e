package io.matriarch.postgres.server;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.CopyProgress;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.PendingChange;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one local server: where it lies, what it is, whether it runs. Shared by all lanes of the
 * module; every method may be called from any thread.
 *
 * <p>Fencing asks {@link #lastSeen()}, {@link #knownChildren()} and {@link #remains()}, which read
 * nothing but memory and /proc. The data directory may lie on a disk that hangs, so nothing is read
 * from it, and nothing is logged, under the lock of this object.
 */
public final class Instance {
    private static final Logger log = LoggerFactory.getLogger(Instance.class);
    private static final Duration TOOL_LIMIT = Duration.ofSeconds(30);

    private final LocalPostgresSetup setup;
    private final Commands commands;
    private final LongSupplier clock;
    private final ServerFiles files;
    private final UnfinishedCopy unfinished = new UnfinishedCopy(this);
    private final WalFetchState walFetch = new WalFetchState(this);
    private final ArchiverOutput archiverOutput = new ArchiverOutput(this);
    private final PasswordFiles passwords = new PasswordFiles(this);
    private final MemberNote agreement = new MemberNote(this, FailsafeNotes.AGREEMENT);

    private volatile PostgresConfig configured;
    private volatile PostgresConfig config;
    private Optional<Reach> reach = Optional.empty();
    private volatile Optional<ClusterView> view = Optional.empty();
    private volatile boolean paused;

    private volatile Optional<Instant> receiverExitedAt = Optional.empty();
    private volatile boolean writesHeld;
    private volatile boolean autovacuumHeld;
    private volatile Optional<StandbyNames> awaited = Optional.empty();
    private long awaitSwitches;
    private volatile boolean synchronousMode;
    private final FailoverSlots failoverSlots = new FailoverSlots(this);
    private volatile Optional<CopyMeter> copying = Optional.empty();

    private final AtomicReference<Optional<ServerProcess>> postmaster =
            new AtomicReference<>(Optional.empty());

    private final ServerProcesses processes;
    private final TermFile termFile;
    private final BinDirOverride binaries;

    private Set<ServerProcess> knownChildren = Set.of();
    private MemberState state = MemberState.STOPPED;
    private long stateSince;
    private Role role;
    private String problem = "";
    private Map<String, PendingChange> pendingRestart = Map.of();
    private Map<String, PendingChange> startPending = Map.of();

    private final ControlDataCache controlData = new ControlDataCache(this);

    /**
     * @param clock monotonic nanoseconds of the engine
     */
    public Instance(
            LocalPostgresSetup setup,
            Commands commands,
            PostgresConfig config,
            LongSupplier clock) {
        this.setup = setup;
        this.clock = clock;
        this.stateSince = clock.getAsLong();
        this.commands = commands;
        this.files = new ServerFiles(commands.hasPrefix());
        this.configured = config;
        this.config = config;
        this.binaries = new BinDirOverride(this);
        this.processes = new ServerProcesses(this::config);
        this.role = initialRole();
        this.termFile = new TermFile(this);
    }

    private Role initialRole() {
        DataDirectory directory = directory();
        if (directory.empty()) {
            return Role.UNINITIALIZED;
        }
        if (directory.recoveryConfigured()) {
            return Role.REPLICA;
        }
        return postmaster().isPresent() ? Role.PRIMARY : Role.DEMOTED;
    }

    public LocalPostgresSetup setup() {
        return setup;
    }

    public Commands commands() {
        return commands;
    }

    public ServerFiles files() {
        return files;
    }

    public PasswordFiles passwords() {
        return passwords;
    }

    /** In force: the running server is reached as it was started. */
    public PostgresConfig config() {
        return config;
    }

    /** What a start takes. */
    public PostgresConfig configured() {
        return configured;
    }

    public synchronized void configure(PostgresConfig next) {
        configured = next;
        config = reach.map(each -> each.in(next)).orElse(next);
    }

    private synchronized void reached(Reach next) {
        // A start says nothing of the database that was found to work.
        Reach now = reach.map(before -> next.with(before.database())).orElse(next);
        reach = Optional.of(now);
        config = now.in(configured);
    }

    /** From now on own connections use this database. */
    public synchronized void use(String database) {
        reach = Optional.of(reach.orElseGet(() -> Reach.of(configured)).with(database));
        config = reach.get().in(configured);
    }

    public Optional<ClusterView> view() {
        return view;
    }

    /** Whom commits wait for, if not for whom the configuration says. */
    public Optional<StandbyNames> awaited() {
        return awaited;
    }

    /**
     * Whether the daemon relies on commits waiting for a standby. In synchronous mode it keeps the
     * user's own value if that names the right standbys.
     */
    public boolean awaitsStandbys() {
        return awaited.map(names -> names.count() > 0).orElse(synchronousMode);
    }

    public void synchronousMode(boolean on) {
        synchronousMode = on;
    }

    /** How often a new value has changed {@link #awaitsStandbys}. */
    public synchronized long awaitSwitches() {
        return awaitSwitches;
    }

    public void await(StandbyNames names) {
        setAwaited(Optional.of(names));
    }

    /** Takes over the value that the server already has, unless the daemon has set one. */
    synchronized void adoptAwaited(StandbyNames names) {
        if (awaited.isEmpty()) {
            await(names);
        }
    }

    public void awaitAsConfigured() {
        setAwaited(Optional.empty());
    }

    /** See {@link StandbyNames#onStandby}. */
    public synchronized void awaitAsStandby(Settings.Synchronous settings) {
        StandbyNames before = awaited.orElse(StandbyNames.OFF);
        StandbyNames next = before.onStandby(settings);
        if (!next.equals(before)) {
            await(next);
        }
    }

    private synchronized void setAwaited(Optional<StandbyNames> next) {
        boolean before = awaitsStandbys();
        awaited = next;
        if (awaitsStandbys() != before) {
            awaitSwitches++;
        }
    }

    /** How far the copy is that is being made. */
    public Optional<CopyProgress> copying() {
        return copying.flatMap(CopyMeter::progress);
    }

    public void copying(Optional<CopyMeter> meter) {
        copying = meter;
    }

    public void saw(Optional<ClusterView> next, boolean pause) {
        next.ifPresent(seen -> view = next);
        paused = pause;
    }

    public boolean paused() {
        return paused;
    }

    /** The first exit of a WAL receiver since the standby was last seen streaming. */
    public Optional<Instant> receiverExitedAt() {
        return receiverExitedAt;
    }

    public void receiverExited() {
        receiverExitedAt = receiverExitedAt.or(() -> Optional.of(Instant.now()));
    }

    public void receiverStreams() {
        receiverExitedAt = Optional.empty();
    }

    /** Whether clients may only read, whatever the server's role. */
    public boolean writesHeld() {
        return writesHeld;
    }

    public void holdWrites(boolean now) {
        writesHeld = now;
    }

    public DataDirectory directory() {
        return new DataDirectory(Path.of(config.dataDir()));
    }

    /** The mark of copies that were never finished. */
    public UnfinishedCopy unfinished() {
        return unfinished;
    }

    /** It has to be there before data are used that were not: see {@link MemberNote#restore}. */
    public MemberNote agreement() {
        return agreement;
    }

    public FailoverSlots failoverSlots() {
        return failoverSlots;
    }

    public WalFetchState walFetch() {
        return walFetch;
    }

    public ArchiverOutput archiverOutput() {
        return archiverOutput;
    }

    public TermFile termFile() {
        return termFile;
    }

    /** Nothing lies in the data directory but perhaps the rest of an own unfinished copy. */
    public boolean vacant() {
        return directory().empty() || (unfinished.leftBehind() && postmaster().isEmpty());
    }

    public Path dataPath() {
        return Path.of(config.dataDir());
    }

    /** Path of a PostgreSQL program. */
    public String tool(String name) {
        String file = config.binNames().getOrDefault(name, name);
        String directory = binaries.directory();
        return directory.isEmpty() ? file : Path.of(directory).resolve(file).toString();
    }

    public BinDirOverride binaries() {
        return binaries;
    }

    public Commands.Result runTool(String name, List<String> arguments) throws IOException {
        List<String> words = new java.util.ArrayList<>();
        words.add(tool(name));
        words.addAll(arguments);
        return commands.run(words, Map.of("PGDATA", config.dataDir()), TOOL_LIMIT);
    }

    /** The running postmaster. A zombie does not run. */
    public Optional<ServerProcess> postmaster() {
        Optional<ServerProcess> before = postmaster.get();
        if (before.filter(server -> server.known() && server.alive()).isPresent()) {
            return before;
        }
        processes.find();
        Optional<PostmasterFile> file =
                PostmasterFile.read(dataPath()).filter(each -> !each.singleUser());
        Optional<ServerProcess> found = file.flatMap(processes::identify);
        if (!postmaster.compareAndSet(before, found)) {
            return lastSeen(); // one was launched while the file was read
        }
        if (found.isPresent() && !found.equals(before)) {

            reached(Reach.of(file.get(), configured));
        }
        return found;
    }

    /** Likewise, as far as it is known without a look at the data directory. */
    public Optional<ServerProcess> lastSeen() {
        return postmaster.get().filter(ServerProcess::alive);
    }

    /** Those that work in the data directory. */
    public ServerProcesses processes() {
        return processes;
    }

    /** The server that was just started, before it has written its file. */
    public synchronized void launched(ServerProcess process) {
        postmaster.set(Optional.of(process));

        knownChildren = Set.of();
    }

    public synchronized void remember(Set<ServerProcess> children) {
        knownChildren = children;
    }

    public synchronized Set<ServerProcess> knownChildren() {
        return knownChildren;
    }

    /**
     * The pid of a stale lock file may belong to a process of another kind, or to the zombie of the
     * old postmaster that nobody has reaped yet. A server takes both for the owner of the directory
     * unless this environment tells it. A live server is never denied.
     */
    public Map<String, String> staleOwner() {
        return PostmasterFile.read(dataPath())
                .map(PostmasterFile::pid)
                .filter(processes::isOtherProgram)
                .map(pid -> Map.of("PG_GRANDPARENT_PID", Long.toString(pid)))
                .orElse(Map.of());
    }

    /** pg_controldata, read again only when the file has changed; empty if it cannot be read. */
    public Map<String, String> control() {
        return controlData.values();
    }

    public ControlDataCache controlData() {
        return controlData;
    }

    public synchronized MemberState state() {
        return state;
    }

    public synchronized long stateSince() {
        return stateSince;
    }

    public void enter(MemberState next) {
        MemberState before = change(next);
        if (next != before) {
            log.debug("State {} -> {}", before.text(), next.text());
        }
    }

    private synchronized MemberState change(MemberState next) {
        MemberState before = state;
        if (next != before) {
            state = next;
            stateSince = clock.getAsLong();
        }
        return before;
    }

    public synchronized Role role() {
        return role;
    }

    public synchronized void become(Role next) {
        role = next;
    }

    public synchronized String problem() {
        return problem;
    }

    public synchronized void problem(String text) {
        problem = text;
    }

    public synchronized Map<String, PendingChange> pendingRestart() {
        Map<String, PendingChange> all = new java.util.TreeMap<>(startPending);
        all.putAll(pendingRestart);
        return all;
    }

    public synchronized void pendingRestart(Map<String, PendingChange> next) {
        pendingRestart = Map.copyOf(next);
    }

    /** A start forgets what waited for it; what it had to take from pg_control waits on. */
    public synchronized void started(Map<String, PendingChange> fromControl) {
        pendingRestart = Map.of();
        startPending = Map.copyOf(fromControl);
        reached(Reach.of(configured));
    }

    public boolean autovacuumHeld() {
        return autovacuumHeld;
    }

    /** Turns autovacuum off in the configuration files that are written from now on. */
    public void holdAutovacuum(boolean held) {
        autovacuumHeld = held;
    }
}
