package io.matriarch.benchmark.upgrade;

import io.matriarch.benchmark.measuring.Environment;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.Ledger;
import io.matriarch.lab.MemberWriter;
import io.matriarch.lab.Pgbench;
import io.matriarch.lab.WriterGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code benchmarks/run upgrade}. Each database size gets a new cluster of three members. */
@Command(
        name = "upgrade",
        mixinStandardHelpOptions = true,
        description =
                "Measure the write outage of a major upgrade, and the bytes sent to a standby, for two database sizes or numbers of tables.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:all targets are met",
            "1:a target is missed, or commits were lost",
            "2:the benchmark failed"
        })
public final class UpgradeBenchmark implements Callable<Integer> {
    private static final double MAX_GROWTH = 1.5;
    private static final double MAX_OVERHEAD_SECONDS = 3;
    static final int MB_PER_SCALE = 15;
    static final Duration PATIENCE = Duration.ofMinutes(20);
    static final String CREDENTIALS = "  authentication: {username: admin, password: benchmark}\n";
    private static final Pattern RECEIVED =
            Pattern.compile("received (\\d+) bytes of the upgraded cluster");

    @Option(
            names = "--bin-dir",
            required = true,
            paramLabel = "DIR",
            description = "Binaries of the new version, such as $(dev/postgresql 17).")
    private Path binDir;

    @Option(
            names = "--small",
            paramLabel = "MB",
            description = "Size of the small database (default: ${DEFAULT-VALUE}).")
    private int small = 200;

    @Option(
            names = "--large",
            paramLabel = "MB",
            description = "Size of the large database (default: ${DEFAULT-VALUE}).")
    private int large = 2000;

    @Option(
            names = "--tables",
            arity = "2",
            paramLabel = "N",
            description =
                    "Compare two numbers of tables in a database of the small size, instead of the sizes.")
    private int[] tables;

    /** Times are in seconds. */
    private record Result(
            double outage,
            double bareOutage,
            long bytes,
            long lostCommits,
            double checkTime,
            ResourceUse use) {}

    /** Made by the command line. */
    public UpgradeBenchmark() {}

    @Override
    public Integer call() throws InterruptedException {
        try {
            Environment.describe(System.getProperty("matriarch.commit", "unknown"))
                    .forEach((name, value) -> say("- %s: %s", Environment.label(name), value));
            Result first = measure(small, tables == null ? 0 : tables[0]);
            Result second = tables == null ? measure(large, 0) : measure(small, tables[1]);
            boolean met =
                    tables == null
                            ? ignoresSize(first, second)
                            : growsWithTables(first, second, (double) tables[1] / tables[0]);
            for (Result result : List.of(first, second)) {
                met &=
                        target(
                                "seconds more than a bare pg_upgrade",
                                result.outage() - result.bareOutage(),
                                MAX_OVERHEAD_SECONDS);
                met &= result.lostCommits() == 0;
            }
            return met ? 0 : 1;
        } catch (LabException | IOException | SQLException e) {
            System.err.println("benchmarks/run: " + e.getMessage());
            return 2;
        }
    }

    private static boolean growsWithTables(Result few, Result many, double factor) {
        return target("growth of the check's time", many.checkTime() / few.checkTime(), factor)
                & target(
                        "growth of the check's memory",
                        many.use().checkMegabytes / few.use().checkMegabytes,
                        factor)
                & target(
                        "growth of a daemon's memory",
                        many.use().daemonMegabytes / few.use().daemonMegabytes,
                        factor)
                & target(
                        "growth of a daemon's CPU time",
                        many.use().daemonCpuSeconds / few.use().daemonCpuSeconds,
                        factor);
    }

    private static boolean ignoresSize(Result first, Result second) {
        return target(
                        "growth of the bytes sent",
                        (double) second.bytes() / first.bytes(),
                        MAX_GROWTH)
                & target(
                        "growth of the write outage", second.outage() / first.outage(), MAX_GROWTH);
    }

