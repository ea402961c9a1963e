package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.memory.MemoryGate;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.port.FailsafeReport;
import io.matriarch.engine.port.MemberControl.Reply;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a leader of the peer asks while the store is silent: it stops unless all agree in time. */
class FailsafeEndpointsTest {
    private static final String LEADER =
            "{\"name\": \"pg2\", \"conn_url\": \"postgres://10.0.0.2:5432/postgres\", \"api_url\":"
                    + " \"http://10.0.0.2:8008/patroni\", \"slots\": {\"pg1\": 5}}";

    private static Api failsafe(Api.Settings settings) throws IOException {
        Api api = new Api(settings.config()).threeMembers();
        api.member.settings = DynamicConfig.settings(Map.of("failsafe_mode", true)).settings();
        return api;
    }

    private static HttpResponse<String> ask(Api api) {
        return api.send("POST", "/failsafe", LEADER, Map.of());
    }

    @Test
    void agreesWithItsPosition() throws IOException {
        try (Api api = failsafe(new Api.Settings())) {
            HttpResponse<String> answer = ask(api);
            assertThat(answer.statusCode()).isEqualTo(200);
            assertThat(answer.body()).isEqualTo("Accepted");
            assertThat(answer.headers().firstValue("lsn")).contains("67108960");
            assertThat(api.member.asked).containsExactly("failsafe pg2 {pg1=0/5}");
            assertThat(api.call("GET", "/patroni")).contains("\"failsafe_mode_is_active\": true");
            assertThat(api.call("GET", "/metrics"))
                    .contains("\npatroni_failsafe_mode_is_active{scope=\"demo\",name=\"pg1\"} 1\n");
            api.member.failsafe =
                    CompletableFuture.completedFuture(new Reply(500, "Running as a leader"));
            HttpResponse<String> refusal = ask(api);
            assertThat(refusal.statusCode() + " " + refusal.body())
                    .isEqualTo("500 Running as a leader");
            assertThat(refusal.headers().firstValue("lsn")).isEmpty();
        }
    }

    @Test
    void anAcknowledgementNamesTheMemberThatWasAsked() throws IOException {
        String body = "{\"name\": \"pg2\", \"path\": \"/service/demo\", \"member\": %s}";
        try (Api api = failsafe(new Api.Settings())) {
            HttpResponse<String> answer =
                    api.send("POST", "/failsafe", body.formatted("\"pg1\""), Map.of());

            assertThat(answer.headers().firstValue("matriarch-member"))
                    .contains("/service/demo/pg1");
            assertThat(ask(api).headers().firstValue("matriarch-member")).isEmpty();
            assertThat(api.call("POST", "/failsafe", body.formatted("1"))).startsWith("400 ");
        }
    }

    @Test
    void isOffUnlessTheClusterSaysSo() throws IOException {
        try (Api api = new Api().threeMembers()) {
            assertThat(api.call("POST", "/failsafe", LEADER)).startsWith("502 <!DOCTYPE");
            assertThat(api.member.asked).isEmpty();
        }
    }

    @Test
    void needsTheNameOfTheLeader() throws IOException {
        try (Api api = failsafe(new Api.Settings())) {
            for (String body : List.of("{}", "[", "{\"name\": 5}", "{\"api_url\": \"x\"}")) {
                assertThat(api.call("POST", "/failsafe", body)).as(body).startsWith("400 ");
            }
            assertThat(api.member.asked).isEmpty();
        }
    }

    @Test
    void refusesALeaseTimeThatItCannotKeep() throws IOException {
        try (Api api = failsafe(new Api.Settings())) {
            String body = "{\"name\": \"pg2\", \"lease_ms\": %s}";
            for (String millis : List.of("0", "-1", "\"3000\"", "20001")) {
                assertThat(api.call("POST", "/failsafe", body.formatted(millis)))
                        .as(millis)
                        .startsWith("400 ");
            }
            assertThat(api.call("POST", "/failsafe", body.formatted("3000")))
                    .isEqualTo("200 Accepted");
        }
    }

