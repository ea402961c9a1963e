package io.matriarch.dcs.zookeeper;

import io.matriarch.peer.GoldenKeys;
import io.matriarch.servers.Ensemble;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsSettings;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("real")
class ZooKeeperGoldenTest extends GoldenKeys {
    private static Ensemble ensemble;

    private final Operator operator = Operator.at(ensemble.hosts());

    @BeforeAll
    static void start() {
        ensemble = Ensemble.start(1);
    }

    @AfterAll
    static void stop() {
        if (ensemble != null) {
            ensemble.close();
        }
    }

    @Override
    protected Dcs open(String name) {
        Duration limit = Duration.ofMinutes(1);
        DcsSettings settings = new DcsSettings(limit, Duration.ofSeconds(2), limit);
        return Opened.open(
                "zookeeper",
                Map.of("hosts", ensemble.hosts()),
                Optional.of(name),
                settings,
                hint -> {});
    }

    @Override
    protected String stored(String path) {
        return operator.get(path).orElseThrow();
    }

    @Override
    protected void peerWrites(String path, String text) {
        operator.put(path, text);
    }
}
