package io.matriarch.benchmark.rest;

import io.matriarch.benchmark.measuring.Environment;
import io.matriarch.benchmark.measuring.Figures;
import io.matriarch.lab.LabPlan.Product;
import java.util.Locale;

/** The results for people, as Markdown. */
final class RestText {
    private RestText() {}

    static String of(RestResults results) {
        StringBuilder text = new StringBuilder();
        text.append("Medians of all rounds:\n\n")
                .append(
                        "| Endpoint | Product | Requests/s | Median latency, ms | p99"
                                + " latency, ms |\n")
                .append("|---|---|---|---|---|\n");
        results.bursts()
                .forEach(
                        (way, products) ->
                                products.forEach(
                                        (product, bursts) ->
                                                add(
                                                        text,
                                                        "| %s | %s | %.0f | %.2f | %.2f |%n",
                                                        way.title(),
                                                        name(product),
                                                        RestResults.figures(bursts, Burst::rate)
                                                                .median(),
                                                        RestResults.figures(
                                                                        bursts, Burst::medianMillis)
                                                                .median(),
                                                        RestResults.figures(
                                                                        bursts, Burst::tailMillis)
                                                                .median())));
        results.lists()
                .forEach(
                        (product, times) -> {
                            Figures figures = RestResults.figures(times);
                            add(
                                    text,
                                    "%n`list` of %s: %.2f s (%.2f to %.2f)%n",
                                    name(product),
                                    figures.median() / 1000,
                                    figures.min() / 1000,
                                    figures.max() / 1000);
                        });
        text.append('\n');
        for (RestResults.Mark mark : results.marks()) {
            text.append("- ").append(mark.met() ? "met: " : "NOT MET: ");
            text.append(mark.text()).append('\n');
        }
        text.append('\n');
        results.environment()
                .forEach((name, value) -> add(text, "- %s: %s%n", Environment.label(name), value));
        return text.toString();
    }

    private static String name(Product product) {
        return product.title();
    }

    private static void add(StringBuilder text, String format, Object... values) {
        text.append(String.format(Locale.ROOT, format, values));
    }
}
