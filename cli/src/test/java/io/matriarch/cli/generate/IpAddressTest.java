package io.matriarch.cli.generate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.bouncycastle.util.IPAddress;
import org.junit.jupiter.api.Test;

/** Bouncy Castle must be able to encode each host that is taken for an IP address. */
class IpAddressTest {
    private static final List<String> GROUPS =
            List.of(
                    "",
                    "0",
                    "1",
                    "fd00",
                    "FFFF",
                    "a",
                    "1",
                    "2",
                    "12345",
                    "g",
                    "1.2.3.4",
                    "1.2.3.0004",
                    "1%eth0");
    private static final List<String> OCTETS =
            List.of("", "0", "1", "011", "0011", "199", "249", "255", "256", "a", "-1");

    @Test
    void addressesAreRecognizedAsByBouncyCastle() {
        Random random = new Random(1);
        int valid = 0;
        for (int i = 0; i < 20_000; i++) {
            boolean ipv6 = random.nextBoolean();
            List<String> parts = ipv6 ? GROUPS : OCTETS;
            int count = ipv6 ? 2 + random.nextInt(8) : 3 + random.nextInt(3);
            String host =
                    String.join(
                            ipv6 ? ":" : ".",
                            random.ints(count, 0, parts.size()).mapToObj(parts::get).toList());
            // Bouncy Castle also accepts a single colon at either end, which no resolver does.
            boolean expected = IPAddress.isValid(host) && !host.matches(":|:[^:].*|.*[^:]:");
            assertThat(ClusterNode.isIpAddress(host)).as(host).isEqualTo(expected);
            valid += expected ? 1 : 0;
        }
        assertThat(valid).isGreaterThan(300);
    }
}
