package io.matriarch.dcs.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Section;
import java.net.InetSocketAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostsTest {
    private static Section section(String hosts) {
        return new Section("store", Map.of("hosts", hosts, "password", "secret"));
    }

    @Test
    void parsesNamesAndAddressesWithoutResolvingThem() {
        assertThat(Hosts.parse(section("db_1.example:1, 10.0.0.1:65535,[::1]:7000"), "hosts"))
                .allMatch(InetSocketAddress::isUnresolved)
                .map(Hosts::format)
                .containsExactly("db_1.example:1", "10.0.0.1:65535", "[::1]:7000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "db", "db:0", "db:65536", "::1:7000", "a b:1", "x://u:secret@db:1"})
    void rejectsAnInvalidSetting(String hosts) {
        assertThatThrownBy(() -> Hosts.parse(section(hosts), "hosts"))
                .isInstanceOf(DcsException.Misconfigured.class)
                .hasMessageContainingAll("store.hosts", "HOST:PORT")
                .hasMessageNotContaining("secret");
    }

    @Test
    void reroutingReplacesEachServerAndKeepsOtherSettings() {
        Section rerouted =
                Hosts.rerouted(
                        section("127.0.0.1:1,127.0.0.2:2"),
                        "hosts",
                        server ->
                                new InetSocketAddress(server.getAddress(), server.getPort() + 10));
        assertThat(rerouted.list("hosts")).containsExactly("127.0.0.1:11", "127.0.0.2:12");
        assertThat(rerouted.text("password")).contains("secret");
    }
}
