package io.matriarch.benchmark;

import io.matriarch.benchmark.GeneratedResults.IdleMember;
import io.matriarch.benchmark.GeneratedResults.Outage;
import io.matriarch.benchmark.GeneratedResults.Subject;
import io.matriarch.benchmark.costs.HostUse;
import io.matriarch.benchmark.measuring.ClusterOption;
import io.matriarch.benchmark.measuring.Environment;
import io.matriarch.benchmark.measuring.Health;
import io.matriarch.lab.Ending;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan.Product;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code benchmarks/run generated}. All clusters run side by side, so that a change in the
 * machine's speed affects them alike.
 */
@Command(
        name = "generated",
        mixinStandardHelpOptions = true,
        description =
                "Measure the idle cost and the write outages of a cluster from \"matriarchctl"
                        + " generate cluster\", and of Patroni with TLS, synchronous mode, its"
                        + " shortest lease and an etcd member on each host.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:all targets were met",
            "1:a target was not met",
            "2:the benchmark failed or is incomplete"
        })
final class GeneratedBenchmark implements Callable<Integer> {
    private static final int FAILED = 2;
    private static final Duration DCS_TIMEOUT = Duration.ofMinutes(2);

    /** In the order in which they run. The last round of a lost node can leave that node down. */
    private enum Measurement {
        IDLE,
        BACKEND_KILLED,
        SWITCHOVER,
        POSTMASTER_KILLED,
        DAEMON_STOPPED,
        DCS_OUTAGE,
        NODE_LOST
    }

    @Mixin private ClusterOption kind = new ClusterOption();

    @Mixin private WorkloadOptions workload = new WorkloadOptions();

    @Option(
            names = "--measure",
            paramLabel = "NAME",
            split = ",",
            description =
                    "Comma-separated measurements: idle, backend_killed, switchover,"
                            + " postmaster_killed, daemon_stopped (SIGTERM), dcs_outage (12 s;"
                            + " requires root and nft), node_lost. Default: with --history all but"
                            + " idle, otherwise all but backend_killed and dcs_outage.")
    private List<Measurement> measurements = new ArrayList<>();

    @Option(
            names = "--only",
            paramLabel = "CLUSTER",
            description = "Measure only one cluster: matriarch, baseline or patroni.")
    private Optional<Subject> only = Optional.empty();

    @Option(
            names = "--baseline",
            paramLabel = "DIRECTORY",
            description =
                    "Also measure the distribution in DIRECTORY, with the same configuration and"
                            + " Java runtime. DIRECTORY is not changed.")
    private Optional<Path> baseline = Optional.empty();

    @Option(names = "--no-peer", description = "Do not measure Patroni.")
    private boolean withoutPatroni;

    @Option(
            names = "--settle",
            paramLabel = "SECONDS",
            description = "Wait this long before the idle measurement (default: ${DEFAULT-VALUE}).")
    private int settle = 300;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Duration of the idle measurement (default: ${DEFAULT-VALUE}).")
    private int seconds = 120;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Rounds of each fault (default: ${DEFAULT-VALUE}).")
    private int rounds = 5;

    @Option(
            names = "--logs",
            paramLabel = "DIRECTORY",
            description = "Copy the members' logs to DIRECTORY.")
    private Optional<Path> logs = Optional.empty();

