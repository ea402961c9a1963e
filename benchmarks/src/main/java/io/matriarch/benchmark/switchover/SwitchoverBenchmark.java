package io.matriarch.benchmark.switchover;

import io.matriarch.benchmark.measuring.ClusterOption;
import io.matriarch.benchmark.measuring.Environment;
import io.matriarch.benchmark.measuring.Figures;
import io.matriarch.benchmark.switchover.FreshCluster.Result;
import io.matriarch.benchmark.switchover.FreshCluster.Trigger;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan.Product;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code benchmarks/run switchover}. Each round starts new clusters, because a planned switchover
 * is usually the first in a daemon's life.
 */
@Command(
        name = "switchover",
        mixinStandardHelpOptions = true,
        description =
                "Measure the write outage and the phases of a switchover in a generated cluster,"
                        + " for Matriarch, Patroni and a bare script without a DCS.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:all targets are met", "1:a target is missed", "2:the benchmark failed"})
public final class SwitchoverBenchmark implements Callable<Integer> {
    private static final String MATRIARCH = "Matriarch";
    private static final String PATRONI = "Patroni";
    private static final String BARE = "Bare script";
    private static final Map<String, Double> TARGETS = Map.of(PATRONI, 0.25, BARE, 2.0);

    @Mixin private ClusterOption kind = new ClusterOption();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Switchovers of each product (default: ${DEFAULT-VALUE}).")
    private int rounds = 10;

    /** A daemon warms up in its first half minute. */
    @Option(
            names = "--settle",
            paramLabel = "SECONDS",
            description = "Wait so long after the clusters are up (default: ${DEFAULT-VALUE}).")
    private int settle = 40;

    @Option(
            names = "--sigterm",
            description = "Stop the leader's daemon instead of requesting a switchover.")
    private boolean sigterm;

    @Option(
            names = "--release",
            paramLabel = "DIRECTORY",
            description =
                    "Also measure the distribution of another release or build in DIRECTORY. Can be repeated.")
    private List<Path> releases = new ArrayList<>();

    @Option(names = "--no-peer", description = "Do not measure Patroni.")
    private boolean withoutPatroni;

    @Option(
            names = "--logs",
            paramLabel = "DIRECTORY",
            description = "Copy the members' logs to DIRECTORY.")
    private Optional<Path> logs = Optional.empty();

    private record Contender(String title, Product product, Path home, Trigger trigger) {}

    private final Map<Contender, Lab> running = new ConcurrentHashMap<>();
    private final Map<String, List<Result>> results = new LinkedHashMap<>();

    /** Made by the command line. */
    public SwitchoverBenchmark() {}

    @Override
    public Integer call() throws InterruptedException {
        if (rounds < 1 || settle < 0) {
            System.err.println(
                    "benchmarks/run: --rounds must be at least 1, and --settle at least 0");
            return 2;
        }
        if (!withoutPatroni && Environment.peerVersion().isEmpty()) {
            System.err.println(
                    "benchmarks/run: Patroni is not installed; run dev/patroni, or use --no-peer");
            return 2;
        }
        Runtime.getRuntime().addShutdownHook(new Thread(this::closeClusters, "end"));
        try {
            Environment.describe(System.getProperty("matriarch.commit", "unknown"))
                    .forEach((name, value) -> say("- %s: %s", Environment.label(name), value));
            List<Contender> contenders = contenders();
            contenders.forEach(contender -> results.put(contender.title(), new ArrayList<>()));
            for (int round = 1; round <= rounds; round++) {
                runRound(round, contenders);
                Collections.rotate(contenders, 1);
            }
        } catch (LabException | IOException | SQLException e) {
            System.err.println("benchmarks/run: " + e.getMessage());
            return 2;
        }
        printTable();
        return printRatios() ? 0 : 1;
    }

