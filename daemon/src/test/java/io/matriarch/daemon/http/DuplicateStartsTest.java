package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The member pg1 of the cluster demo notices other daemons that check for its name. */
class DuplicateStartsTest {
    @ParameterizedTest
    @CsvSource({
        "process=other&member=demo%2Fpg1, 127.0.0.1",
        "process=other&member=demo%2Fpg2,",
        "process=other&member=test%2Fpg1,",
        "process,",
        "member=demo%2Fpg1,"
    })
    void onlyACheckForTheSameMemberCounts(String query, String address) throws Exception {
        try (Api api = new Api()) {
            Api.MEMBER_CLIENT.get(
                    api.uri("/patroni").toString(), "/liveness?" + query, Duration.ofSeconds(30));
            assertThat(api.server.duplicateAddress()).isEqualTo(Optional.ofNullable(address));
        }
    }

    @Test
    void theDaemonsOwnCheckDoesNotCount() throws IOException {
        try (Api api = new Api()) {
            String url = api.uri("/patroni").toString();
            assertThat(ProcessIdentity.isOtherDaemon(Api.MEMBER_CLIENT, url, "demo", "pg1"))
                    .isFalse();
            assertThat(api.server.duplicateAddress()).isEmpty();
        }
    }

    @Test
    void theReportEndsAMinuteAfterTheLastAttempt() {
        AtomicLong now = new AtomicLong();
        DuplicateStarts starts = new DuplicateStarts(now::get);
        starts.record(InetAddress.getLoopbackAddress());

        now.set(Duration.ofSeconds(59).toNanos());
        assertThat(starts.address()).isPresent();
        now.set(Duration.ofSeconds(60).toNanos());
        assertThat(starts.address()).isEmpty();
    }
}
