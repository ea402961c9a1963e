package io.matriarch.benchmark;

import io.matriarch.benchmark.backup.BackupBenchmark;
import io.matriarch.benchmark.commands.CommandsBenchmark;
import io.matriarch.benchmark.costs.CatalogBenchmark;
import io.matriarch.benchmark.costs.Costs;
import io.matriarch.benchmark.load.Managed;
import io.matriarch.benchmark.measuring.Environment;
import io.matriarch.benchmark.rest.Rest;
import io.matriarch.benchmark.rest.StatusPageLoad;
import io.matriarch.benchmark.sites.Moves;
import io.matriarch.benchmark.switchover.SwitchoverBenchmark;
import io.matriarch.benchmark.upgrade.RestoreBenchmark;
import io.matriarch.benchmark.upgrade.UpgradeBenchmark;
import io.matriarch.lab.Ending;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.LabPlan.Product;
import io.matriarch.lab.LabPlan.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code benchmarks/run}. Both clusters stand idle side by side and are hurt in turn, so that a
 * machine that is slower for a while is slower for both.
 */
@Command(
        name = "benchmarks/run",
        mixinStandardHelpOptions = true,
        subcommands = {
            BackupBenchmark.class,
            CatalogBenchmark.class,
            CommandsBenchmark.class,
            Costs.class,
            GeneratedBenchmark.class,
            Managed.class,
            Moves.class,
            Rest.class,
            StatusPageLoad.class,
            SwitchoverBenchmark.class,
            UpgradeBenchmark.class,
            RestoreBenchmark.class
        },
        description =
                "Measure the write outage that clients see after a fault, for Matriarch"
                        + " and for Patroni with the same settings.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:all targets were met",
            "1:a target was not met",
            "2:the benchmark failed or is incomplete"
        })
