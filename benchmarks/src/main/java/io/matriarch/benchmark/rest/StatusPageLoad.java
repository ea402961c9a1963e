package io.matriarch.benchmark.rest;

import io.matriarch.benchmark.measuring.Environment;
import io.matriarch.benchmark.measuring.Figures;
import io.matriarch.benchmark.measuring.ShutdownHook;
import io.matriarch.lab.Ending;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code benchmarks/run status-page}. Each round measures {@code /primary} with and without open
 * pages, in alternating order, so that a machine that is slow for a while affects both.
 */
@Command(
        name = "status-page",
        mixinStandardHelpOptions = true,
        description = "Measure by how much open status pages raise the p99 latency of /primary.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:the latency rose by less than half",
            "1:it rose by half or more",
            "2:the benchmark failed or is incomplete"
        })
public final class StatusPageLoad implements Callable<Integer> {
    private static final double TARGET = 1.5;
    private static final int HEALTH_CHECK_CLIENTS = 4;
    private static final Duration START = Duration.ofMinutes(3);

    @Option(
            names = "--pages",
            paramLabel = "N",
            description = "Number of open pages (default: ${DEFAULT-VALUE}).")
    private int pages = 50;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Number of rounds (default: ${DEFAULT-VALUE}).")
    private int rounds = 9;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE}).")
    private int seconds = 6;

    private final Ending ending = new Ending();

    @Override
    public Integer call() throws InterruptedException {
        try {
            if (pages < 1 || rounds < 1 || seconds < 1) {
                throw new LabException("--pages, --rounds and --seconds must be at least 1");
            }
            if (!Burst.isPossible()) {
                throw new LabException(
                        "ab is not in PATH; run 'dev/provision benchmarks' to install it");
            }
            Environment.describe(System.getProperty("matriarch.commit", "unknown"))
                    .forEach(
                            (key, value) ->
                                    System.out.println(Environment.label(key) + ": " + value));
            return run() < TARGET ? 0 : 1;
        } catch (LabException | IOException e) {
            if (!ending.isTold()) {
                System.err.println("benchmarks/run: " + e.getMessage());
            }
            return 2;
        }
    }

    private double run() throws LabException, IOException, InterruptedException {
        Path home = Path.of(System.getProperty("matriarch.home"));
        try (Lab lab = Lab.prepare(LabPlan.three().timed(30, 10, 10), home)) {
            ShutdownHook.register(ending, lab);
            lab.start();
            return compare(
                    lab.member(lab.awaitWhole(START).leader().orElseThrow()).publicRestPort());
        }
    }

    /** Prints each round, and returns the median ratio. */
    private double compare(int port) throws LabException, InterruptedException {
        p99(port, pages); // warms up
        double[] ratios = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            boolean pagesFirst = round % 2 == 1;
            double first = p99(port, pagesFirst ? pages : 0);
            double second = p99(port, pagesFirst ? 0 : pages);
            double with = pagesFirst ? first : second;
            double without = pagesFirst ? second : first;
            ratios[round] = with / without;
            System.out.printf(
                    Locale.ROOT,
                    "p99 latency of /primary: %.2f ms without pages, %.2f ms with %d, ratio %.2f%n",
                    without,
                    with,
                    pages,
                    ratios[round]);
        }
        Figures ratio = Figures.of(ratios);
        System.out.printf(
                Locale.ROOT,
                "median ratio %.2f (%.2f to %.2f); target: below %.1f; %s%n",
                ratio.median(),
                ratio.min(),
                ratio.max(),
                TARGET,
                ratio.median() < TARGET ? "met" : "NOT MET");
        return ratio.median();
    }

    /** Each health check opens a new connection, as a load balancer does. */
    private double p99(int port, int openPages) throws LabException, InterruptedException {
        PageClients clients = new PageClients(port, openPages);
        try {
            return Burst.of(port, "/primary", false, HEALTH_CHECK_CLIENTS, seconds).tailMillis();
        } finally {
            clients.stop();
        }
    }
}
