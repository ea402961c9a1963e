package io.matriarch.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.peer.GoldenKeys;
import io.matriarch.servers.ConsulBinary;
import io.matriarch.servers.ConsulServers;
import io.matriarch.spi.Dcs;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("real")
class ConsulGoldenTest extends GoldenKeys {
    private static ConsulServers consul;

    @BeforeAll
    static void start() {
        consul = ConsulServers.start(ConsulBinary.newest(), 1);
    }

    @AfterAll
    static void stop() {
        if (consul != null) {
            consul.close();
        }
    }

    @Override
    protected Dcs open(String name) {
        return Opened.patientMember(Map.of("host", consul.host(0)), name);
    }

    @Override
    protected String stored(String path) {
        return consul.api("GET", "/v1/kv" + path + "?raw", "");
    }

    @Override
    protected void peerWrites(String path, String text) {
        assertThat(consul.api("PUT", "/v1/kv" + path, text).strip()).isEqualTo("true");
    }
}
