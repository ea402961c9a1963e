package io.matriarch.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.DcsDiagnosis;
import io.matriarch.engine.port.DcsDiagnosis.State;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.StoreReport;
import io.matriarch.spi.Ticker;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DcsProbeTest {
    private static DcsProbe probe(Supplier<StoreReport> report) {
        Dcs dcs =
                (Dcs)
                        Proxy.newProxyInstance(
                                Dcs.class.getClassLoader(),
                                new Class<?>[] {Dcs.class},
                                (proxy, method, arguments) -> report.get());
        return new DcsProbe(dcs, true, Ticker.system());
    }

    private static DcsDiagnosis diagnose(DcsProbe probe) {
        CompletableFuture<DcsDiagnosis> result = new CompletableFuture<>();
        probe.diagnose(result::complete);
        return result.orTimeout(60, TimeUnit.SECONDS).join();
    }

    @Test
    void eachCallAsksTheServers() {
        StoreReport report =
                new StoreReport(List.of(StoreReport.Server.silent("a:1", "refused")), List.of());
        DcsProbe probe = probe(() -> report);
        DcsDiagnosis expected =
                new DcsDiagnosis(
                        State.UNREACHABLE,
                        "a:1: refused",
                        true,
                        List.of(StoreReport.Server.silent("a:1", "refused")),
                        List.of(),
                        List.of(),
                        Optional.empty());
        assertThat(diagnose(probe)).isEqualTo(expected);
        assertThat(diagnose(probe)).isEqualTo(expected);
    }

    @Test
    void theErrorOfABackendIsTheEvidence() {
        DcsProbe probe =
                probe(
                        () -> {
                            throw new DcsException.NotApplied("broken");
                        });
        assertThat(diagnose(probe)).isEqualTo(new DcsDiagnosis(State.UNKNOWN, "broken", true));
    }

    @Test
    @Tag("slow")
    void aBackendThatHangsIsNotCalledAgain() {
        AtomicInteger calls = new AtomicInteger();
        CompletableFuture<StoreReport> report = new CompletableFuture<>();
        DcsProbe probe =
                probe(
                        () -> {
                            calls.incrementAndGet();
                            return report.join();
                        });
        assertThat(diagnose(probe).state()).isEqualTo(State.UNKNOWN);
        assertThat(diagnose(probe).state()).isEqualTo(State.UNKNOWN);
        assertThat(calls).hasValue(1);
        report.complete(StoreReport.NOTHING);
    }
}
