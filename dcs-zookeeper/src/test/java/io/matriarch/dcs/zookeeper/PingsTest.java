package io.matriarch.dcs.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.backend.ResponseTime;
import io.matriarch.conformance.Opening;
import io.matriarch.servers.Ensemble;
import io.matriarch.spi.Section;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long a leader may be silent towards its followers. */
@Tag("long")
class PingsTest {
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final Connection.Observer UNHEARD =
            new Connection.Observer() {
                @Override
                public void connected(Live live, boolean newSession) {}

                @Override
                public void changed() {}
            };

    @ParameterizedTest
    @CsvSource({"2, 500", "6, 1500", "8, 2000", "30, 7500"})
    void aSessionIsTwoTicksAtLeastSoThatAQuarterOfItIsAPing(int granted, long millis) {
        try (Pings pings = new Pings()) {
            assertThat(pings.within(Duration.ofSeconds(granted)).toMillis()).isEqualTo(millis);
        }
    }

    @ParameterizedTest
    @CsvSource({"200, 2000", "3000, 2000", "4000, 2500", "6000, 3500"})
    @Tag("real")
    void theTickOfTheServersIsAskedFor(int tick, long millis) {
        try (Ensemble servers = Ensemble.start(1, "tickTime=" + tick)) {
            ZooKeeperSettings settings =
                    ZooKeeperSettings.of(
                            new Section("zookeeper", Map.of("hosts", servers.hosts())));
            assertThat(learned(settings).toMillis()).isEqualTo(millis);
        }
    }

    /** What a connection counts with once it has asked. */
    private static Duration learned(ZooKeeperSettings settings) {
        Connection.Terms terms = new Connection.Terms(TTL, Duration.ofSeconds(1));
        TlsStores tls = new TlsStores(settings);
        try (Pings pings = new Pings();
                Connection connection =
                        new Connection(
                                settings,
                                tls,
                                terms,
                                pings,
                                new ResponseTime(Opening.TICKER),
                                Opening.TICKER,
                                false,
                                UNHEARD)) {
            Duration unknown = pings.within(TTL);
            connection.start();
            connection.revive();
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
            while (pings.within(TTL).equals(unknown)) {
                assertThat(System.nanoTime() - end).as("no answer").isNegative();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            }
            Live live = connection.live().orElseThrow();
            return Duration.ofNanos(live.pingNanos());
        } finally {
            tls.close();
        }
    }
}
