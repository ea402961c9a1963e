package io.matriarch.cli.flow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Format;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.plugin.RaftAdministration;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RaftFlowTest {
    private static final Clock CLOCK = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final List<String> requests = new ArrayList<>();
    private final Map<String, Map<String, Object>> responses = new HashMap<>();

    @BeforeEach
    void loseTheQuorum() {
        failAllVoters("connection refused");
    }

    private void failAllVoters(String error) {
        Map<String, Object> down =
                Map.of(
                        "address",
                        "a:1",
                        "voter",
                        true,
                        "healthy",
                        false,
                        "state",
                        "unreachable",
                        "flush_ms",
                        900L,
                        "commit_index",
                        -1L,
                        "error",
                        error);
        responses.put(
                "status",
                Map.of(
                        "group",
                        "g",
                        "recovered_at",
                        "",
                        "voters_known",
                        true,
                        "quorum",
                        false,
                        "members",
                        List.of(down, down, down)));
        responses.put("check-recover", Map.of("members", List.of("b:1", "c:1")));
    }

    private RaftFlow flow(String input) {
        PrintStream out = new PrintStream(output, true, UTF_8);
        RaftAdministration raft =
                new RaftAdministration(
                        request -> {
                            requests.add(String.join(" ", request));
                            return responses.getOrDefault(request.get(0), Map.of());
                        });
        Console console =
                new Console(new ByteArrayInputStream(input.getBytes(UTF_8)), out, out, false);
        return new RaftFlow(raft, console, Format.PRETTY, false);
    }

    @Test
    void statusFailsWithoutAQuorumAndNamesTheRemedy() {
        assertThat(flow("").status()).isEqualTo(Verdict.FAULTY);
        assertThat(output.toString(UTF_8))
                .containsPattern("(?s)Flush ms.* 900 ")
                .contains("connection refused", "Quorum: no; 2 of 3 voters", "raft recover");
    }

    @Test
    void statusReportsATimeoutAsATimeout() {
        failAllVoters("request timed out");
        assertThat(flow("").status()).isEqualTo(Verdict.FAULTY);
        assertThat(output.toString(UTF_8))
                .contains("Quorum: not confirmed, because requests to a:1")
                .doesNotContain("Start");
    }

    @Test
    void nothingIsChangedWithoutConfirmation() {
        assertThatThrownBy(() -> flow("n\n").recover(CLOCK)).isInstanceOf(CtlError.class);
        assertThatThrownBy(() -> flow("n\n").remove("a:1")).isInstanceOf(CtlError.class);
        assertThat(requests).containsOnly("check-recover", "status", "check-remove a:1");
    }

    @Test
    void theFirstSurvivorRecoversAndTheOthersAreAdded() {
        assertThat(flow("y\n").recover(CLOCK)).isEqualTo(Verdict.DONE);
        assertThat(requests).containsSequence("recover b:1 1970-01-01T00:00:00Z", "add c:1");
    }

    @Test
    void aSurvivorThatCannotBeAddedDoesNotFailTheRecovery() {
        responses.put("add", Map.of("refused", "c:1 does not respond"));
        assertThat(flow("y\n").recover(CLOCK)).isEqualTo(Verdict.DONE);
        assertThat(output.toString(UTF_8)).contains("Could not add c:1", "later with raft add");
    }

    @Test
    void aRefusalDiffersFromAnUnknownResult() {
        responses.put("check-remove", Map.of("refused", "the quorum would be lost"));
        assertThat(flow("").remove("a:1")).isEqualTo(Verdict.REFUSED);
        responses.put("add", Map.of("unknown", "timed out"));
        assertThat(flow("").add("a:1")).isEqualTo(Verdict.UNKNOWN);
        assertThat(output.toString(UTF_8))
                .contains(
                        "Could not remove a:1: the quorum would be lost", "may still take effect");
    }
}
