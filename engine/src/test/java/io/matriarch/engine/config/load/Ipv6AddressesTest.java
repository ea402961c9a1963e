package io.matriarch.engine.config.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.dynamic.ConfigChange;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.model.OtherSite;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The ways in which people write IPv6 addresses in a configuration. */
class Ipv6AddressesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    [::1]:7000            | ::1           | 7000
                    ::1:7000              | ::1           | 7000
                    :::7000               | ::            | 7000
                    [::]:7000             | ::            | 7000
                    [::1]                 | ::1           | 5432
                    ::1                   | ::1           | 5432
                    fd00::5               | fd00::5       | 5432
                    fd00::a:b             | fd00::a:b     | 5432
                    [fe80::1%eth7]:7000   | fe80::1%eth7  | 7000
                    127.0.0.1,::1:7000    | 127.0.0.1,::1 | 7000
                    [::1],127.0.0.1:7000  | ::1,127.0.0.1 | 7000
                    :7000                 | *             | 7000
                    """)
    void listenAddresses(String text, String hosts, int port) {
        assertThat(HostPort.parseListen(text, 5432))
                .isEqualTo(new HostPort(List.of(hosts.split(",")), port));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[fd00:]:1", "[1::2::3]:1", "10.0.0.1:1:2", "[::1:5432"})
    void malformedAddressesAreRefused(String text) {
        assertThatThrownBy(() -> HostPort.parse(text, 5432))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void environmentVariablesNeedNoQuotes() {
        LocalConfig config =
                ConfigLoader.load(
                                Optional.empty(),
                                Map.of(
                                        "PATRONI_SCOPE", "demo",
                                        "PATRONI_NAME", "node1",
                                        "PATRONI_ETCD3_HOSTS", "[::1]:2379, [fd00::2]:2379",
                                        "PATRONI_RESTAPI_LISTEN", "[::1]:8008",
                                        "PATRONI_RESTAPI_ALLOWLIST", "::1,fd00::/8,10.0.0.1",
                                        "PATRONI_POSTGRESQL_LISTEN", "[::]:5432",
                                        "PATRONI_POSTGRESQL_DATA_DIR", "/data",
                                        "PATRONI_SUPERUSER_USERNAME", "a",
                                        "PATRONI_REPLICATION_USERNAME", "b"),
                                false)
                        .config();
        assertThat(config.dcs().list("hosts")).containsExactly("[::1]:2379", "[fd00::2]:2379");
        assertThat(config.restapi().orElseThrow().allowlist())
                .containsExactly("::1", "fd00::/8", "10.0.0.1");
        assertThat(config.postgresql().orElseThrow().connectAddress()).hasToString("[::1]:5432");
    }

    @Test
    void anUnquotedAddressInYamlGetsAHint() {
        Map<String, String> file =
                Map.of("PATRONI_CONFIGURATION", "restapi:\n  listen: [fd00::1]:8008\n");
        assertThatThrownBy(() -> ConfigLoader.environment(file, PlugIns.NONE))
                .hasMessageContaining("put IPv6 addresses in quotes");
    }

    @Test
    void hostsOfThePrimaryCluster() {
        Map<String, Object> document = Map.of("standby_cluster", Map.of("host", "::1,fd00::2"));
        assertThat(ConfigChange.warnings(document)).isEmpty();
        assertThat(OtherSite.of(document).orElseThrow().url())
                .isEqualTo("postgres://[::1]:5432,[fd00::2]:5432");
    }
}
