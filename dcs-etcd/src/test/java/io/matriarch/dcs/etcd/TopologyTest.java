package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.matriarch.spi.Section;
import io.matriarch.spi.Ticker;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Where the servers are is news that a watch can do without. */
class TopologyTest {
    private static final EtcdSettings SETTINGS =
            EtcdSettings.of(new Section("etcd3", Map.of("host", "127.0.0.1")));

    /** As a store that denies it to this user does: a watch is not to end by that. */
    @Test
    void aListThatIsNotGivenChangesNothing() {
        Endpoints endpoints = new Endpoints(SETTINGS.endpoints());
        List<Endpoint> before = endpoints.order();
        try (Connections connections = new Connections(SETTINGS, new Tls(SETTINGS))) {
            Calls calls = new Calls(endpoints, connections);
            calls.close();
            Topology topology =
                    new Topology(SETTINGS, endpoints, calls, Ticker.system(), Optional.empty());
            assertThatCode(topology::discover).doesNotThrowAnyException();
        }
        assertThat(endpoints.order()).isEqualTo(before).isNotEmpty();
    }
}
