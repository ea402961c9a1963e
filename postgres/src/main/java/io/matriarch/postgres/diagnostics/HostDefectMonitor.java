package io.matriarch.postgres.diagnostics;

import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.model.HostDefect;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when {@link HostNeeds} runs, and keeps its results, also while PostgreSQL is down. A
 * standby logs in to its databases in turn, so the cost does not grow with their number. A primary
 * only repeats the checks that had found a defect.
 */
public final class HostDefectMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(HostDefectMonitor.class);

    /** After a defect was found. PostgreSQL logs an error for each test that fails. */
    private static final Duration RECHECK = Duration.ofSeconds(20);

    private static final Duration DATABASE_INTERVAL = Duration.ofMinutes(1);

    /** The pg_hba rules may keep the superuser out of a database for good. */
    private static final Duration AFTER_REJECTION = Duration.ofMinutes(30);

    /** The defects are published in the member key, which must stay small. */
    private static final int MAX_DEFECTS = 8;

    /** A connection limit of -2 marks a database that is half dropped. */
    private static final String DATABASES =
            "SELECT %s FROM pg_database WHERE datallowconn AND NOT datistemplate AND datconnlimit <> -2"
                    .formatted(Sql.sendable("datname"));

    private record Result(List<HostDefect> defects, long dueAt) {}

    private final Supplier<Map<String, String>> superuser;
    private final LongSupplier clock;
    private final VirtualIpService virtualIp;
    private final Map<String, Result> databases = new TreeMap<>();
    private Result server;
    private volatile List<HostDefect> current = List.of();

    /**
     * Creates a monitor that knows no defects yet.
     *
     * @param superuser the libpq keys for the local server
     * @param clock monotonic nanoseconds
     */
    public HostDefectMonitor(Supplier<Map<String, String>> superuser, LongSupplier clock) {
        this.superuser = superuser;
        this.clock = clock;
        this.virtualIp = new VirtualIpService(Path.of("/"), clock);
        this.server = result(List.of(), Duration.ZERO);
    }

    /** The known defects, beginning with those that stop logins. Any thread may call this. */
    public List<HostDefect> current() {
        return current;
    }

    /** {@link #current()}, and the defect of the virtual IP address, which is checked now. */
    public List<HostDefect> current(LocalConfig config) {
        return Stream.concat(current.stream(), virtualIp.defect(config).stream()).toList();
    }

    /** Checks the shared catalogs, and logs in to at most two databases. Calls must not overlap. */
    void poll(Connection connection, boolean standby) throws SQLException {
        if (isDue(server)) {
            server = result(HostNeeds.checkServer(connection), Duration.ZERO);
        }
        Set<String> names = Set.copyOf(Sql.column(connection, DATABASES));
        databases.keySet().retainAll(names);
        names.forEach(name -> databases.putIfAbsent(name, result(List.of(), Duration.ZERO)));
        longestDue(true).ifPresent(this::checkDatabase);
        longestDue(false).filter(any -> standby).ifPresent(this::checkDatabase);

        Map<String, HostDefect> byError = new LinkedHashMap<>();
        Stream.concat(Stream.of(server), databases.values().stream())
                .flatMap(result -> result.defects().stream())
                .forEach(defect -> byError.putIfAbsent(defect.error(), defect));
        current = byError.values().stream().limit(MAX_DEFECTS).toList();
    }

    private Optional<String> longestDue(boolean defective) {
        long now = clock.getAsLong();
        return databases.entrySet().stream()
                .filter(
                        it ->
                                isDue(it.getValue())
                                        && it.getValue().defects().isEmpty() != defective)
                .min(Comparator.comparingLong(it -> it.getValue().dueAt() - now))
                .map(Map.Entry::getKey);
    }

    private void checkDatabase(String name) {
        List<HostDefect> before = databases.get(name).defects();
        Map<String, String> login = new HashMap<>(superuser.get());
        login.put("dbname", name);
        try (Connection database = Sql.regularMonitor(login)) {
            List<HostDefect> found = HostNeeds.checkDatabase(database);
            before.stream().filter(defect -> !found.contains(defect)).forEach(this::forget);
            databases.put(name, result(found, DATABASE_INTERVAL));
        } catch (SQLException e) {
            LOG.debug("could not check what database \"{}\" needs: {}", name, SqlErrors.text(e));
            databases.put(
                    name,
                    SqlErrors.loginRejected(e)
                            ? result(List.of(), AFTER_REJECTION)
                            : result(before, DATABASE_INTERVAL));
        }
    }

    /** One package can repair a thousand databases. Any that it has not repaired is found again. */
    private void forget(HostDefect repaired) {
        databases.replaceAll(
                (name, last) ->
                        new Result(
                                last.defects().stream()
                                        .filter(it -> !it.error().equals(repaired.error()))
                                        .toList(),
                                last.dueAt()));
    }

    private Result result(List<HostDefect> defects, Duration interval) {
        return new Result(
                defects, clock.getAsLong() + (defects.isEmpty() ? interval : RECHECK).toNanos());
    }

    private boolean isDue(Result result) {
        return clock.getAsLong() - result.dueAt() >= 0;
    }
}