    static boolean target(String what, double value, double limit) {
        say(
                "%s: %.2f (target: at most %.1f, %s)",
                what, value, limit, value <= limit ? "met" : "MISSED");
        return value <= limit;
    }

    private Result measure(int megabytes, int tableCount)
            throws LabException, IOException, SQLException, InterruptedException {
        LabPlan plan =
                LabPlan.three()
                        .timed(30, 10, 10)
                        .customized(
                                (name, yaml) ->
                                        yaml.replace("\nrestapi:\n", "\nrestapi:\n" + CREDENTIALS)
                                                .replace(
                                                        "shared_buffers:",
                                                        "max_locks_per_transaction: 1024\n        shared_buffers:")
                                                .replace(
                                                        "unix_socket_directories: ''",
                                                        "unix_socket_directories: /tmp")
                                                .replace(
                                                        "    loop_wait:",
                                                        "    synchronous_mode: true\n    loop_wait:"));
        Ledger ledger = new Ledger();
        WriterGroup writers = new WriterGroup(ledger);
        try (Lab lab = Lab.prepare(plan, Path.of(System.getProperty("matriarch.home")))) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> close(lab), "end"));
            lab.start();
            Path tool = lab.directory().resolve("ctl.yml");
            Files.writeString(
                    tool, Files.readString(tool).replace("ctl:\n", "ctl:\n" + CREDENTIALS));
            LabMember leader = lab.member(lab.awaitWhole(PATIENCE).leader().orElseThrow());
            Pgbench.run(
                    lab,
                    leader.postgresPort(),
                    List.of(
                            "-i",
                            "-q",
                            "-s",
                            Integer.toString(Math.max(1, megabytes / MB_PER_SCALE))));
            createTables(lab, leader, tableCount);
            double bare = bareOutage(lab, leader);
            ResourceUse use = new ResourceUse(lab);
            double checkTime = check(lab, use);

            try (Connection connection =
                    MemberWriter.connectPatiently(leader.postgresPort(), lab.password())) {
                MemberWriter.makeTable(connection);
            }
            writers.startRemote(List.of(leader), lab.password());
            TimeUnit.SECONDS.sleep(2);
            long begun = System.nanoTime();
            run(
                    lab,
                    lab.toolOf(
                            LabPlan.Product.MATRIARCH,
                            "upgrade",
                            "--bin-dir",
                            binDir.toString(),
                            "--force"));
            double outage = ledger.outageNanos(begun, System.nanoTime()) / 1e9;
            use.sampleDaemons();
            writers.stop();
            try (Connection connection =
                    MemberWriter.connectPatiently(leader.postgresPort(), lab.password())) {
                Result result =
                        new Result(
                                outage,
                                bare,
                                bytesReceived(lab),
                                ledger.lost(true, MemberWriter.ids(connection)),
                                checkTime,
                                use);
                say(
                        "%d MB, %d more tables: write outage %.1f s, bare pg_upgrade %.1f s, %.1f MB sent to a standby, %d lost commits",
                        megabytes,
                        tableCount,
                        outage,
                        bare,
                        result.bytes() / 1e6,
                        result.lostCommits());
                say(
                        "  check: %.1f s and %.0f MB; largest daemon: %.0f MB at its peak, %.1f s of CPU since the check began",
                        checkTime, use.checkMegabytes, use.daemonMegabytes, use.daemonCpuSeconds);
                return result;
            }
        } finally {
            writers.stop();
        }
    }

    private static void createTables(Lab lab, LabMember leader, int count) throws SQLException {
        try (Connection connection =
                        MemberWriter.connectPatiently(leader.postgresPort(), lab.password());
                Statement statement = connection.createStatement()) {
            statement.execute("SET synchronous_commit = off");
            for (int i = 0; i < count; i++) {
                statement.execute(
                        "CREATE TABLE t%1$d (id int PRIMARY KEY); INSERT INTO t%1$d VALUES (1)"
                                .formatted(i));
            }
        }
    }

    /** Returns the seconds that the check takes. */
    private double check(Lab lab, ResourceUse use)
            throws LabException, IOException, InterruptedException {
        long begun = System.nanoTime();
        Process check =
                lab.startBeside(
                        lab.toolOf(
                                LabPlan.Product.MATRIARCH,
                                "upgrade",
                                "--bin-dir",
                                binDir.toString(),
                                "--check"),
                        "check.log");
        while (!check.waitFor(250, TimeUnit.MILLISECONDS)) {
            use.sampleCheck();
        }
        String output = Files.readString(lab.directory().resolve("check.log"));
        if (check.exitValue() != 0 || output.contains("was not rehearsed")) {
            throw new LabException("the check failed:\n" + output);
        }
        return (System.nanoTime() - begun) / 1e9;
    }

    /** Stops, upgrades and starts a copy of the primary that has no standbys and no daemon. */
    private double bareOutage(Lab lab, LabMember leader)
            throws LabException, IOException, InterruptedException {
        String variables =
                "cd '%s'; old='%s'; new='%s'; export PGPASSWORD=%s; options=\"-h '' -k $PWD\";"
                        .formatted(
                                lab.directory(), lab.binaries().postgres(), binDir, lab.password());
        String prepare =
                """
                $old/pg_basebackup -h 127.0.0.1 -p %d -U replicator -c fast -D bare-old
                echo max_locks_per_transaction = 1024 > bare-old/postgresql.conf
                $old/pg_ctl start -w -D bare-old -l bare.log -o "$options"
                $new/initdb -U postgres -E UTF8 -k -D bare-new
                """
                        .formatted(leader.postgresPort());
        String upgrade =
                """
                $old/pg_ctl stop -w -D bare-old
                $new/pg_upgrade --link --jobs $(nproc) -U postgres -b $old -B $new -d bare-old -D bare-new
                $new/pg_ctl start -w -D bare-new -l bare.log -o "$options"
                """;
        String cleanUp =
                "for d in bare-old bare-new; do [ ! -e $d/postmaster.pid ] || $new/pg_ctl stop -w -D $d; done; rm -rf bare-old bare-new";
        try {
            run(lab, List.of("sh", "-ec", variables + prepare));
            long begun = System.nanoTime();
            run(lab, List.of("sh", "-ec", variables + upgrade));
            return (System.nanoTime() - begun) / 1e9;
        } finally {
            run(lab, List.of("sh", "-ec", variables + cleanUp));
        }
    }

    static void run(Lab lab, List<String> command)
            throws LabException, IOException, InterruptedException {
        Path log = lab.directory().resolve("command.log");
        Files.deleteIfExists(log);
        if (lab.startBeside(command, "command.log").waitFor() != 0) {
            throw new LabException("a command failed:\n" + Files.readString(log));
        }
    }

    /** The size of the largest package. A base backup instead of links fails the benchmark. */
    private static long bytesReceived(Lab lab) throws IOException, LabException {
        long largest = 0;
        for (LabMember member : lab.members()) {
            String log = Files.readString(lab.directory().resolve(member.name() + ".log"));
            if (log.contains("takes a new base backup")) {
                throw new LabException(member.name() + " has taken a base backup");
            }
            largest =
                    Math.max(
                            largest,
                            RECEIVED.matcher(log)
                                    .results()
                                    .mapToLong(match -> Long.parseLong(match.group(1)))
                                    .max()
                                    .orElse(0));
        }
        return largest;
    }

    static void close(Lab lab) {
        try {
            lab.close();
        } catch (IOException e) {
            System.err.println(
                    "benchmarks/run: could not remove the cluster's files: " + e.getMessage());
        }
    }

    static void say(String format, Object... arguments) {
        System.out.println(String.format(Locale.ROOT, format, arguments));
    }
}