public final class Benchmark implements Callable<Integer> {
    private static final int TTL = 30;
    private static final int LOOP_WAIT = 10;
    private static final int RETRY_TIMEOUT = 10;
    private static final int CANNOT = 2;
    private static final Set<Store> STORES = Set.of(Store.ETCD3, Store.CONSUL, Store.ZOOKEEPER);

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description =
                    "Rounds of each fault that does not wait for the lease to expire"
                            + " (default: ${DEFAULT-VALUE}).")
    private int rounds = 5;

    @Option(
            names = "--lost-rounds",
            paramLabel = "N",
            description =
                    "Rounds of node_lost, store_back and store_thawed"
                            + " (default: ${DEFAULT-VALUE}).")
    private int lostRounds = 2;

    @Option(
            names = "--dcs",
            paramLabel = "DCS",
            description =
                    "etcd3 (default), consul or zookeeper. The node_lost fault requires etcd3.")
    private Store store = Store.ETCD3;

    @Option(
            names = "--faults",
            paramLabel = "FAULT",
            split = ",",
            description =
                    "Comma-separated faults: switchover, postmaster_killed,"
                            + " daemon_stopped (SIGTERM), node_lost,"
                            + " store_back (DCS killed and restarted), store_thawed (DCS frozen"
                            + " and resumed), standby_killed, standby_frozen (default: all that"
                            + " the other options allow).")
    private List<Fault> faults = new ArrayList<>();

    @Option(
            names = "--json",
            paramLabel = "FILE",
            description = "Also write the results to FILE as JSON.")
    private Optional<Path> json = Optional.empty();

    @Option(
            names = "--logs",
            paramLabel = "DIRECTORY",
            description = "Copy the members' logs to DIRECTORY.")
    private Optional<Path> logs = Optional.empty();

    @Option(names = "--no-peer", description = "Measure only Matriarch, not Patroni.")
    private boolean alone;

    @Option(
            names = "--synchronous",
            description =
                    "Turn synchronous_mode on. Required for standby_killed and standby_frozen.")
    private boolean synchronous;

    @Option(
            names = "--short-ttl",
            paramLabel = "SECONDS",
            description =
                    "Set short_ttl for Matriarch. Patroni has no such setting and keeps ttl "
                            + TTL
                            + ".")
    private Optional<Integer> shortTtl = Optional.empty();

    @Option(
            names = "--seed",
            paramLabel = "N",
            description =
                    "Random seed for fault timing and switchover candidates (default:"
                            + " the current time).")
    private long seed = System.currentTimeMillis();

    private final Ending ending = new Ending();
    private final List<Round> done = new ArrayList<>();
    private boolean cutShort;

    private Benchmark() {}

    /** Ends with a code as listed above, after one sentence on standard error if it cannot run. */
    public static void main(String[] arguments) {
        System.exit(
                new CommandLine(new Benchmark())
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .execute(arguments));
    }

    @Override
    public Integer call() throws InterruptedException {
        List<Lab> labs = new ArrayList<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(labs), "end"));
        try {
            checkOptions();
            Map<String, String> environment =
                    Environment.describe(System.getProperty("matriarch.commit", "unknown"));
            environment.put("settings", settings());
            Results results = measure(prepare(labs), environment);
            System.out.print(ResultsText.of(results));
            if (json.isPresent()) {
                ResultsJson.write(results, json.get());
            }
            if (cutShort) {
                return CANNOT;
            }
            return results.marks().stream().allMatch(Results.Mark::met) ? 0 : 1;
        } catch (LabException | IOException e) {
            if (!ending.isTold()) {
                System.err.println("benchmarks/run: " + e.getMessage());
            }
            return CANNOT;
        }
    }

    private void checkOptions() throws LabException {
        if (!STORES.contains(store)) {
            throw new LabException("--dcs must be etcd3, consul or zookeeper");
        }
        for (Fault fault : faults) {
            Optional<String> missingOption = missingOption(fault);
            if (missingOption.isPresent()) {
                throw new LabException(
                        "the fault " + fault.key() + " requires " + missingOption.get());
            }
        }
    }

    /** The option without which a fault cannot be measured. */
    private Optional<String> missingOption(Fault fault) {
        if (fault == Fault.BACKEND_KILLED || fault == Fault.DCS_OUTAGE) {
            return Optional.of("the command \"generated\"");
        }
        if (fault.ofStandby() && !synchronous) {
            return Optional.of("--synchronous");
        }
        // No other store tells how old the lease is.
        return fault == Fault.NODE_LOST && store != Store.ETCD3
                ? Optional.of("--dcs etcd3")
                : Optional.empty();
    }

    private String settings() {
        return String.format(
                Locale.ROOT,
                "%s, ttl %d%s, loop_wait %d, retry_timeout %d, synchronous_mode %s, seed %d",
                store.name().toLowerCase(Locale.ROOT),
                TTL,
                shortTtl.map(ttl -> " (Matriarch: short_ttl " + ttl + ")").orElse(""),
                LOOP_WAIT,
                RETRY_TIMEOUT,
                synchronous ? "on" : "off",
                seed);
    }

    private List<Contestant> prepare(List<Lab> labs) throws LabException {
        List<Product> products = new ArrayList<>(List.of(Product.MATRIARCH));
        if (alone) {
            say("NOT COMPARED: --no-peer was given");
        } else if (Environment.peerVersion().isEmpty()) {
            say("NOT COMPARED: Patroni is not installed; run dev/patroni to install it");
        } else {
            products.add(Product.PEER);
        }
        Path home = Path.of(System.getProperty("matriarch.home"));
        LabPlan plan = LabPlan.three().on(store).timed(TTL, LOOP_WAIT, RETRY_TIMEOUT);
        String more =
                (synchronous ? "    synchronous_mode: on\n" : "")
                        + shortTtl.map(ttl -> "    short_ttl: " + ttl + "\n").orElse("");
        plan = plan.customized((name, yaml) -> yaml.replace("  dcs:\n", "  dcs:\n" + more));
        List<Contestant> contestants = new ArrayList<>();
        for (Product product : products) {
            Lab lab;
            // Ending waits for it, so that nothing is left behind that was about to be made.
            synchronized (labs) {
                if (ending.isTold()) {
                    throw new LabException("interrupted while preparing the clusters");
                }
                lab = Lab.prepare(plan.of(product), home);
                labs.add(lab);
            }
            contestants.add(
                    new Contestant(
                            product,
                            lab,
                            new Workload(new WorkloadOptions(), Map.of(), lab, ending),
                            ending,
                            new Random(seed),
                            Duration.ofSeconds(LOOP_WAIT),
                            synchronous));
        }
        return contestants;
    }

    private Results measure(List<Contestant> contestants, Map<String, String> environment)
            throws LabException, InterruptedException {
        List<Map<String, String>> servers = new ArrayList<>();
        for (Contestant contestant : contestants) {
            say("starting the " + contestant.product().title() + " cluster");
            contestant.start();
            servers.add(ServerSettings.of(contestant));
        }
        List<String> differences =
                servers.size() == 2
                        ? ServerSettings.differences(servers.get(0), servers.get(1))
                        : List.of();
        try {
            runRounds(contestants);
        } catch (LabException e) {
            if (ending.isTold()) {
                throw e;
            }
            // What was measured before it is not lost.
            say("benchmarks/run: INCOMPLETE RESULTS: " + e.getMessage());
            cutShort = true;
        }
        return new Results(environment, differences, List.copyOf(done));
    }

    private void runRounds(List<Contestant> contestants) throws LabException, InterruptedException {
        Random phases = new Random(seed);
        for (Fault fault : Fault.values()) {
            if (missingOption(fault).isPresent() || !(faults.isEmpty() || faults.contains(fault))) {
                continue;
            }
            int count = fault.takesLong() ? lostRounds : rounds;
            for (int i = 1; i <= count; i++) {
                // The same for both, and before the next renewal.
                Duration leaseAge = Duration.ofMillis(phases.nextLong(LOOP_WAIT * 900L));
                for (Contestant contestant : contestants) {
                    note(i, count, contestant.round(fault, Optional.of(leaseAge)));
                }
                // Who comes first in a pair has no meaning if each does in turn.
                Collections.reverse(contestants);
            }
        }
    }

    private void note(int number, int count, Round round) {
        done.add(round);
        say(
                String.format(
                        Locale.ROOT,
                        "%-27s %d/%d  %-9s  %s to %s  outage %6.0f ms, recovered in %6.0f ms%s",
                        round.fault().title(),
                        number,
                        count,
                        round.product().title(),
                        round.primary(),
                        round.successor(),
                        round.outageMillis(),
                        round.healedMillis(),
                        round.overlapNanos() > 0 ? "  SPLIT-BRAIN" : ""));
    }

    private static void say(String text) {
        System.err.println(text);
    }

    private void end(List<Lab> labs) {
        ending.tell();
        synchronized (labs) {
            for (Lab lab : labs) {
                try {
                    if (logs.isPresent()) {
                        String product = lab.plan().product().name().toLowerCase(Locale.ROOT);
                        copyLogs(lab, logs.get().resolve(product));
                    }
                    lab.close();
                } catch (IOException e) {
                    say(
                            "benchmarks/run: could not save the logs or remove "
                                    + lab.directory()
                                    + ": "
                                    + e);
                }
            }
        }
    }

    static void copyLogs(Lab lab, Path target) throws IOException {
        Files.createDirectories(target);
        try (var files = Files.newDirectoryStream(lab.directory(), "*.log")) {
            for (Path file : files) {
                Files.copy(
                        file,
                        target.resolve(file.getFileName()),
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
