package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.Opening;
import io.matriarch.conformance.proxy.FaultProxy;
import io.matriarch.servers.EtcdCluster;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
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
class EtcdSlowResponseTest {
    private static final Duration DELAY = Duration.ofSeconds(2);

    private EtcdCluster etcd;
    private List<FaultProxy> proxies;
    private Dcs dcs;

    @BeforeEach
    void start() {
        EtcdCluster.assumeInstalled("etcdctl");
        etcd = EtcdCluster.start(1);
        etcd.awaitQuorum();
        int port = Integer.parseInt(etcd.host(0).replaceAll(".*:", ""));
        InetSocketAddress server = new InetSocketAddress("127.0.0.1", port);
        proxies = Stream.generate(() -> FaultProxy.before(server)).limit(3).toList();
        String hosts =
                proxies.stream()
                        .map(proxy -> "127.0.0.1:" + proxy.address().getPort())
                        .collect(Collectors.joining(","));
        dcs = Opened.patientMember(Map.of("hosts", hosts, "use_proxies", true), "a");
        dcs.read(Opening.SCOPE, Opening.within(60));
        // While the scope is empty, reads search for other etcd clusters on new connections.
        dcs.write(
                EntryKind.INITIALIZE,
                Optional.of(Value.of("1")),
                Guard.absent(),
                Opening.within(60));
        dcs.touch(Opening.replica("a", "{}"), Opening.within(60));
    }

    @AfterEach
    void stop() {
        if (dcs != null) {
            dcs.close();
            proxies.forEach(FaultProxy::close);
        }
        if (etcd != null) {
            etcd.close();
        }
    }

    @Test
    void guardedWritesSucceedWithoutNewConnections() {
        proxies.forEach(proxy -> proxy.delayReplies(DELAY));
        dcs.read(Opening.SCOPE, Opening.within(9));
        int before = connectionsOpened();
        writeThreeTimes(4.5);
        for (int i = 0; i < 3; i++) {
            dcs.read(Opening.SCOPE, Opening.within(4.5));
        }
        assertThat(connectionsOpened()).isEqualTo(before);
    }

    @Test
    void theFirstLateResponseCounts() {
        proxies.forEach(proxy -> proxy.delayReplies(DELAY));
        assertThat(dcs.purge(Opening.within(3)).isApplied()).isTrue();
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
