package io.matriarch.dcs.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.Opening;
import io.matriarch.conformance.proxy.FaultProxy;
import io.matriarch.servers.Ensemble;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every response is late, but early enough for the deadline of its call. */
@Tag("long")
class ZooKeeperSlowResponseTest {
    private static final Duration DELAY = Duration.ofSeconds(2);

    private Ensemble ensemble;
    private List<FaultProxy> proxies;
    private String hosts;
    private Dcs dcs;

    @BeforeEach
    void start() {
        ensemble = Ensemble.start(1, "maxSessionTimeout=60000");
        int port = Integer.parseInt(ensemble.host(0).replaceAll(".*:", ""));
        InetSocketAddress server = new InetSocketAddress("127.0.0.1", port);
        proxies = Stream.generate(() -> FaultProxy.before(server)).limit(3).toList();
        hosts =
                proxies.stream()
                        .map(proxy -> "127.0.0.1:" + proxy.address().getPort())
                        .collect(Collectors.joining(","));
    }

    @AfterEach
    void stop() {
        if (dcs != null) {
            dcs.close();
            proxies.forEach(FaultProxy::close);
        }
        if (ensemble != null) {
            ensemble.close();
        }
    }

    private void open() {
        dcs = Opened.member(Map.of("hosts", hosts), "a", Duration.ofSeconds(60), hint -> {});
    }

    @Test
    void aSessionIsEstablished() {
        proxies.forEach(proxy -> proxy.delayReplies(DELAY));
        open();
        assertThat(dcs.read(Opening.SCOPE, Opening.within(30)).entries()).isEmpty();
    }

    @Test
    void guardedWritesSucceedWithoutNewConnections() {
        open();
        dcs.touch(Opening.replica("a", "{}"), Opening.within(60));
        proxies.forEach(proxy -> proxy.delayReplies(DELAY));
        dcs.read(Opening.SCOPE, Opening.within(30));
        int before = connectionsOpened();
        writeThreeTimes(10);
        assertThat(connectionsOpened()).isEqualTo(before);
    }

    @Test
    void theLeaseOutlivesAReconnection() {
        open();
        dcs.touch(Opening.replica("a", "{}"), Opening.within(60));
        Snapshot free = dcs.read(Opening.SCOPE, Opening.within(60));
        assertThat(dcs.acquire(free, Opening.within(60)).isApplied()).isTrue();
        proxies.forEach(proxy -> proxy.delayReplies(DELAY));
        int before = connectionsOpened();

        Snapshot held = dcs.read(Opening.SCOPE, Opening.within(30));

        assertThat(connectionsOpened()).isGreaterThan(before);
        assertThat(dcs.renew(held, LeaderUpdate.NONE, Opening.within(30)).isApplied()).isTrue();
    }

    private int connectionsOpened() {
        return proxies.stream().mapToInt(FaultProxy::accepted).sum();
    }

    private void writeThreeTimes(double seconds) {
        Guard guard = Guard.absent();
        for (int i = 0; i < 3; i++) {
            Optional<Value> value = Optional.of(Value.of("{\"n\": " + i + "}"));
            Optional<Version> written =
                    dcs.write(EntryKind.SYNC, value, guard, Opening.within(seconds)).applied();
            assertThat(written).isPresent();
            guard = Guard.version(written.get());
        }
    }
}
