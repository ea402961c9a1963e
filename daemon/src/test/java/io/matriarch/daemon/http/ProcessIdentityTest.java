package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.client.RestResponse;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which server at a member's former address is not a duplicate of that member. */
class ProcessIdentityTest {
    @Test
    void aDaemonIsRecognizedByItsScopeAndName() throws IOException {
        try (Api api = new Api()) {
            String url = api.uri("/patroni").toString();
            assertThat(ProcessIdentity.isUnrelatedServer(Api.MEMBER_CLIENT, url, "demo", "pg2"))
                    .isTrue();
            assertThat(ProcessIdentity.isUnrelatedServer(Api.MEMBER_CLIENT, url, "other", "pg1"))
                    .isTrue();
            assertThat(ProcessIdentity.isUnrelatedServer(Api.MEMBER_CLIENT, url, "demo", "pg1"))
                    .isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    503 | upstream connect error                    | true
                    404 | ''                                        | true
                    503 | {"patroni":{"scope":"demo","name":"pg1"}} | false
                    200 | {"patroni":{"scope":"demo"}}              | false
                    403 | access denied                             | false
                    504 | upstream request timeout                  | false
                    """)
    void aResponseThatCouldHideADuplicateCountsAsOne(int status, String body, boolean unrelated) {
        assertThat(
                        ProcessIdentity.isUnrelated(
                                new RestResponse(status, body, Map.of()), "demo", "pg1"))
                .isEqualTo(unrelated);
    }
}
