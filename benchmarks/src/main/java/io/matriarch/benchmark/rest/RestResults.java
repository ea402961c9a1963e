package io.matriarch.benchmark.rest;

import io.matriarch.benchmark.measuring.Figures;
import io.matriarch.lab.LabPlan.Product;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** All that was measured, in the order in which it was. Used by one thread. */
final class RestResults {
    /** Load balancers ask for nothing else, and often. */
    static final String CHECK = "/primary";

    private static final double CHECK_RATIO = 10;
    private static final double TAIL_MILLIS = 5;
    private static final double LIST_RATIO = 0.5;

    /** A server is as fast as its machine from here on: bursts differ by as much. */
    private static final double NEARLY = 0.9;

    /**
     * What is compared.
     *
     * @param keep whether clients keep their connections
     */
    record Way(String route, boolean keep) {
        String title() {
            return route + (keep ? ", keep-alive" : ", new connections");
        }
    }

    /**
     * A claim and whether the figures bear it out.
     *
     * @param text the claim, with the figures
     */
    record Mark(String text, boolean met) {}

    private final Map<String, String> environment;
    private final Map<Way, Map<Product, List<Burst>>> bursts = new LinkedHashMap<>();
    private final Map<Product, List<Double>> lists = new LinkedHashMap<>();
    private final List<Burst> bare = new ArrayList<>();

    /**
     * @param environment names to values
     */
    RestResults(Map<String, String> environment) {
        this.environment = environment;
    }

    void add(Way way, Product product, Burst burst) {
        bursts.computeIfAbsent(way, unknown -> new LinkedHashMap<>())
                .computeIfAbsent(product, unknown -> new ArrayList<>())
                .add(burst);
    }

    /** What the machine can do at most with a connection for each request. */
    void addBare(Burst burst) {
        bare.add(burst);
    }

    /** A run of the tool, in milliseconds. */
    void addList(Product product, double millis) {
        lists.computeIfAbsent(product, unknown -> new ArrayList<>()).add(millis);
    }

    Map<String, String> environment() {
        return environment;
    }

    Map<Way, Map<Product, List<Burst>>> bursts() {
        return bursts;
    }

    Map<Product, List<Double>> lists() {
        return lists;
    }

    static Figures figures(List<Burst> bursts, ToDoubleFunction<Burst> figure) {
        return Figures.of(bursts.stream().mapToDouble(figure).toArray());
    }

    static Figures figures(List<Double> values) {
        return Figures.of(values.stream().mapToDouble(Double::doubleValue).toArray());
    }

    /** What the product promises of itself, as far as it was measured. */
    List<Mark> marks() {
        List<Mark> marks = new ArrayList<>();
        bursts.forEach((way, products) -> addMarks(way, products, marks));
        List<Double> ours = lists.get(Product.MATRIARCH);
        List<Double> peers = lists.get(Product.PEER);
        if (ours != null && peers != null) {
            double ratio = figures(ours).median() / figures(peers).median();
            marks.add(
                    mark(
                            ratio <= LIST_RATIO,
                            "list: %.2f times the run time of patronictl (target: at most %.2f)",
                            ratio,
                            LIST_RATIO));
        }
        return marks;
    }

    private void addMarks(Way way, Map<Product, List<Burst>> products, List<Mark> marks) {
        List<Burst> ours = products.get(Product.MATRIARCH);
        double tail = figures(ours, Burst::tailMillis).median();
        marks.add(
                mark(
                        tail < TAIL_MILLIS,
                        "%s: p99 latency %.1f ms (target: below %.0f ms)",
                        way.title(),
                        tail,
                        TAIL_MILLIS));
        List<Burst> peers = products.get(Product.PEER);
        if (peers != null) {
            double rate = figures(ours, Burst::rate).median();
            double peer = figures(peers, Burst::rate).median();
            double ratio = rate / peer;
            double least = way.route().equals(CHECK) ? CHECK_RATIO : 1;
            if (least > 1 && !way.keep() && !bare.isEmpty()) {
                double most = figures(bare, Burst::rate).median();
                marks.add(
                        mark(
                                ratio >= least || rate >= NEARLY * most,
                                "%s: %.1f times Patroni's throughput (target: at least"
                                        + " %.0f, or %.1f, which is %.0f %% of a minimal HTTP"
                                        + " server on this machine)",
                                way.title(),
                                ratio,
                                least,
                                NEARLY * most / peer,
                                NEARLY * 100));
                return;
            }
            marks.add(
                    mark(
                            ratio >= least,
                            "%s: %.1f times Patroni's throughput (target: at least %.0f)",
                            way.title(),
                            ratio,
                            least));
        }
    }

    private static Mark mark(boolean met, String format, Object... values) {
        return new Mark(String.format(Locale.ROOT, format, values), met);
    }
}
