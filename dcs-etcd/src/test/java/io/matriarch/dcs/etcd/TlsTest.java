package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.Section;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What is said of an etcd whose certificate nobody verifies. */
class TlsTest {
    /** The warnings while a client connects to each endpoint of a section, twice. */
    private static List<String> warnings(Map<String, Object> section) {
        EtcdSettings settings = EtcdSettings.of(new Section("etcd3", section));
        try (Warnings warnings = new Warnings();
                Connections connections = new Connections(settings, new Tls(settings))) {
            settings.endpoints().forEach(connections::to);
            settings.endpoints().forEach(each -> connections.discard(connections.to(each)));
            settings.endpoints().forEach(connections::to);
            return warnings.messages();
        }
    }

    @Test
    void anEndpointOnTlsIsNotVerifiedWithoutAnAuthority() {
        assertThat(warnings(Map.of("hosts", "localhost:1,localhost:2", "protocol", "https")))
                .singleElement()
                .asString()
                .contains("cacert is not set", "not verified");
        assertThat(warnings(Map.of("url", "https://localhost:1"))).hasSize(1);
    }

    @Test
    void withoutTlsThereIsNothingToVerify() {
        assertThat(warnings(Map.of("host", "localhost:1"))).isEmpty();
    }
}
