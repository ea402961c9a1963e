package io.matriarch.benchmark.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.benchmark.rest.RestResults.Way;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabPlan.Product;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RestResultsTest {
    private final RestResults results = new RestResults(Map.of("cores", "2"));

    private List<String> notMet() {
        return results.marks().stream()
                .filter(mark -> !mark.met())
                .map(RestResults.Mark::text)
                .toList();
    }

    @Test
    void whatTheClientsTellIsRead() throws LabException {
        String said = "Failed requests:        0\nRequests per second:    1249.15 [#/sec] (mean)\n";
        List<String> times = new ArrayList<>(List.of("Percentage served,Time in ms"));
        for (int percentage = 0; percentage <= 100; percentage++) {
            times.add(percentage + "," + percentage / 10.0);
        }
        assertThat(Burst.of(said, times)).isEqualTo(new Burst(1249.15, 5.0, 9.9));
        assertThatThrownBy(() -> Burst.of(said + "Non-2xx responses:      3\n", times))
                .hasMessageContaining("some requests failed");
    }

    @Test
    void whatIsSlowerThanPromisedIsTold() {
        Way check = new Way("/primary", true);
        results.add(check, Product.MATRIARCH, new Burst(9000, 0.1, 1));
        results.add(check, Product.PEER, new Burst(1000, 1, 9));
        Way cluster = new Way("/cluster", false);
        results.add(cluster, Product.MATRIARCH, new Burst(1000, 0.1, 6));
        results.add(cluster, Product.PEER, new Burst(1000, 1, 9));
        results.addList(Product.MATRIARCH, 500);
        results.addList(Product.PEER, 1000);

        assertThat(notMet())
                .containsExactly(
                        "/primary, keep-alive: 9.0 times Patroni's throughput (target:"
                                + " at least 10)",
                        "/cluster, new connections: p99 latency 6.0 ms (target: below 5 ms)");
        assertThat(RestText.of(results))
                .contains("| /cluster, new connections | Patroni | 1000 | 1.00 | 9.00 |")
                .contains("`list` of Matriarch: 0.50 s (0.50 to 0.50)")
                .contains("NOT MET: /cluster");
    }

    /** With a connection each most of the time is the machine's, whoever answers. */
    @Test
    void nobodyIsFasterThanTheMachine() {
        Way check = new Way("/primary", false);
        results.add(check, Product.MATRIARCH, new Burst(5000, 0.1, 1));
        results.add(check, Product.PEER, new Burst(1000, 1, 9));
        results.addBare(new Burst(5500, 0.1, 1));
        assertThat(notMet()).isEmpty();
        results.addBare(new Burst(8500, 0.1, 1));
        assertThat(notMet())
                .containsExactly(
                        "/primary, new connections: 5.0 times Patroni's throughput"
                                + " (target: at least 10, or 6.3, which is 90 % of a minimal HTTP"
                                + " server on this machine)");
    }
}