    private final Ending ending = new Ending();
    private final Map<Subject, Contestant> clusters = new EnumMap<>(Subject.class);
    private final Map<Subject, Optional<String>> dcsLeaders = new EnumMap<>(Subject.class);
    private final List<IdleMember> idle = new ArrayList<>();
    private final List<Outage> outages = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::end, "end"));
        try {
            checkOptions();
            Map<String, String> environment =
                    Environment.describe(System.getProperty("matriarch.commit", "unknown"));
            environment.put("database", workload.description());
            startClusters();
            try {
                measure();
            } finally {
                // A failed round does not discard the earlier figures.
                System.out.println(results().text());
                environment.forEach(
                        (key, value) ->
                                System.out.println("- " + Environment.label(key) + ": " + value));
            }
            return results().marks().stream().allMatch(Results.Mark::met) ? 0 : 1;
        } catch (LabException e) {
            if (!ending.isTold()) {
                System.err.println("benchmarks/run: INCOMPLETE RESULTS: " + e.getMessage());
            }
            return FAILED;
        }
    }

    private void checkOptions() throws LabException, InterruptedException {
        if (settle < 0 || seconds < 1 || rounds < 1) {
            throw new LabException(
                    "--seconds and --rounds must be at least 1, and --settle at least 0");
        }
        workload.check();
        if (only.isPresent() && !isSelected(only.get())) {
            throw new LabException(
                    "--only baseline requires --baseline or --baseline-set, and --only patroni excludes --no-peer");
        }
        if (isSelected(Subject.PATRONI) && Environment.peerVersion().isEmpty()) {
            throw new LabException("Patroni is not installed; run dev/patroni, or use --no-peer");
        }
        if (isSelected(Measurement.DCS_OUTAGE)) {
            DcsFirewall.checkAvailable();
        }
    }

    private boolean isSelected(Subject subject) {
        return only.orElse(subject) == subject
                && switch (subject) {
                    case MATRIARCH -> true;
                    case BASELINE -> baseline.isPresent() || workload.changesBaseline();
                    case PATRONI -> !withoutPatroni;
                };
    }

    private boolean isSelected(Measurement measurement) {
        if (!measurements.isEmpty()) {
            return measurements.contains(measurement);
        }
        return switch (measurement) {
            case IDLE -> !workload.hasHistory();
            case BACKEND_KILLED, DCS_OUTAGE -> workload.hasHistory();
            default -> true;
        };
    }

    /** The baseline starts first, so that its JVMs have had at least as long to compile. */
    private void startClusters() throws LabException, InterruptedException {
        Path home = Path.of(System.getProperty("matriarch.home"));
        if (isSelected(Subject.BASELINE)) {
            start(Subject.BASELINE, Product.MATRIARCH, baseline.orElse(home));
        }
        if (isSelected(Subject.MATRIARCH)) {
            start(Subject.MATRIARCH, Product.MATRIARCH, home);
        }
        if (isSelected(Subject.PATRONI)) {
            start(Subject.PATRONI, Product.PEER, home);
        }
    }

    private void start(Subject subject, Product product, Path home)
            throws LabException, InterruptedException {
        // The shutdown hook waits for this lock, so it cannot miss a new cluster.
        synchronized (clusters) {
            if (ending.isTold()) {
                throw new LabException("interrupted while preparing the clusters");
            }
            Lab lab = kind.prepare(product, home);
            Duration loopWait = Duration.ofSeconds(lab.plan().loopWait());
            Map<String, Object> settings =
                    subject == Subject.BASELINE ? workload.baselineSettings() : workload.settings();
            clusters.put(
                    subject,
                    new Contestant(
                            product,
                            lab,
                            new Workload(workload, settings, lab, ending),
                            ending,
                            new Random(),
                            loopWait,
                            WorkloadOptions.isSynchronous(settings, kind.isGenerated())));
        }
        long since = System.nanoTime();
        clusters.get(subject).start();
        long took = Duration.ofNanos(System.nanoTime() - since).toSeconds();
        dcsLeaders.put(subject, awaitDcsLeader(subject));
        System.err.println(subject.title() + ": started in " + took + " s");
    }

    /** The member on whose host the leader of the DCS runs; empty for a separate etcd. */
    private Optional<String> awaitDcsLeader(Subject subject)
            throws LabException, InterruptedException {
        return kind.isGenerated()
                ? Optional.of(clusters.get(subject).lab().awaitDcsLeader(DCS_TIMEOUT))
                : Optional.empty();
    }

    private void measure() throws LabException, InterruptedException {
        for (Measurement measurement : Measurement.values()) {
            if (isSelected(measurement)) {
                switch (measurement) {
                    case IDLE -> measureIdle();
                    case BACKEND_KILLED -> measureOutages(Fault.BACKEND_KILLED);
                    case SWITCHOVER -> measureOutages(Fault.SWITCHOVER);
                    case POSTMASTER_KILLED -> measureOutages(Fault.POSTMASTER_KILLED);
                    case DAEMON_STOPPED -> measureOutages(Fault.DAEMON_STOPPED);
                    case DCS_OUTAGE -> measureOutages(Fault.DCS_OUTAGE);
                    case NODE_LOST -> measureOutages(Fault.NODE_LOST);
                }
            }
        }
    }

    private void measureIdle() throws LabException, InterruptedException {
        Map<Subject, String> primaries = primaries();
        pause(settle);
        Map<LabMember, HostUse> before = readUsage();
        pause(seconds);
        Map<LabMember, HostUse> after = readUsage();
        if (!primaries().equals(primaries)) {
            throw new LabException("a leader changed while the clusters were idle");
        }
        for (Subject subject : clusters.keySet()) {
            Lab lab = clusters.get(subject).lab();
            Optional<String> dcsLeader = awaitDcsLeader(subject);
            dcsLeaders.put(subject, dcsLeader);
            for (LabMember member : lab.members()) {
                idle.add(
                        new IdleMember(
                                subject,
                                member.name().equals(primaries.get(subject)),
                                dcsLeader.equals(Optional.of(member.name())),
                                after.get(member).since(before.get(member))));
            }
        }
    }

    private Map<Subject, String> primaries() throws LabException, InterruptedException {
        Map<Subject, String> primaries = new EnumMap<>(Subject.class);
        for (Subject subject : clusters.keySet()) {
            Lab lab = clusters.get(subject).lab();
            Optional<String> primary = new Health(lab).leaderOfWhole();
            if (primary.isEmpty()) {
                throw new LabException(subject.title() + " is not healthy:\n" + lab.logs());
            }
            primaries.put(subject, primary.get());
        }
        return primaries;
    }

    /** Members of different clusters have different ports, so they are different keys. */
    private Map<LabMember, HostUse> readUsage() throws LabException {
        Map<LabMember, HostUse> usage = new HashMap<>();
        for (Contestant cluster : clusters.values()) {
            cluster.lab().checkDaemons();
            for (LabMember member : cluster.lab().members()) {
                usage.put(member, HostUse.of(cluster.lab(), member.name()));
            }
        }
        return usage;
    }

    private void measureOutages(Fault fault) throws LabException, InterruptedException {
        List<Subject> order = new ArrayList<>(clusters.keySet());
        for (int number = 1; number <= rounds; number++) {
            for (Subject subject : order) {
                Contestant cluster = clusters.get(subject);
                Optional<String> dcsLeader = dcsLeaders.get(subject);
                long since = System.nanoTime();
                Round round;
                if (fault == Fault.NODE_LOST && number == rounds && workload.hasHistory()) {
                    round = cluster.loseNodePermanently();
                } else {
                    round = cluster.round(fault, Optional.empty());
                    // A voter that is still starting would slow the next cluster's round down.
                    dcsLeaders.put(subject, awaitDcsLeader(subject));
                }
                Outage outage =
                        new Outage(subject, dcsLeader.equals(Optional.of(round.primary())), round);
                outages.add(outage);
                System.err.printf(
                        Locale.ROOT,
                        "%-25s %d/%d  %-14s  outage %6.0f ms, recovered in %6.0f ms,"
                                + " %s to %s, %d commits lost, round took %d s%s%s%n",
                        fault.title(),
                        number,
                        rounds,
                        subject.title(),
                        round.outageMillis(),
                        round.healedMillis(),
                        round.primary(),
                        round.successor(),
                        round.lostCommits(),
                        Duration.ofNanos(System.nanoTime() - since).toSeconds(),
                        outage.dcsLeader() ? ", on the DCS leader's host" : "",
                        round.overlapNanos() > 0 ? "  SPLIT-BRAIN" : "");
            }
            Collections.rotate(order, 1);
        }
    }

    private GeneratedResults results() {
        // Matriarch is the first subject, and no target applies without it.
        int lease = clusters.values().iterator().next().lab().plan().ttl();
        return new GeneratedResults(
                Duration.ofSeconds(lease),
                kind.isGenerated(),
                WorkloadOptions.isSynchronous(workload.settings(), kind.isGenerated()),
                workload.hasHistory(),
                idle,
                outages);
    }

    private void pause(int time) throws LabException, InterruptedException {
        if (ending.pause(Duration.ofSeconds(time))) {
            throw new LabException("interrupted before the benchmark had finished");
        }
    }

    private void end() {
        ending.tell();
        synchronized (clusters) {
            clusters.keySet().parallelStream().forEach(it -> close(it, clusters.get(it).lab()));
        }
    }

    private void close(Subject subject, Lab lab) {
        try (lab) {
            if (logs.isPresent()) {
                Benchmark.copyLogs(
                        lab, logs.get().resolve(subject.name().toLowerCase(Locale.ROOT)));
            }
        } catch (IOException e) {
            System.err.println(
                    "benchmarks/run: could not save the logs or remove "
                            + lab.directory()
                            + ": "
                            + e);
        }
    }
}
