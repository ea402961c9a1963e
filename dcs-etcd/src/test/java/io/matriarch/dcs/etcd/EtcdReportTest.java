package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.Opening;
import io.matriarch.servers.EtcdCluster;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.StoreReport;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The report counts each voter once, also if the client is configured with only one. */
@Tag("real")
@Tag("long")
class EtcdReportTest {
    @Test
    void reportsServersThatAreDownAndThenTheLostQuorum() throws InterruptedException {
        try (EtcdCluster etcd = EtcdCluster.start(3)) {
            etcd.awaitServing();
            String host = etcd.host(0).replace("127.0.0.1", "localhost");
            try (Dcs dcs = Opened.member(host, "a", hint -> {})) {
                await(dcs, report -> report.servers().size() == 3 && errors(report).isEmpty());
                etcd.kill(2);
                assertThat(await(dcs, report -> errors(report).size() == 1).servers()).hasSize(3);
            }
            etcd.kill(1);
            try (Dcs dcs = Opened.member(etcd.host(0), "a", hint -> {})) {
                String error = "the server has no quorum (no leader)";
                assertThat(await(dcs, report -> errors(report).contains(error)).servers())
                        .allMatch(server -> server.trouble().isPresent());
            }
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
