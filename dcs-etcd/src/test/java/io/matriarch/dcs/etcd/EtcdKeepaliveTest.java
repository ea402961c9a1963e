package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.KV;
import io.matriarch.servers.EtcdCluster;
import io.matriarch.spi.Section;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** etcd closes a connection without open streams when it receives the fourth ping on it. */
@Tag("long")
@Tag("real")
class EtcdKeepaliveTest {
    /** The shortest interval that gRPC allows. */
    private static final Duration PING_INTERVAL = Duration.ofSeconds(10);

    @Test
    void etcdDoesNotCloseAnIdleConnection() throws Exception {
        List<String> grpcLog = new CopyOnWriteArrayList<>();
        Logger grpc = Logger.getLogger("io.grpc.netty.NettyClientHandler");
        grpc.setFilter(line -> grpcLog.add(line.getMessage()));
        try (EtcdCluster etcd = EtcdCluster.start(1)) {
            etcd.awaitQuorum();
            EtcdSettings settings =
                    EtcdSettings.of(new Section("etcd3", Map.of("hosts", etcd.hosts())));
            try (Connections connections = new Connections(settings, new Tls(settings))) {
                connections.silence(PING_INTERVAL);
                KV kv = connections.to(settings.endpoints().get(0)).getKVClient();
                new Attempt(TimeUnit.MINUTES.toNanos(1))
                        .start(() -> kv.get(Connections.bytes("x")))
                        .get();

                Duration idle = PING_INTERVAL.multipliedBy(4).plusSeconds(3);
                await().during(idle)
                        .atMost(idle.plusSeconds(10))
                        .untilAsserted(
                                () ->
                                        assertThat(grpcLog)
                                                .noneMatch(
                                                        line ->
                                                                line.contains(
                                                                        "ENHANCE_YOUR_CALM")));
            }
        } finally {
            grpc.setFilter(null);
        }
    }
}
