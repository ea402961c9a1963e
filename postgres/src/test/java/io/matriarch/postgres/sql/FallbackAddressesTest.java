package io.matriarch.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.value.IpLiteral;
import io.matriarch.spi.net.Resolution;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FallbackAddressesTest {
    /** The addresses of each host, with a "!" if its lookups fail. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a   | 10.0.0.1           | host=a                   | host=a
                    a   | !10.0.0.1          | host=a                   | host=a hostaddr=10.0.0.1
                    a   | !                  | host=a                   | host=a
                    a   | 10.0.0.1           | host=a hostaddr=10.0.0.1 | host=a hostaddr=10.0.0.1
                    a   | 10.0.0.2           | host=a hostaddr=10.0.0.1 | host=a
                    a   | !10.0.0.2          | host=a hostaddr=10.0.0.1 | host=a hostaddr=10.0.0.2
                    a   | 10.0.0.1 10.0.0.2  | host=a hostaddr=10.0.0.1 | host=a
                    a   | !                  | host=a hostaddr=10.0.0.1 | host=a hostaddr=10.0.0.1
                    b   | !                  | host=a hostaddr=10.0.0.1 | host=b
                    a,b | 10.0.0.1,!10.0.0.2 | host=a,b                 | host=a,b hostaddr=,10.0.0.2
                    """)
    void hostaddrIsAddedForAnOutageAndStaysWhileItIsRight(
            String host, String dns, String written, String expected) {
        List<Resolution> hosts =
                Arrays.stream(dns.split(",")).map(FallbackAddressesTest::resolution).toList();
        Map<String, String> keys =
                FallbackAddresses.add(Map.of("host", host), ConnInfo.read(written), hosts);
        assertThat(ConnInfo.write(keys, 15)).isEqualTo(expected);
    }

    @Test
    void ofSeveralLastAddressesOneThatAcceptsConnectionsIsUsed() throws IOException {
        InetAddress open = InetAddress.getByName("127.0.0.3");
        try (ServerSocket server = new ServerSocket(0, 1, open)) {
            String port = Integer.toString(server.getLocalPort());
            Resolution host = resolution("!127.0.0.2 127.0.0.3");
            assertThat(FallbackAddresses.reachableFirst(host, port).fallback()).contains(open);
        }
    }

    private static Resolution resolution(String text) {
        List<InetAddress> addresses =
                Arrays.stream(text.replace("!", "").split(" "))
                        .flatMap(it -> IpLiteral.parse(it).stream())
                        .toList();
        return new Resolution(addresses, Optional.of("failed").filter(it -> text.startsWith("!")));
    }
}
