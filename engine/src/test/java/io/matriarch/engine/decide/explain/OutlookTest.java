package io.matriarch.engine.decide.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Problem;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutlookTest {
    @ParameterizedTest
    @CsvSource({
        "on, restart_pending, No acknowledged commit would be lost",
        "on, multiple_primaries, Acknowledged commits could be lost; see the problem multiple_primaries",
        "off, multiple_primaries, Acknowledged commits could be lost; see the problem multiple_primaries",
        "on, duplicate_standby, Acknowledged commits could be lost; see the problem duplicate_standby"
    })
    void predictedDataLossDependsOnTheProblems(String mode, String code, String expected) {
        Situation s =
                Situations.member()
                        .primary()
                        .ledBy("a")
                        .configured("synchronous_mode", mode)
                        .published("a", 0, "b")
                        .now();
        Problem problem =
                new Problem(
                        code,
                        Problem.Severity.WARNING,
                        Optional.empty(),
                        Instant.EPOCH,
                        "",
                        "",
                        "",
                        Optional.empty());

        assertThat(
                        new Outlook(s, s.cluster(), List.of(problem))
                                .lossAtCurrentLag(OptionalLong.of(0)))
                .isEqualTo(expected);
    }
}
