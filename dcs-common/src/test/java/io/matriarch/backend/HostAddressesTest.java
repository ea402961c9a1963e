package io.matriarch.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Hosts and ports as operators write them, and as libraries need them. */
class HostAddressesTest {
    @Test
    void namesAndBracketedAddressesStayAsTheyAre() {
        for (String setting : List.of("db1", "db1:2379", "10.0.0.1:1", "[::1]", "[::1]:2379")) {
            assertThat(HostAddresses.normalized(setting)).isEqualTo(setting);
        }
    }

    @Test
    void aBareAddressMayBeFollowedByAPort() {
        assertThat(HostAddresses.normalized("::1:2379")).isEqualTo("[::1]:2379");
        assertThat(HostAddresses.normalized(":::22379")).isEqualTo("[::]:22379");
        assertThat(HostAddresses.normalized("::1")).isEqualTo("[::1]");
        assertThat(HostAddresses.normalized("fd00::2379")).isEqualTo("[fd00::2379]");
        assertThat(HostAddresses.normalized("fd00::5:1")).isEqualTo("[fd00::5:1]");
        assertThat(HostAddresses.normalized("1:2:3:4:5:6:7:8000"))
                .isEqualTo("[1:2:3:4:5:6:7:8000]");
    }

    @Test
    void aGrpcTargetIsAUriWhosePathIsTheAuthority() {
        for (String authority : List.of("db1:1", "[::1]:2379", "[fe80::1%12]:2379")) {
            assertThat(URI.create(HostAddresses.grpcTarget(authority)).getPath())
                    .isEqualTo("/" + authority);
        }
    }

    @Test
    void bracketsAreAddedOnce() {
        assertThat(HostAddresses.authority("::1", 5)).isEqualTo("[::1]:5");
        assertThat(HostAddresses.authority("[::1]", 5)).isEqualTo("[::1]:5");
        assertThat(HostAddresses.authority("db1", 5)).isEqualTo("db1:5");
    }
}
