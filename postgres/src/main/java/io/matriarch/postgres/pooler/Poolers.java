package io.matriarch.postgres.pooler;

import io.matriarch.engine.config.PoolersConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.port.PoolerControl;
import io.matriarch.engine.port.PoolerPort;
import io.matriarch.engine.port.PoolerStatus;
import io.matriarch.engine.port.PoolerStatus.State;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import io.matriarch.spi.Deadline;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The poolers of one member. Thread-safe. It starts no thread unless a pooler is configured. */
public final class Poolers implements PoolerPort, PoolerControl, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Poolers.class);
    private static final Duration CHECKPOINT_WAIT = Duration.ofMinutes(1);

    private static final Executor THREADS =
            task -> {
                Thread thread = new Thread(task, "poolers");
                thread.setDaemon(true);
                thread.start();
            };

    private final Supplier<PostgresConfig> postgres;
    private final PoolerMonitor monitor = new PoolerMonitor(THREADS);
    private final Executor loop;
    private final BooleanSupplier maintenance;

    /** The pauses of the HA loop that have not ended, each with its completion. */
    private final Map<GroupPause, CompletableFuture<Void>> running = new ConcurrentHashMap<>();

    private volatile Optional<PoolersConfig> config = Optional.empty();
    private volatile Optional<Failure> lastFailure = Optional.empty();
    private List<PauseWatcher> watchers = List.of();

    private record Failure(long at, String reason) {}

    /** What is done to one pooler. */
    private interface Operation {
        PoolerStatus on(AdminConsole console) throws SQLException, InterruptedException;
    }

    /**
     * @param postgres the settings of the local server
     * @param loop the HA loop's thread
     * @param maintenance whether the cluster may be in maintenance mode
     */
    public Poolers(Supplier<PostgresConfig> postgres, Executor loop, BooleanSupplier maintenance) {
        this.postgres = postgres;
        this.loop = loop;
        this.maintenance = maintenance;
    }

    /** Applies the section {@code poolers}. A pause that has begun keeps its settings. */
    public synchronized void configure(Optional<PoolersConfig> next) {
        if (next.equals(config)) {
            return;
        }
        config = next;
        watchers.forEach(PauseWatcher::stop);
        watchers = next.map(this::watchers).orElse(List.of());
        watchers.forEach(THREADS::execute);
    }

    private List<PauseWatcher> watchers(PoolersConfig of) {
        return of.hosts().stream()
                .map(host -> new PauseWatcher(of, host, postgres, maintenance))
                .toList();
    }

    /** What was last found wrong with the poolers. Only the primary checks. Does not block. */
    public List<Fault> faults(MemberReport member) {
        boolean primary = member.local().filter(LocalState::takesWrites).isPresent();
        return config.filter(any -> primary)
                .map(it -> monitor.poll(it, postgres))
                .orElse(List.of());
    }

    @Override
    public boolean isConfigured() {
        return config.isPresent();
    }

    @Override
    public Optional<Pause> pause(boolean required, Consumer<Optional<String>> done) {
        return config.map(settings -> begin(settings, required, done));
    }

    private Pause begin(PoolersConfig settings, boolean required, Consumer<Optional<String>> done) {
        // A pause is optional only when the daemon shuts down, and then PostgreSQL stays down.
        RouteProbe after =
                new RouteProbe(
                        settings,
                        postgres.get(),
                        required ? RouteProbe.Stop.TEMPORARY : RouteProbe.Stop.FINAL);
        GroupPause group =
                new GroupPause(
                        settings, Optional.of(new RouteProbe(settings, postgres.get())), after);
        CompletableFuture<Optional<String>> result = new CompletableFuture<>();
        result.thenAcceptAsync(done, loop);
        CompletableFuture<Void> run =
                CompletableFuture.runAsync(() -> run(group, required, result), THREADS);
        running.put(group, run);
        run.whenComplete(
                (nothing, defect) -> {
                    running.remove(group);
                    if (defect != null) {
                        LOG.error("unexpected error while pausing the poolers", defect);
                        group.cancel();
                        result.complete(Optional.of("unexpected error").filter(text -> required));
                    }
                });
        return group;
    }

    private void run(
            GroupPause group, boolean required, CompletableFuture<Optional<String>> result) {
        checkpoint();
        List<PoolerStatus> paused = group.pause(THREADS, required);
        long pausedAt = System.nanoTime();
        log(paused, State.PAUSED, "paused poolers {}");
        Optional<String> failure = GroupPause.error(paused).filter(reason -> required);
        failure.ifPresent(reason -> lastFailure = Optional.of(new Failure(pausedAt, reason)));
        result.complete(failure);
        if (failure.isEmpty() && group.start.join()) {
            List<PoolerStatus> ended = group.awaitEnd();
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - pausedAt);
            log(
                    ended.stream().filter(status -> !paused.contains(status)).toList(),
                    State.RUNNING,
                    "resumed poolers {} after " + millis + " ms");
        }
    }

    /** Clients can work during this checkpoint, and it leaves little to do for the shutdown. */
    private void checkpoint() {
        PostgresConfig local = postgres.get();
        try (Connection connection = Sql.unhurried(Addresses.local(local, local.superuser()));
                Statement statement = connection.createStatement()) {
            connection.setNetworkTimeout(Runnable::run, (int) CHECKPOINT_WAIT.toMillis());
            Sql.checkpointBeforeShutdown(statement);
        } catch (SQLException e) {
            LOG.warn("could not run CHECKPOINT before pausing the poolers: {}", SqlErrors.text(e));
        }
    }

    /** The timeout applies to the check of the poolers, and again to their open transactions. */
    @Override
    public Duration longestDelay() {
        return config.map(it -> CHECKPOINT_WAIT.plus(it.pauseTimeout().multipliedBy(2)))
                .orElse(Duration.ZERO);
    }

    @Override
    public Optional<String> failureSince(long nanos) {
        return lastFailure.filter(failure -> failure.at() - nanos >= 0).map(Failure::reason);
    }

    @Override
    public CompletionStage<List<PoolerStatus>> check() {
        return config.map(
                        settings -> {
                            RouteProbe probe = new RouteProbe(settings, postgres.get());
                            return onEach(settings, "check", console -> check(console, probe));
                        })
                .orElseGet(PoolerControl.NONE::check);
    }

    private static PoolerStatus check(AdminConsole console, RouteProbe probe) throws SQLException {
        Marker marker = console.marker();
        if (!marker.set()) {
            // It changes nothing, but a user that is only in stats_users is not allowed to run it.
            console.clearHold();
        }
        PoolerStatus found = console.status(marker.set() ? State.PAUSED : State.RUNNING);
        PoolerStatus status =
                console.sharesAddress()
                        ? found.withWarning(
                                "pooler \"%s\" is several PgBouncer processes, and a pause reaches only one; give each its own address, without so_reuseport or a load balancer"
                                        .formatted(console.address()))
                        : found;
        return probe.problemOfLayout(console, marker)
                .map(problem -> status.withError(console.couldNot("use", problem)))
                .orElse(status);
    }

    @Override
    public CompletionStage<List<PoolerStatus>> hold() {
        Optional<PoolersConfig> settings = config;
        return settings.isEmpty()
                ? PoolerControl.NONE.hold()
                : CompletableFuture.supplyAsync(() -> hold(settings.get()), THREADS);
    }

    private List<PoolerStatus> hold(PoolersConfig settings) {
        GroupPause group =
                new GroupPause(
                        settings, Optional.empty(), new RouteProbe(settings, postgres.get()));
        List<PoolerStatus> statuses = group.pause(THREADS, true);
        if (GroupPause.error(statuses).isEmpty()) {
            group.end.complete(GroupPause.End.HOLD);
            statuses = group.awaitEnd();
        }
        return log(statuses, State.PAUSED, "paused poolers {} for maintenance");
    }

    @Override
    public CompletionStage<List<PoolerStatus>> release() {
        return config.map(this::release).orElseGet(PoolerControl.NONE::release);
    }

    private CompletionStage<List<PoolerStatus>> release(PoolersConfig settings) {
        RouteProbe probe = new RouteProbe(settings, postgres.get());
        Deadline deadline = Deadline.after(System::nanoTime, settings.resumeTimeout());
        Operation resume =
                console -> Resumer.atPrimary(console, probe, deadline::passed, Optional.empty());
        return onEach(settings, "resume", resume)
                .thenApply(statuses -> log(statuses, State.RUNNING, "resumed poolers {}"));
    }

    @Override
    public CompletionStage<List<PoolerStatus>> reconnect() {
        Operation reconnect =
                console -> {
                    console.reconnect();
                    return console.status(State.RUNNING);
                };
        return config.map(settings -> onEach(settings, "reconnect", reconnect))
                .orElseGet(PoolerControl.NONE::reconnect);
    }

    private static CompletionStage<List<PoolerStatus>> onEach(
            PoolersConfig settings, String verb, Operation operation) {
        List<CompletableFuture<PoolerStatus>> results =
                settings.hosts().stream()
                        .map(host -> AdminConsole.ofObserver(settings, host))
                        .map(
                                it ->
                                        CompletableFuture.supplyAsync(
                                                () -> on(it, verb, operation), THREADS))
                        .toList();
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> results.stream().map(CompletableFuture::join).toList());
    }

    private static PoolerStatus on(AdminConsole console, String verb, Operation operation) {
        try (console) {
            return operation.on(console);
        } catch (SQLException e) {
            return console.status(verb, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return console.status(State.UNKNOWN).withError(console.couldNot(verb, "interrupted"));
        }
    }

    /** Logs errors and warnings, and one line for the poolers that have reached the state. */
    private static List<PoolerStatus> log(List<PoolerStatus> statuses, State wanted, String line) {
        for (PoolerStatus status : statuses) {
            status.error().ifPresent(LOG::warn);
            status.warning().ifPresent(LOG::warn);
        }
        List<String> reached =
                statuses.stream()
                        .filter(status -> status.state() == wanted)
                        .map(PoolerStatus::address)
                        .toList();
        if (!reached.isEmpty()) {
            LOG.info(line, String.join(", ", reached));
        }
        return statuses;
    }

    /** Waits until the poolers that this daemon has paused are resumed at the new primary. */
    @Override
    public void close() {
        running.forEach(
                (group, run) -> {
                    group.resumeAtPrimary();
                    // A defect has been logged where the pause began.
                    if (group.start.getNow(false)) {
                        run.exceptionally(defect -> null).join();
                    }
                });
        configure(Optional.empty());
    }
}
