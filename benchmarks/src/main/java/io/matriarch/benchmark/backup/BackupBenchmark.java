package io.matriarch.benchmark.backup;

import io.matriarch.benchmark.measuring.Environment;
import io.matriarch.lab.LabException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code benchmarks/run backups}. It needs no daemon, because pgBackRest does all the work. */
@Command(
        name = "backups",
        mixinStandardHelpOptions = true,
        description =
                "Measure WAL archiving, a backup and a restore with different numbers of pgBackRest processes.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:the target is met", "1:the target is missed", "2:the benchmark failed"})
public final class BackupBenchmark implements Callable<Integer> {
    /** What the section backup uses for archiving. */
    private static final int DEFAULT_PROCESSES = 4;

    private static final double TARGET_FACTOR = 3;
    private static final int SEGMENT_MB = 16;
    private static final int MB_PER_SCALE = 15;
    private static final int WARM_SECONDS = 3;

    /** Below the capacity of the server, so that the latency shows what the clients lose. */
    private static final String CLIENTS = "pgbench -n -N -c 4 -R 400 -T %d postgres";

    private static final Pattern LATENCY = Pattern.compile("latency average = ([0-9.]+)");

    @Option(
            names = "--size",
            paramLabel = "MB",
            description = "Size of the database (default: 600).")
    private int size = 600;

    @Option(
            names = "--round-trip",
            paramLabel = "MS",
            description = "Latency to the repository (default: 20).")
    private int roundTrip = 20;

    @Option(
            names = "--processes",
            split = ",",
            paramLabel = "N",
            description =
                    "Values of process-max to compare with sequential archiving (default: 2,4,8).")
    private List<Integer> processes = List.of(2, DEFAULT_PROCESSES, 8);

    @Option(
            names = "--minio",
            paramLabel = "FILE",
            description = "Also measure S3 with this program, which dev/s3-server prints.")
    private Optional<Path> minio = Optional.empty();

    /**
     * @param archived megabytes of WAL a second
     * @param backupLatency of the clients during the backup, in milliseconds
     */
    private record Result(
            double archived, double backupSeconds, double backupLatency, double restoreSeconds) {}

    /** Made by the command line. */
    public BackupBenchmark() {}

