package io.matriarch.daemon.generate;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OwnHostTest {
    private static Optional<String> preferred(String... literals) throws UnknownHostException {
        List<InetAddress> addresses = new ArrayList<>();
        for (String literal : literals) {
            addresses.add(InetAddress.getByName(literal));
        }
        return OwnHost.preferred(addresses);
    }

    @Test
    void ipv6IsUsedOnlyOnAHostWithoutIpv4() throws UnknownHostException {
        assertThat(preferred("fd00::7", "127.0.0.1", "10.0.0.7", "10.0.0.8")).contains("10.0.0.7");
        assertThat(preferred("127.0.0.1", "fe80::7", "fd00::7%1")).contains("[fd00:0:0:0:0:0:0:7]");
        assertThat(preferred("127.0.0.1", "::1", "fe80::7")).isEmpty();
    }
}
