package io.matriarch.benchmark.costs;

import io.matriarch.benchmark.measuring.ShutdownHook;
import io.matriarch.lab.Ending;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.MemberWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code benchmarks/run catalog}: whether the periodic checks cost more with a large catalog. */
@Command(
        name = "catalog",
        mixinStandardHelpOptions = true,
        description =
                "Measure the idle CPU time of two members: empty, with many tables, and then also with many databases. The defaults need 17 GB of disk space.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:no session stayed open in a user's database",
            "1:a session stayed open",
            "2:the benchmark failed"
        })
public final class CatalogBenchmark implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Duration SETTLING = Duration.ofSeconds(30);

    private static final String LASTING_SESSIONS =
            "SELECT count(*) FROM pg_stat_activity WHERE datname <> 'postgres' AND backend_start < now() - interval '5 s'";

    @Option(
            names = "--tables",
            paramLabel = "N",
            description = "Number of tables, all in one database (default: ${DEFAULT-VALUE}).")
    private int tables = 100_000;

    @Option(
            names = "--databases",
            paramLabel = "N",
            description = "Number of databases (default: ${DEFAULT-VALUE}).")
    private int databases = 1000;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Duration of each measurement (default: ${DEFAULT-VALUE}).")
    private int seconds = 150;

    private final Ending ending = new Ending();
    private final Map<String, Double> whileEmpty = new HashMap<>();
    private boolean sessionStayed;

    @Override
    public Integer call() throws InterruptedException {
        LabPlan plan = LabPlan.three().withMembers(2).timed(120, 10, 30);
        try (Lab lab = Lab.prepare(plan, Path.of(System.getProperty("matriarch.home")))) {
            ShutdownHook.register(ending, lab);
            lab.start();
            LabMember primary = lab.member(lab.awaitWhole(TIMEOUT).leader().orElseThrow());
            for (LabMember member : lab.members()) {
                // Autovacuum visits each database too, and would hide the cost of the checks.
                execute(
                        lab,
                        member,
                        Stream.of(
                                "ALTER SYSTEM SET autovacuum = off",
                                "ALTER SYSTEM SET fsync = off",
                                "SELECT pg_reload_conf()"));
            }
            measure(lab, primary, "empty");
            execute(lab, primary, Stream.of("CREATE COLLATION own FROM \"C\""));
            execute(lab, primary, numbered("CREATE TABLE t%d (a varchar(9) COLLATE own)", tables));
            measure(lab, primary, tables + " tables");
            execute(lab, primary, numbered("CREATE DATABASE d%d STRATEGY file_copy", databases));
            measure(lab, primary, "and " + databases + " databases");
            return sessionStayed ? 1 : 0;
        } catch (LabException | IOException | SQLException e) {
            System.err.println("benchmarks/run: " + e.getMessage());
            return 2;
        }
    }

    private void measure(Lab lab, LabMember primary, String title)
            throws LabException, IOException, SQLException, InterruptedException {
        execute(lab, primary, Stream.of("ANALYZE pg_depend, pg_class, pg_database", "CHECKPOINT"));
        awaitReplay(lab, primary);
        for (LabMember member : lab.members()) {
            execute(lab, member, Stream.of("CHECKPOINT"));
        }
        pause(SETTLING);
        Map<String, Duration> before = cpu(lab, primary);
        pause(Duration.ofSeconds(seconds));
        for (Map.Entry<String, Duration> use : cpu(lab, primary).entrySet()) {
            double rate =
                    use.getValue().minus(before.get(use.getKey())).toMillis() * 60.0 / seconds;
            whileEmpty.putIfAbsent(use.getKey(), rate);
            System.out.printf(
                    Locale.ROOT,
                    "%-20s %-20s %5.0f ms of CPU time a minute, %.2f times the empty cluster's%n",
                    title,
                    use.getKey(),
                    rate,
                    rate / whileEmpty.get(use.getKey()));
        }
        for (LabMember member : lab.members()) {
            sessionStayed |= count(lab, member, LASTING_SESSIONS) > 0;
        }
    }

    private void awaitReplay(Lab lab, LabMember primary)
            throws LabException, SQLException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (count(
                        lab,
                        primary,
                        "SELECT count(*) FROM pg_stat_replication WHERE replay_lsn = pg_current_wal_lsn()")
                == 0) {
            if (System.nanoTime() - deadline > 0) {
                throw new LabException("the standby has not caught up:\n" + lab.logs());
            }
            pause(Duration.ofSeconds(1));
        }
    }

    private static Map<String, Duration> cpu(Lab lab, LabMember primary)
            throws LabException, IOException {
        Map<String, Duration> times = new TreeMap<>();
        for (LabMember member : lab.members()) {
            String role = member.equals(primary) ? "primary" : "standby";
            times.put(role + ", daemon", ProcessUse.of(lab.daemon(member.name()).pid()).cpu());
            times.put(role + ", PostgreSQL", ProcessUse.cpuWithChildren(lab.postmaster(member)));
        }
        return times;
    }

    private static Stream<String> numbered(String statement, int count) {
        return IntStream.range(0, count).mapToObj(statement::formatted);
    }

    private static void execute(Lab lab, LabMember member, Stream<String> statements)
            throws SQLException {
        try (Connection server = connect(lab, member);
                Statement statement = server.createStatement()) {
            for (String sql : statements.toList()) {
                statement.execute(sql);
            }
        }
    }

    private static int count(Lab lab, LabMember member, String query) throws SQLException {
        try (Connection server = connect(lab, member);
                Statement statement = server.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getInt(1);
        }
    }

    private static Connection connect(Lab lab, LabMember member) throws SQLException {
        return MemberWriter.connectPatiently(member.publicPostgresPort(), lab.password());
    }

    private void pause(Duration time) throws LabException, InterruptedException {
        if (ending.pause(time)) {
            throw new LabException("interrupted before the benchmark had finished");
        }
    }
}
