package io.matriarch.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.Opening;
import io.matriarch.conformance.proxy.FaultProxy;
import io.matriarch.servers.ConsulBinary;
import io.matriarch.servers.ConsulServers;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every response is late, but early enough for the deadline of its call. */
@Tag("long")
class ConsulSlowResponseTest {
    private static final Duration DELAY = Duration.ofSeconds(2);

    private ConsulServers consul;
    private FaultProxy proxy;
    private Dcs dcs;

    @BeforeEach
    void start() {
        consul = ConsulServers.start(ConsulBinary.newest(), 1);
        int port = Integer.parseInt(consul.host(0).replaceAll(".*:", ""));
        InetSocketAddress server = new InetSocketAddress("127.0.0.1", port);
        proxy = FaultProxy.before(server);
        String host = "127.0.0.1:" + proxy.address().getPort();
        dcs = Opened.member(Map.of("host", host), "a", Duration.ofMinutes(3));
        dcs.read(Opening.SCOPE, Opening.within(60));
    }

    @AfterEach
    void stop() {
        if (dcs != null) {
            dcs.close();
            proxy.close();
        }
        if (consul != null) {
            consul.close();
        }
    }

    @Test
    void aTakeoverSucceedsWithoutNewConnections() {
        proxy.delayReplies(DELAY);
        Snapshot seen = dcs.read(Opening.SCOPE, Opening.within(4.5));
        assertThat(dcs.acquire(seen, Opening.within(20)).isApplied()).isTrue();
        int before = proxy.accepted();
        writeThreeTimes(4.5);
        // The pool replaces a connection that a copy of the first read has used.
        assertThat(proxy.accepted()).isLessThanOrEqualTo(before + 1);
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