    @Test
    void showsWhomALeaderWouldAsk() throws IOException {
        try (Api api = failsafe(new Api.Settings())) {
            assertThat(api.call("GET", "/failsafe")).startsWith("502 <!DOCTYPE");
            api.put("failsafe", "{\"pg1\":\"http://a:1/patroni\",\"pg2\":\"http://b:1/patroni\"}")
                    .seen();
            assertThat(api.call("GET", "/failsafe"))
                    .isEqualTo(
                            "200 {\"pg1\": \"http://a:1/patroni\", \"pg2\":"
                                    + " \"http://b:1/patroni\"}");
        }
    }

    /** Clients of the peer find its flag; the sentence is for people. */
    @Test
    void aLeaderWithoutTheStoreSaysSo() throws IOException {
        try (Api api = failsafe(new Api.Settings())) {
            assertThat(api.call("GET", "/patroni")).doesNotContain("failsafe");
            api.member.failsafeReport = new FailsafeReport(true, true, "pg1 leads without DCS");
            assertThat(api.call("GET", "/patroni"))
                    .contains("\"failsafe_mode_is_active\": true")
                    .contains("\"failsafe\": \"pg1 leads without DCS\"");
            assertThat(api.call("GET", "/metrics"))
                    .contains("\npatroni_failsafe_mode_is_active{scope=\"demo\",name=\"pg1\"} 1\n");
            api.put("failsafe", "{\"pg1\":\"http://a:1/patroni\"}").seen();
            assertThat(
                            api.send("GET", "/failsafe", "", Map.of())
                                    .headers()
                                    .firstValue("matriarch-failsafe"))
                    .contains("pg1 leads without DCS");
        }
    }

    /** The record of a leader that lost the store may be gone, so members count by no list. */
    @Test
    void asksForThePasswordAndTheListedAddressOnly() throws IOException {
        Api.Settings settings = new Api.Settings();
        settings.includeMembers = true;
        try (Api api = failsafe(settings)) {
            api.memory.delete(Api.SCOPE, "members/pg1");
            api.memory.delete(Api.SCOPE, "members/pg2");
            api.memory.delete(Api.SCOPE, "members/pg3");
            api.seen();
            assertThat(api.call("POST", "/reload")).isEqualTo("403 Access is denied");
            assertThat(ask(api).statusCode()).isEqualTo(200);
        }
        settings.allowlist = List.of("10.0.0.0/8");
        try (Api api = failsafe(settings)) {
            assertThat(api.call("POST", "/failsafe", LEADER)).isEqualTo("403 Access is denied");
        }
        settings.allowlist = List.of();
        settings.username = Optional.of("admin");
        settings.password = Optional.of("secret");
        try (Api api = failsafe(settings)) {
            assertThat(api.call("POST", "/failsafe", LEADER))
                    .isEqualTo("401 no auth header received");
            assertThat(api.member.asked).isEmpty();
        }
    }

    /** The question comes when the store is silent, and every other request waits for that. */
    @Test
    void doesNotWaitBehindRequestsThatWaitForTheStore() throws IOException {
        try (Api api = failsafe(new Api.Settings())) {
            api.memory.setAllGates(MemoryGate.State.SILENT);
            api.budget = Duration.ofHours(1);
            List<CompletableFuture<String>> stuck =
                    IntStream.range(0, 20)
                            .mapToObj(i -> api.start("PATCH", "/config", "{\"pause\": true}"))
                            .toList();
            for (int i = 0; i < 20; i++) {
                assertThat(ask(api).statusCode()).isEqualTo(200);
            }
            assertThat(stuck).noneMatch(CompletableFuture::isDone);
            api.memory.setAllGates(MemoryGate.State.REFUSING);
            stuck.forEach(CompletableFuture::join);
        }
    }
}
