package io.matriarch.benchmark.sites;

import io.matriarch.benchmark.measuring.Environment;
import io.matriarch.benchmark.measuring.Figures;
import io.matriarch.lab.Ending;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.SiteClients;
import io.matriarch.lab.TwoSites;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code benchmarks/run sites}. Both sites are on this machine, and the way between them is long.
 */
@Command(
        name = "sites",
        mixinStandardHelpOptions = true,
        description =
                "Measure the write outage of a planned switchover from a primary"
                        + " cluster to a standby cluster and back.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:no lost commits and no split-brain",
            "1:commits were lost, or both clusters accepted writes at the same time",
            "2:the benchmark failed or is incomplete"
        })
public final class Moves implements Callable<Integer> {
    /** As in the other measurements of outages. */
    private static final LabPlan PLAN = LabPlan.three().timed(30, 10, 10);

    private static final Duration PACE = Duration.ofMillis(5);

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description =
                    "Rounds, each a switchover to the standby cluster and back"
                            + " (default: ${DEFAULT-VALUE}).")
    private int rounds = 10;

    @Option(
            names = "--delay",
            paramLabel = "MS",
            description = "One-way network delay between the clusters (default: ${DEFAULT-VALUE}).")
    private int delay = 20;

    private final Ending ending = new Ending();
    private final List<Double> outages = new ArrayList<>();
    private int together;

    /** Made by the command line. */
    public Moves() {}

    @Override
    public Integer call() throws InterruptedException {
        try (TwoSites sites = prepare()) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> end(sites), "end"));
            Environment.describe(System.getProperty("matriarch.commit", "unknown"))
                    .forEach((name, value) -> say("- %s: %s", Environment.label(name), value));
            sites.start();
            return measure(sites) ? 0 : 1;
        } catch (LabException | IOException e) {
            if (!ending.isTold()) {
                System.err.println("benchmarks/run: " + e.getMessage());
            }
            return 2;
        }
    }

    private TwoSites prepare() throws LabException {
        if (rounds < 1 || delay < 0) {
            throw new LabException("--rounds must be at least 1, and --delay at least 0");
        }
        return TwoSites.prepare(
                PLAN, Path.of(System.getProperty("matriarch.home")), Duration.ofMillis(delay));
    }

    private void end(TwoSites sites) {
        ending.tell();
        try {
            sites.close();
        } catch (IOException e) {
            System.err.println(
                    "benchmarks/run: could not remove the files of the two clusters: " + e);
        }
    }

    private boolean measure(TwoSites sites) throws LabException, InterruptedException {
        long lost;
        try (SiteClients clients = SiteClients.start(sites, PACE)) {
            Random phases = new Random();
            for (int round = 1; round <= rounds; round++) {
                // No phase of the members' loops is a lucky one.
                pause(phases.nextLong(PLAN.loopWait() * 1000L));
                move(round, "to the second cluster", sites, clients, sites.first(), sites.second());
                pause(phases.nextLong(PLAN.loopWait() * 1000L));
                move(round, "back to the first", sites, clients, sites.second(), sites.first());
            }
            lost = clients.lost(sites.first());
        }
        Figures all = Figures.of(outages.stream().mapToDouble(Double::doubleValue).toArray());
        say(
                "write outage of %d switchovers, %d ms one-way delay: median %.1f s (%.1f to %.1f)",
                all.count(), delay, all.median(), all.min(), all.max());
        say("lost commits: %d; switchovers with split-brain: %d", lost, together);
        return lost == 0 && together == 0;
    }

    private void move(
            int round, String where, TwoSites sites, SiteClients clients, Lab from, Lab to)
            throws LabException, InterruptedException {
        long begun = System.nanoTime();
        sites.move(from, to);
        long whole = System.nanoTime();
        double outage = clients.ledger().outageNanos(begun, whole) / 1e9;
        outages.add(outage);
        together += clients.ledger().overlapNanos(begun, whole) > 0 ? 1 : 0;
        say(
                "round %d/%d, %s: outage %.1f s, both clusters recovered in %.1f s",
                round, rounds, where, outage, (whole - begun) / 1e9);
    }

    private void pause(long millis) throws LabException, InterruptedException {
        if (ending.pause(Duration.ofMillis(millis))) {
            throw new LabException("interrupted before the benchmark had finished");
        }
    }

    private static void say(String format, Object... values) {
        System.out.printf(Locale.ROOT, format + "%n", values);
    }
}
