package io.matriarch.cli.apply;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.cli.apply.MemberErrors.Exits;
import io.matriarch.cli.apply.MemberErrors.MemberError;
import io.matriarch.engine.api.SnapshotDocument;
import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Problem;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberErrorsTest {
    private final MemberErrors errors = new MemberErrors();

    private List<MemberError> afterExits(int count) {
        return errors.update(
                ofSeconds(10),
                List.of(new Exits("a", count, "initdb failed")),
                List.of(),
                Optional.empty());
    }

    private List<MemberError> at(int seconds, String code, String evidence, String state) {
        Problem problem =
                new Problem(
                        code,
                        Problem.Severity.WARNING,
                        Optional.of("a"),
                        Instant.EPOCH,
                        "a is down after " + seconds + " s",
                        evidence,
                        "",
                        Optional.empty());
        Map<String, String> keys =
                Map.of(
                        "initialize",
                        "7711187191231420287",
                        "members/a",
                        Json.compact(Map.of("state", state)));
        ClusterView view = ClusterCodec.view(SnapshotDocument.snapshot(keys));
        return errors.update(ofSeconds(seconds), List.of(), List.of(problem), Optional.of(view));
    }

    @Test
    void onlyTheExitsDuringTheWaitCount() {
        String text = "the daemon of a has exited: initdb failed";
        assertThat(afterExits(7)).isEmpty();
        assertThat(afterExits(8)).containsExactly(new MemberError(text, false));
        assertThat(afterExits(9)).containsExactly(new MemberError(text, true));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            75 | postgres_down   | port in use         | start failed     | fails
            75 | postgres_down   | port in use         | stopped          | fails
            60 | postgres_down   | port in use         | start failed     | shown
            75 | postgres_down   | another error       | start failed     | shown
            75 | postgres_down   | port in use         | creating replica | shown
            75 | postgres_down   | port in use         | starting         | shown
            75 | not_streaming   | port in use         | running          | shown
            75 | postgres_down   | its state is "x"    | stopped          | ignored
            75 | restart_pending | port in use         | stopped          | ignored
            """)
    void failsOnlyForAnErrorThatOutlastsARetry(
            int seconds, String code, String evidence, String state, String expected) {
        at(0, code, "port in use", state);

        assertThat(
                        at(seconds, code, evidence, state).stream()
                                .map(error -> error.repeated() ? "fails" : "shown")
                                .findFirst()
                                .orElse("ignored"))
                .isEqualTo(expected);
    }
}
