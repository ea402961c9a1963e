package io.matriarch.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.Opening;
import io.matriarch.servers.ConsulBinary;
import io.matriarch.servers.ConsulServers;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.StoreReport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The report covers the servers behind the agent. */
@Tag("real")
@Tag("long")
class ConsulReportTest {
    @Test
    void reportsServersThatAreDownAndThenTheLostQuorum() throws InterruptedException {
        try (ConsulServers consul = ConsulServers.start(ConsulBinary.newest(), 3);
                Dcs dcs = Opened.reader(Map.of("host", consul.host(consul.agent())))) {
            assertThat(await(dcs, report -> errors(report).isEmpty()).problems()).isEmpty();
            consul.kill(2);
            assertThat(await(dcs, report -> !report.problems().isEmpty()).problems())
                    .singleElement()
                    .asString()
                    .contains("Consul loses its quorum if one more fails");
            consul.kill(1);
            List<String> expected = List.of("the Consul servers have no quorum (no leader)");
            await(dcs, report -> errors(report).equals(expected));
        }
    }

    private static List<String> errors(StoreReport report) {
        return report.servers().stream().flatMap(server -> server.trouble().stream()).toList();
    }

    private static StoreReport await(Dcs dcs, Predicate<StoreReport> condition)
            throws InterruptedException {
        Deadline deadline = Opening.within(60);
        StoreReport report = dcs.report(Opening.within(5));
        while (!condition.test(report) && !deadline.passed()) {
            TimeUnit.MILLISECONDS.sleep(200);
            report = dcs.report(Opening.within(5));
        }
        assertThat(report).matches(condition);
        return report;
    }
}
