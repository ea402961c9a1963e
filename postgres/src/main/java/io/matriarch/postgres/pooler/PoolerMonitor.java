package io.matriarch.postgres.pooler;

import io.matriarch.engine.config.PoolersConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.port.Fault;
import io.matriarch.postgres.os.BackgroundCheck;
import io.matriarch.postgres.sql.SqlErrors;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Checks in the background whether the poolers lead clients to the primary. Thread-safe. */
final class PoolerMonitor {
    private static final Duration HEALTHY_INTERVAL = Duration.ofSeconds(15);
    private static final Duration FAILING_INTERVAL = Duration.ofSeconds(2);

    private final BackgroundCheck<List<Fault>> check;
    private long startedAt = System.nanoTime();

    /**
     * @param outage false if the pooler may still serve clients
     */
    private record Failure(String text, boolean outage) {}

    PoolerMonitor(Executor threads) {
        this.check = new BackgroundCheck<>("the poolers", List.of(), threads);
    }

    /** Returns the last result immediately, and starts the next check if it is due. */
    synchronized List<Fault> poll(PoolersConfig config, Supplier<PostgresConfig> postgres) {
        List<Fault> faults = check.result();
        Duration interval = faults.isEmpty() ? HEALTHY_INTERVAL : FAILING_INTERVAL;
        if (check.current().isDone() && System.nanoTime() - startedAt >= interval.toNanos()) {
            startedAt = System.nanoTime();
            check.start(() -> checkAll(config, postgres.get()));
        }
        return faults;
    }

    private static List<Fault> checkAll(PoolersConfig config, PostgresConfig postgres) {
        RouteProbe probe = new RouteProbe(config, postgres);
        List<Failure> failures =
                config.hosts().stream()
                        .flatMap(host -> check(config, host, probe).stream())
                        .toList();
        if (failures.isEmpty()) {
            return List.of();
        }
        boolean all = failures.stream().filter(Failure::outage).count() == config.hosts().size();
        String evidence = failures.stream().map(Failure::text).collect(Collectors.joining("; "));
        return List.of(Fault.of(all ? Fault.Kind.ALL_POOLERS : Fault.Kind.SOME_POOLERS, evidence));
    }

    private static Optional<Failure> check(PoolersConfig config, HostPort host, RouteProbe probe) {
        String prefix = "pooler \"" + host + "\": ";
        try (AdminConsole console = AdminConsole.ofObserver(config, host)) {
            Marker marker = console.marker();
            if (marker.set()) {
                return Optional.empty();
            }
            Optional<String> route =
                    config.local() || marker.route().isEmpty()
                            ? Optional.empty()
                            : probe.problem(marker);
            return route.isPresent()
                    ? Optional.of(new Failure(prefix + route.get(), true))
                    : console.stalledPool().map(text -> new Failure(prefix + text, false));
        } catch (SQLException e) {
            return Optional.of(
                    new Failure(prefix + SqlErrors.text(e), AdminConsole.isUnreachable(e)));
        }
    }
}