    @Override
    public Integer call() throws InterruptedException {
        try (Programs programs = new Programs()) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> close(programs), "shutdown"));
            Environment.describe(System.getProperty("matriarch.commit", "unknown"))
                    .forEach((name, value) -> say("- %s: %s", Environment.label(name), value));
            int segments = createDatabase(programs);
            say(
                    "- %s; %d MB of data, %d WAL segments, a round trip of %d ms",
                    programs.run("pgbackrest version"), size, segments, roundTrip);
            say(
                    "- client latency without a backup: %.2f ms%n",
                    latency(programs.run(CLIENTS, WARM_SECONDS)));
            say(
                    "| Repository | Processes | Archiving | Times sequential | Backup | Client latency | Restore |%n|---|---|---|---|---|---|---|");
            boolean met;
            try (RemoteRepository repository =
                    new RemoteRepository(programs, Duration.ofMillis(roundTrip))) {
                repository.startHost();
                met = compare("Host", programs, repository, segments);
            }
            if (minio.isPresent()) {
                try (RemoteRepository repository =
                        new RemoteRepository(programs, Duration.ofMillis(roundTrip))) {
                    repository.startS3(minio.get());
                    compare("S3", programs, repository, segments);
                }
            }
            return met ? 0 : 1;
        } catch (LabException | IOException e) {
            System.err.println("benchmarks/run: " + e.getMessage());
            return 2;
        }
    }

    /**
     * Keeps a copy of the WAL where no backup reads it, so that each variant archives the same
     * backlog. Returns its length.
     */
    private int createDatabase(Programs programs)
            throws LabException, IOException, InterruptedException {
        programs.run(
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=localhost -keyout tls.key -out tls.crt; initdb -k -A trust -D data");
        programs.start(
                "postgres.log",
                "postgres -D data -h '' -k $PWD -c max_wal_size=8GB -c autovacuum=off -c synchronous_commit=off -c archive_mode=on -c archive_command=\"test -e $PWD/archiving && pgbackrest --config=$PWD/%s --stanza=demo archive-push %%p\"",
                RemoteRepository.MEMBER);
        programs.run(
                "timeout 60 sh -c 'until pg_isready; do sleep 0.1; done'; pgbench -i -q -s %d postgres",
                Math.max(1, size / MB_PER_SCALE));
        return Integer.parseInt(
                programs.run(
                        """
                psql -qc checkpoint postgres
                mkdir -p data/pgsql_tmp/archive_status
                ln -s data/pgsql_tmp backlog
                for file in $(ls data/pg_wal/archive_status); do
                    cp data/pg_wal/${file%%.ready} backlog
                    mv data/pg_wal/archive_status/$file data/pg_wal/archive_status/${file%%.ready}.done
                done
                ls backlog/ | grep -c ^0
                """));
    }

    private boolean compare(
            String name, Programs programs, RemoteRepository repository, int segments)
            throws LabException, IOException, InterruptedException {
        programs.run(
                "timeout 60 sh -c 'until pgbackrest --config=$PWD/%s --stanza=demo stanza-create; do sleep 0.5; done'; touch archiving",
                repository.backupConfig());
        List<Integer> counts = new ArrayList<>(List.of(1));
        counts.addAll(processes);
        double sequential = 0;
        boolean met = true;
        for (int count : counts) {
            Result result = measure(programs, repository, count, segments);
            sequential = sequential > 0 ? sequential : result.archived;
            double factor = result.archived / sequential;
            say(
                    "| %s | %d | %.0f MB/s | %.1f | %.1f s | %.2f ms | %.1f s |",
                    name,
                    count,
                    result.archived,
                    factor,
                    result.backupSeconds,
                    result.backupLatency,
                    result.restoreSeconds);
            met &= count != DEFAULT_PROCESSES || factor >= TARGET_FACTOR;
        }
        programs.run("rm archiving");
        return met;
    }

    private Result measure(Programs programs, RemoteRepository repository, int count, int segments)
            throws LabException, IOException, InterruptedException {
        String tool = "pgbackrest --config=$PWD/%s --stanza=demo --process-max=" + count;
        String member = tool.formatted(RemoteRepository.MEMBER);
        // As PostgreSQL's archiver does it: one file at a time, each with its status file.
        // The server's own archiver can hold the lock of the repository host for a moment.
        double archiving =
                seconds(
                        programs,
                        """
                rm -rf spool
                for file in $(ls backlog/ | grep ^0); do touch backlog/archive_status/$file.ready; done
                for file in $(ls backlog/ | grep ^0); do
                    timeout 60 sh -c "until %s %s archive-push $PWD/data/pgsql_tmp/$file; do sleep 0.05; done"
                    rm backlog/archive_status/$file.ready
                done
                """
                                .formatted(
                                        member,
                                        count > 1
                                                ? "--archive-async --spool-path=$PWD/spool"
                                                : ""));
        // The backup expires the backlog, so the next variant sends it again.
        Process clients =
                programs.start("clients.log", CLIENTS + " -P 1", Duration.ofDays(1).toSeconds());
        double backup =
                seconds(
                        programs,
                        "nice "
                                + tool.formatted(repository.backupConfig())
                                + " --type=full backup");
        clients.destroy();
        clients.waitFor();
        double latency =
                Double.parseDouble(
                        programs.run(
                                "awk '$6 == \"lat\" { sum += $7; n++ } END { print sum / n }' clients.log"));
        double restore = seconds(programs, member + " --pg1-path=$PWD/restored restore");
        programs.run("rm -r restored");
        return new Result(segments * SEGMENT_MB / archiving, backup, latency, restore);
    }

    private static double seconds(Programs programs, String command)
            throws LabException, IOException, InterruptedException {
        long begun = System.nanoTime();
        programs.run("%s", command);
        return (System.nanoTime() - begun) / 1e9;
    }

    private static double latency(String output) throws LabException {
        Matcher latency = LATENCY.matcher(output);
        if (!latency.find()) {
            throw new LabException("pgbench did not report a latency: " + output);
        }
        return Double.parseDouble(latency.group(1));
    }

    private static void close(Programs programs) {
        try {
            programs.close();
        } catch (IOException e) {
            System.err.println(
                    "benchmarks/run: could not remove "
                            + programs.scratch().directory()
                            + ": "
                            + e);
        }
    }

    private static void say(String format, Object... arguments) {
        System.out.println(String.format(Locale.ROOT, format, arguments));
    }
}
