package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.engine.codec.Product;
import io.matriarch.engine.model.Explanation;
import io.matriarch.engine.port.VirtualIpState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The documents keep their fields, types and order. The expected responses were recorded before the
 * documents became records; change one only to add a field.
 */
class WireFormatTest {
    private Api api;

    @BeforeEach
    void open() throws IOException {
        api = new Api();
        SampleStates.fillDcs(api);
    }

    @AfterEach
    void close() {
        api.close();
    }

    @Test
    void status() throws IOException {
        expect("status-primary", api.call("GET", "/patroni"));
        for (String mode : List.of("on", "quorum")) {
            SampleStates.replica(api, Map.of("synchronous_mode", mode));
            expect("status-synchronous-" + mode, api.call("GET", "/patroni"));
        }
        SampleStates.standbyLeader(api);
        expect("status-standby-leader", api.call("GET", "/patroni"));
        api.member.view = Optional.empty();
        api.member.problems = List.of(SampleStates.PROBLEM);
        SampleStates.cloning(api);
        expect("status-cloning", api.call("GET", "/patroni"));
    }

    @Test
    void backups() throws IOException {
        api.member.backups = Optional.of(SampleStates.BACKUPS);
        SampleStates.explainLittle(api.member.insight, Optional.empty());
        for (String path : List.of("/patroni", "/explain")) {
            assertThat(api.call("GET", path))
                    .contains(
                            Files.readString(Path.of("src/test/resources/wire-format/backups.txt"))
                                    .strip());
        }
    }

    @Test
    void virtualIp() {
        api.member.virtualIp = Optional.of(new VirtualIpState("10.0.0.9", false));
        assertThat(api.call("GET", "/patroni")).doesNotContain("virtual_ip");
        api.member.virtualIp = Optional.of(new VirtualIpState("10.0.0.9", true));
        SampleStates.explain(api.member.insight);
        assertThat(api.call("GET", "/patroni")).contains("\"virtual_ip\": \"10.0.0.9\"");
        assertThat(api.call("GET", "/explain"))
                .contains(
                        "\"virtual_ip\": {\"address\": \"10.0.0.9\", \"members\": [\"pg1\", \"pg3\"]}");
    }

    @Test
    void cluster() throws IOException {
        api.put("members/pg4", "{\"state\":\"stopped\",\"site\":\"dc2\"}");
        api.put(
                "failover",
                "{\"leader\":\"pg1\",\"member\":\"pg2\",\"scheduled_at\":\"2100-01-01T00:00:00+02:00\"}");
        api.put(
                "config",
                "{\"pause\":true,\"synchronous_mode\":true,\"maintenance_run\":{\"procedure\":\"rolling restart\",\"steps\":[{\"id\":\"1\"}]}}");
        api.store.changed();
        expect("cluster", api.call("GET", "/cluster"));
        expect("history", api.call("GET", "/history"));
        String snapshot =
                await().until(
                                () -> api.call("GET", "/snapshot"),
                                it -> it.contains("\"fresh\": true"));
        expect("snapshot", snapshot);
    }

    @Test
    void explanationsWithAllFields() throws IOException {
        SampleStates.explain(api.member.insight);
        api.checks.hints = List.of("hint");
        expectExplanations("full");
    }

    @Test
    void explanationsWithoutOptionalFields() throws IOException {
        SampleStates.explainLittle(api.member.insight, Optional.empty());
        expectExplanations("minimal");
    }

    @Test
    void explanationOfAnotherMembersLeadership() throws IOException {
        var leader = new Explanation.Leadership("pg3", Optional.empty(), 0, "ask pg3");
        SampleStates.explainLittle(api.member.insight, Optional.of(leader));
        expect("explain-other-leader", api.call("GET", "/explain"));
    }

    @Test
    void checks() throws IOException {
        api.checks.restartError = Optional.of("why");
        expect("restart-check", api.call("POST", "/restart-check"));
        expect("login-check", api.call("POST", "/login-check"));
        expect("poolers", api.call("POST", "/poolers", "{\"action\":\"check\"}"));
    }

    private void expectExplanations(String variant) throws IOException {
        expect("explain-" + variant, api.call("GET", "/explain"));
        expect("problems-" + variant, api.call("GET", "/problems"));
        expect("journal-" + variant, api.call("GET", "/explain?history"));
        expect("dry-run-" + variant, api.call("POST", "/explain", "{\"leader\":\"pg1\"}"));
    }

    private static void expect(String name, String response) throws IOException {
        String actual = response.replace('"' + Product.version() + '"', "\"VERSION\"") + "\n";
        Path file = Path.of("src/test/resources/wire-format", name + ".txt");
        assertThat(actual).as(name).isEqualTo(Files.readString(file));
    }
}