    private List<Contender> contenders() {
        Path home = Path.of(System.getProperty("matriarch.home"));
        Trigger trigger = sigterm ? Trigger.SIGTERM : Trigger.REQUEST;
        List<Contender> all = new ArrayList<>();
        all.add(new Contender(MATRIARCH, Product.MATRIARCH, home, trigger));
        releases.forEach(
                other ->
                        all.add(
                                new Contender(
                                        other.toString(), Product.MATRIARCH, other, trigger)));
        if (!withoutPatroni) {
            all.add(new Contender(PATRONI, Product.PEER, home, trigger));
        }
        all.add(new Contender(BARE, Product.MATRIARCH, home, Trigger.BARE_SCRIPT));
        return all;
    }

    private void runRound(int round, List<Contender> contenders)
            throws LabException, IOException, SQLException, InterruptedException {
        for (Contender contender : contenders) {
            running.put(contender, kind.prepare(contender.product(), contender.home()));
            running.get(contender).start();
        }
        Map<Contender, LabMember> primaries = new LinkedHashMap<>();
        for (Contender contender : contenders) {
            primaries.put(contender, cluster(contender).awaitReady());
        }
        Thread.sleep(settle * 1000L);
        for (Contender contender : contenders) {
            Result result = cluster(contender).switchOver(primaries.get(contender));
            results.get(contender.title()).add(result);
            say("%d/%d %-13s outage %5.0f ms", round, rounds, contender.title(), result.outage());
            keepLogs(round, contender);
            // A former primary that rejoins its cluster must not slow the next switchover.
            running.remove(contender).close();
        }
    }

    private FreshCluster cluster(Contender contender) {
        return new FreshCluster(running.get(contender), contender.trigger(), kind.isGenerated());
    }

    private void keepLogs(int round, Contender contender) throws IOException {
        if (logs.isEmpty()) {
            return;
        }
        Path target = logs.get().resolve(round + "-" + contender.title().replaceAll("[ /]", "-"));
        Files.createDirectories(target);
        Lab lab = running.get(contender);
        for (LabMember member : lab.members()) {
            String name = member.name() + ".log";
            Files.copy(
                    lab.directory().resolve(name),
                    target.resolve(name),
                    StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private void printTable() {
        say("%n| Medians in ms | Write outage (min to max) | Shutdown | Handover | Promotion |");
        say("|---|---|---|---|---|");
        for (String title : results.keySet()) {
            Figures outage = figures(title, Result::outage);
            say(
                    "| %s | %.0f (%.0f to %.0f) | %.0f | %.0f | %.0f |",
                    title,
                    outage.median(),
                    outage.min(),
                    outage.max(),
                    figures(title, result -> result.phases().shutdown()).median(),
                    figures(title, result -> result.phases().handover()).median(),
                    figures(title, result -> result.phases().promotion()).median());
        }
        say("");
    }

    /** Returns whether all targets are met. */
    private boolean printRatios() {
        boolean met = true;
        double own = figures(MATRIARCH, Result::outage).median();
        for (String other : results.keySet().stream().skip(1).toList()) {
            double ratio = own / figures(other, Result::outage).median();
            Optional<Double> target = Optional.ofNullable(TARGETS.get(other));
            boolean missed = target.filter(limit -> ratio > limit).isPresent();
            say(
                    "Matriarch / %s: %.2f%s",
                    other,
                    ratio,
                    target.map(
                                    limit ->
                                            " (target: at most "
                                                    + limit
                                                    + (missed ? ", MISSED)" : ", met)"))
                            .orElse(""));
            met &= !missed;
        }
        return met;
    }

    private Figures figures(String title, ToDoubleFunction<Result> value) {
        return Figures.of(results.get(title).stream().mapToDouble(value).toArray());
    }

    private void closeClusters() {
        for (Lab lab : running.values()) {
            try {
                lab.close();
            } catch (IOException e) {
                System.err.println(
                        "benchmarks/run: could not remove "
                                + lab.directory()
                                + ": "
                                + e.getMessage());
            }
        }
    }

    private static void say(String format, Object... arguments) {
        System.out.println(String.format(Locale.ROOT, format, arguments));
    }
}
