package io.matriarch.benchmark.commands;

import io.matriarch.benchmark.commands.CommandTimes.Tool;
import io.matriarch.benchmark.measuring.Environment;
import io.matriarch.lab.Ending;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.LabPlan.Product;
import io.matriarch.lab.MemberFile;
import io.matriarch.lab.ToolRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code benchmarks/run commands}. The tools take turns, so that a change in the machine's speed
 * affects them alike.
 */
@Command(
        name = "commands",
        mixinStandardHelpOptions = true,
        description = {
            "Measure the run time of list, show-config and explain on a cluster from \"matriarchctl"
                    + " generate cluster\", and of patronictl on Patroni with TLS and etcd.",
            "Then measure apply with nothing to do, on a cluster of one member. There, ssh and"
                    + " systemctl are stubs, so the time for SSH connections is not included."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:all targets were met",
            "1:a target was not met",
            "2:the benchmark failed or is incomplete"
        })
public final class CommandsBenchmark implements Callable<Integer> {
    private static final int FAILED = 2;
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration BETWEEN_RUNS = Duration.ofMillis(100);
    private static final String EXPLAIN = "explain";
    private static final String INTERRUPTED = "interrupted before the benchmark had finished";

    private interface Run {
        void execute() throws LabException, IOException, InterruptedException;
    }

    private interface LabFactory {
        Lab prepare() throws LabException;
    }

    @Option(
            names = "--baseline",
            paramLabel = "DIRECTORY",
            description =
                    "Also measure the matriarchctl of the distribution in DIRECTORY, with the same"
                            + " Java runtime. DIRECTORY is not changed.")
    private Optional<Path> baseline = Optional.empty();

    @Option(names = "--no-peer", description = "Do not measure Patroni.")
    private boolean withoutPatroni;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Runs of each command and tool (default: ${DEFAULT-VALUE}).")
    private int rounds = 9;

    @Option(
            names = "--settle",
            paramLabel = "SECONDS",
            description = "Wait this long after the clusters start (default: ${DEFAULT-VALUE}).")
    private int settle = 10;

    private final Ending ending = new Ending();
    private final List<Lab> labs = new ArrayList<>();
    private final CommandTimes times = new CommandTimes();

    /** For picocli. */
    public CommandsBenchmark() {}

    @Override
    public Integer call() throws InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::end, "end"));
        try {
            if (rounds < 1 || settle < 0) {
                throw new LabException("--rounds must be at least 1, and --settle at least 0");
            }
            if (!withoutPatroni && Environment.peerVersion().isEmpty()) {
                throw new LabException(
                        "Patroni is not installed; run dev/patroni, or use --no-peer");
            }
            Map<String, String> environment =
                    Environment.describe(System.getProperty("matriarch.commit", "unknown"));
            Path home = Path.of(System.getProperty("matriarch.home"));
            try {
                measureReading(home);
                closeLabs();
                measureApply(home);
            } finally {
                // A failed run does not discard the earlier figures.
                System.out.println(times.text());
                environment.forEach(
                        (key, value) ->
                                System.out.println("- " + Environment.label(key) + ": " + value));
            }
            return times.meetsTargets() ? 0 : 1;
        } catch (LabException | IOException e) {
            if (!ending.isTold()) {
                System.err.println("benchmarks/run: INCOMPLETE RESULTS: " + e.getMessage());
            }
            return FAILED;
        }
    }

    /** The baseline reads the same cluster as this build. */
    private void measureReading(Path home) throws LabException, IOException, InterruptedException {
        Lab ours = start(Product.MATRIARCH, home);
        Optional<Lab> patroni =
                withoutPatroni ? Optional.empty() : Optional.of(start(Product.PEER, home));
        pause(Duration.ofSeconds(settle));
        for (String command : List.of(CommandTimes.LIST, "show-config", EXPLAIN)) {
            Map<Tool, Run> runs = new EnumMap<>(Tool.class);
            List<String> line = ours.toolOf(Product.MATRIARCH, command, MemberFile.SCOPE);
            runs.put(Tool.MATRIARCHCTL, () -> run(ours, line));
            if (baseline.isPresent()) {
                List<String> other = new ArrayList<>(line);
                other.set(0, baseline.get().resolve("bin/matriarchctl").toString());
                runs.put(Tool.BASELINE, () -> run(ours, other));
            }
            if (patroni.isPresent() && !command.equals(EXPLAIN)) {
                List<String> other = patroni.get().toolOf(Product.PEER, command, MemberFile.SCOPE);
                runs.put(Tool.PATRONICTL, () -> run(patroni.get(), other));
            }
            measure(command, runs);
        }
    }

    /** Each build gets its own cluster, because builds can generate different files. */
    private void measureApply(Path home) throws LabException, IOException, InterruptedException {
        Map<Tool, Run> runs = new EnumMap<>(Tool.class);
        if (baseline.isPresent()) {
            runs.put(Tool.BASELINE, install(baseline.get())::apply);
        }
        runs.put(Tool.MATRIARCHCTL, install(home)::apply);
        pause(Duration.ofSeconds(settle));
        measure(CommandTimes.APPLY, runs);
    }

    /** Round 0 fills the page cache and warms the servers up. It is not counted. */
    private void measure(String command, Map<Tool, Run> runs)
            throws LabException, IOException, InterruptedException {
        System.err.println("measuring " + command);
        List<Tool> order = new ArrayList<>(runs.keySet());
        for (int round = 0; round <= rounds; round++) {
            for (Tool tool : order) {
                pause(BETWEEN_RUNS);
                long start = System.nanoTime();
                runs.get(tool).execute();
                if (round > 0) {
                    times.add(command, tool, (System.nanoTime() - start) / 1e6);
                }
            }
            Collections.rotate(order, 1);
        }
    }

    private static void run(Lab lab, List<String> line) throws LabException, InterruptedException {
        ToolRun run = lab.run(line, "");
        if (run.code() != 0) {
            throw new LabException(String.join(" ", line) + " failed: " + run.output().strip());
        }
    }

    private Lab start(Product product, Path home) throws LabException, InterruptedException {
        Lab lab = prepare(() -> Lab.prepareWithTls(product, home));
        lab.start();
        lab.awaitWhole(START_TIMEOUT);
        return lab;
    }

    private StubbedHost install(Path home) throws LabException, IOException, InterruptedException {
        LabPlan plan = LabPlan.three().on(LabPlan.Store.RAFT);
        StubbedHost host = new StubbedHost(prepare(() -> Lab.prepare(plan, home)));
        host.install();
        return host;
    }

    /** The shutdown hook waits for this lock, so it cannot miss a new cluster. */
    private synchronized Lab prepare(LabFactory factory) throws LabException {
        if (ending.isTold()) {
            throw new LabException(INTERRUPTED);
        }
        Lab lab = factory.prepare();
        labs.add(lab);
        return lab;
    }

    private void pause(Duration time) throws LabException, InterruptedException {
        if (ending.pause(time)) {
            throw new LabException(INTERRUPTED);
        }
    }

    private void end() {
        ending.tell();
        closeLabs();
    }

    private synchronized void closeLabs() {
        for (Lab lab : labs) {
            try {
                lab.close();
            } catch (IOException e) {
                System.err.println(
                        "benchmarks/run: could not remove " + lab.directory() + ": " + e);
            }
        }
        labs.clear();
    }
}
