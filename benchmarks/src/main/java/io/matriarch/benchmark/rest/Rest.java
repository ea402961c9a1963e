package io.matriarch.benchmark.rest;

import io.matriarch.benchmark.measuring.Environment;
import io.matriarch.lab.Ending;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.LabPlan.Product;
import io.matriarch.lab.MemberFile;
import io.matriarch.lab.ToolRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code benchmarks/run rest}. Both clusters are at rest side by side, and the leader of each is
 * asked in turn, so that a machine that is slower for a while is slower for both.
 */
@Command(
        name = "rest",
        mixinStandardHelpOptions = true,
        description =
                "Measure REST API throughput and latency, and the run time of the list"
                        + " command, for Matriarch and for Patroni.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:all targets were met",
            "1:a target was not met",
            "2:the benchmark failed or is incomplete"
        })
public final class Rest implements Callable<Integer> {
    private static final int CANNOT = 2;
    private static final String CUT_SHORT = "interrupted before the benchmark had finished";
    private static final Duration START = Duration.ofMinutes(3);
    private static final Duration BETWEEN = Duration.ofMillis(100);
    private static final List<String> ROUTES =
            List.of(RestResults.CHECK, "/patroni", "/cluster", "/metrics");

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Rounds per endpoint (default: ${DEFAULT-VALUE}).")
    private int rounds = 5;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Duration of each round in seconds (default: ${DEFAULT-VALUE}).")
    private int seconds = 2;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "Number of concurrent clients (default: ${DEFAULT-VALUE}).")
    private int clients = 4;

    @Option(
            names = "--lists",
            paramLabel = "N",
            description =
                    "Runs of matriarchctl list and of patronictl list (default: ${DEFAULT-VALUE}).")
    private int listings = 15;

    @Option(
            names = "--settle",
            paramLabel = "SECONDS",
            description =
                    "Wait this long after startup before measuring (default: ${DEFAULT-VALUE}).")
    private int settle = 20;

    @Option(
            names = "--json",
            paramLabel = "FILE",
            description = "Also write the results to FILE as JSON.")
    private Optional<Path> json = Optional.empty();

    @Option(names = "--no-peer", description = "Measure only Matriarch, not Patroni.")
    private boolean alone;

    private final Ending ending = new Ending();
    private final Map<Product, Lab> labs = new LinkedHashMap<>();

    /** Made by the command line. */
    public Rest() {}

    @Override
    public Integer call() throws InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::end, "end"));
        try {
            check("--rounds", rounds, 1);
            check("--seconds", seconds, 1);
            check("--clients", clients, 1);
            check("--lists", listings, 1);
            check("--settle", settle, 0);
            if (!Burst.isPossible()) {
                throw new LabException(
                        "ab is not in PATH; run 'dev/provision benchmarks' to install it");
            }
            Map<String, String> environment =
                    Environment.describe(System.getProperty("matriarch.commit", "unknown"));
            environment.put("clients", Integer.toString(clients));
            RestResults results = new RestResults(environment);
            measure(results);
            System.out.print(RestText.of(results));
            if (json.isPresent()) {
                RestJson.write(results, json.get());
            }
            return results.marks().stream().allMatch(RestResults.Mark::met) ? 0 : 1;
        } catch (LabException | IOException e) {
            if (!ending.isTold()) {
                say(e.getMessage());
            }
            return CANNOT;
        }
    }

    private static void check(String option, int value, int least) throws LabException {
        if (value < least) {
            throw new LabException(option + " must be at least " + least + ", but is " + value);
        }
    }

    private void measure(RestResults results) throws LabException, InterruptedException {
        Map<Product, LabMember> leaders = new LinkedHashMap<>();
        for (Product product : products()) {
            Lab lab = prepare(product);
            lab.start();
            leaders.put(product, lab.member(lab.awaitWhole(START).leader().orElseThrow()));
        }
        pause(Duration.ofSeconds(settle));
        try (BareServer bare = new BareServer()) {
            // The first round of all warms up, and is not counted.
            askMembers(leaders, bare.port(), 1, new RestResults(Map.of()));
            askMembers(leaders, bare.port(), rounds, results);
        } catch (IOException e) {
            throw new LabException("the baseline HTTP server failed: " + e.getMessage(), e);
        }
        list(1, new RestResults(Map.of()));
        list(listings, results);
    }

    /** Ending waits for it, so that nothing is left behind that was about to be made. */
    private Lab prepare(Product product) throws LabException {
        LabPlan plan = LabPlan.three().timed(30, 10, 10).of(product);
        synchronized (labs) {
            if (ending.isTold()) {
                throw new LabException(CUT_SHORT);
            }
            Lab lab = Lab.prepare(plan, Path.of(System.getProperty("matriarch.home")));
            labs.put(product, lab);
            return lab;
        }
    }

    private void askMembers(
            Map<Product, LabMember> leaders, int bare, int count, RestResults results)
            throws LabException, InterruptedException {
        List<Product> order = new ArrayList<>(leaders.keySet());
        for (int round = 0; round < count; round++) {
            results.addBare(Burst.of(bare, "/", false, clients, seconds));
            for (String route : ROUTES) {
                for (boolean keep : List.of(false, true)) {
                    for (Product product : order) {
                        int port = leaders.get(product).publicRestPort();
                        results.add(
                                new RestResults.Way(route, keep),
                                product,
                                Burst.of(port, route, keep, clients, seconds));
                        pause(BETWEEN);
                    }
                }
            }
            // Who comes first has no meaning if each does in turn.
            Collections.reverse(order);
        }
    }

    private void list(int count, RestResults results) throws LabException, InterruptedException {
        List<Lab> order = new ArrayList<>(labs.values());
        for (int listing = 0; listing < count; listing++) {
            for (Lab lab : order) {
                results.addList(lab.plan().product(), list(lab));
                pause(BETWEEN);
            }
            Collections.reverse(order);
        }
    }

    private List<Product> products() {
        if (alone) {
            return List.of(Product.MATRIARCH);
        }
        if (Environment.peerVersion().isEmpty()) {
            say("NOT COMPARED: Patroni is not installed; run dev/patroni to install it");
            return List.of(Product.MATRIARCH);
        }
        return List.of(Product.MATRIARCH, Product.PEER);
    }

    private double list(Lab lab) throws LabException, InterruptedException {
        List<String> command = lab.toolOf(lab.plan().product(), "list", MemberFile.SCOPE);
        long before = System.nanoTime();
        ToolRun run = lab.run(command, "");
        double took = (System.nanoTime() - before) / 1e6;
        if (run.code() != 0) {
            throw new LabException("the list command failed: " + run.output().trim());
        }
        return took;
    }

    private void pause(Duration time) throws LabException, InterruptedException {
        if (ending.pause(time)) {
            throw new LabException(CUT_SHORT);
        }
    }

    private void end() {
        ending.tell();
        List<Lab> prepared;
        synchronized (labs) {
            prepared = List.copyOf(labs.values());
        }
        for (Lab lab : prepared) {
            try {
                lab.close();
            } catch (IOException e) {
                say("could not remove " + lab.directory() + ": " + e);
            }
        }
    }

    private static void say(String text) {
        System.err.println("benchmarks/run: " + text);
    }
}
