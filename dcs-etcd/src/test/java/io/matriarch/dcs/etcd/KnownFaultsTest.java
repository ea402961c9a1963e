package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KnownFaultsTest {
    @Test
    void eachFaultIsToldWithTheReleaseThatHasNone() {
        assertThat(KnownFaults.of("3.5.12").orElseThrow())
                .startsWith(
                        "etcd 3.5.12 may revoke a lease that was just renewed or acknowledge the"
                                + " renewal of an expired lease or return stale reads")
                .endsWith("upgrade etcd to 3.5.28 or newer");
        assertThat(KnownFaults.of("3.5.23").orElseThrow())
                .startsWith("etcd 3.5.23 may return stale reads")
                .endsWith("upgrade etcd to 3.5.28 or newer");
        assertThat(KnownFaults.of("3.4.23").orElseThrow()).endsWith("to 3.4.42 or newer");
        assertThat(KnownFaults.of("3.6.8").orElseThrow()).endsWith("to 3.6.9 or newer");
        assertThat(KnownFaults.of("3.3.27").orElseThrow()).endsWith("to 3.4.42 or newer");
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.4.42", "3.5.28", "3.6.9", "3.7.0", "4.0.0", "unknown"})
    void otherReleasesAreGood(String version) {
        assertThat(KnownFaults.of(version)).isEmpty();
    }
}
