package io.matriarch.benchmark.load;

import io.matriarch.benchmark.measuring.Environment;
import io.matriarch.benchmark.measuring.Figures;
import io.matriarch.benchmark.measuring.ShutdownHook;
import io.matriarch.lab.Ending;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.LabPlan.Product;
import io.matriarch.lab.MemberFile;
import io.matriarch.lab.Signals;
import io.matriarch.lab.ToolRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code benchmarks/run managed}. The same cluster under pgbench in turn managed, and in
 * maintenance mode: commits wait for the same standbys both times.
 */
@Command(
        name = "managed",
        mixinStandardHelpOptions = true,
        description =
                "Measure the overhead of managing synchronous replication: compare"
                        + " pgbench in normal operation and in maintenance mode.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:the target was met",
            "1:the target was not met",
            "2:the benchmark failed"
        })
public final class Managed implements Callable<Integer> {
    private static final double MARK = 0.97;
    private static final Duration START = Duration.ofMinutes(3);

    /** A cycle and a write of the configuration. */
    private static final Duration SETTLE = Duration.ofSeconds(5);

    @Option(
            names = "--pairs",
            paramLabel = "N",
            description = "Pairs of runs, one in each mode (default: ${DEFAULT-VALUE}).")
    private int pairs = 10;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Duration of each run in seconds (default: ${DEFAULT-VALUE}).")
    private int seconds = 60;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "Number of pgbench clients (default: ${DEFAULT-VALUE}).")
    private int clients = 8;

    @Option(
            names = "--frozen",
            description =
                    "Also freeze the daemons in maintenance mode, to include their CPU"
                            + " use on this machine in the comparison.")
    private boolean frozen;

    private final Ending ending = new Ending();

    /** Made by the command line. */
    public Managed() {}

    @Override
    public Integer call() throws InterruptedException {
        LabPlan plan =
                LabPlan.three()
                        .timed(30, 10, 10)
                        .customized(
                                (name, yaml) ->
                                        yaml.replace(
                                                "  dcs:\n", "  dcs:\n    synchronous_mode: on\n"));
        try (Lab lab = Lab.prepare(plan, Path.of(System.getProperty("matriarch.home")))) {
            ShutdownHook.register(ending, lab);
            Environment.describe(System.getProperty("matriarch.commit", "unknown"))
                    .forEach(
                            (name, value) ->
                                    System.out.println(
                                            "- " + Environment.label(name) + ": " + value));
            lab.start();
            String leader = lab.awaitWhole(START).leader().orElseThrow();
            PgBench bench = new PgBench(lab, lab.member(leader), clients);
            bench.fill();
            bench.run(Math.min(seconds, 10)); // warms the caches, and is not counted
            return measure(lab, bench) ? 0 : 1;
        } catch (LabException | IOException e) {
            System.err.println("benchmarks/run: " + e.getMessage());
            return 2;
        }
    }

    private boolean measure(Lab lab, PgBench bench)
            throws LabException, IOException, InterruptedException {
        List<Double> ratios = new ArrayList<>();
        List<Double> managedTails = new ArrayList<>();
        List<Double> aloneTails = new ArrayList<>();
        for (int pair = 1; pair <= pairs; pair++) {
            // Who comes first in a pair has no meaning if each does in turn.
            boolean managedFirst = pair % 2 == 1;
            PgBench.Run first = managedFirst ? bench.run(seconds) : alone(lab, bench);
            PgBench.Run second = managedFirst ? alone(lab, bench) : bench.run(seconds);
            PgBench.Run managed = managedFirst ? first : second;
            PgBench.Run alone = managedFirst ? second : first;
            ratios.add(managed.rate() / alone.rate());
            managedTails.add(managed.tailMillis());
            aloneTails.add(alone.tailMillis());
            say(
                    "pair %d/%d: managed %.0f TPS, p99 %.1f ms; paused %.0f TPS, p99 %.1f ms",
                    pair,
                    pairs,
                    managed.rate(),
                    managed.tailMillis(),
                    alone.rate(),
                    alone.tailMillis());
        }
        Figures rate = figures(ratios);
        say(
                "TPS, managed / paused: median %.3f (%.3f to %.3f)",
                rate.median(), rate.min(), rate.max());
        say("p99, managed: %s ms; paused: %s ms", text(managedTails), text(aloneTails));
        return rate.median() >= MARK;
    }

    /** Nothing ends PostgreSQL in maintenance mode, and the names that it awaits stay. */
    private PgBench.Run alone(Lab lab, PgBench bench)
            throws LabException, IOException, InterruptedException {
        pause(lab, true);
        List<LabMember> still = frozen ? lab.members() : List.of();
        for (LabMember member : still) {
            Signals.freeze(lab.daemon(member.name()).pid());
        }
        try {
            return bench.run(seconds);
        } finally {
            for (LabMember member : still) {
                Signals.thaw(lab.daemon(member.name()).pid());
            }
            pause(lab, false);
            lab.awaitWhole(START);
        }
    }

    private void pause(Lab lab, boolean on) throws LabException, InterruptedException {
        List<String> command =
                lab.toolOf(Product.MATRIARCH, on ? "pause" : "resume", "--wait", MemberFile.SCOPE);
        ToolRun run = lab.run(command, "");
        if (run.code() != 0) {
            throw new LabException("could not change maintenance mode: " + run.output().trim());
        }
        if (ending.pause(SETTLE)) {
            throw new LabException("interrupted before the benchmark had finished");
        }
    }

    private static Figures figures(List<Double> values) {
        return Figures.of(values.stream().mapToDouble(Double::doubleValue).toArray());
    }

    private static String text(List<Double> values) {
        Figures all = figures(values);
        return String.format(
                Locale.ROOT, "%.1f (%.1f to %.1f)", all.median(), all.min(), all.max());
    }

    private static void say(String format, Object... values) {
        System.out.printf(Locale.ROOT, format + "%n", values);
    }
}
