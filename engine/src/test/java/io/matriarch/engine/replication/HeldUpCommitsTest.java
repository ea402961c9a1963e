package io.matriarch.engine.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Role;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the readers of standby {@code a} must give way, although it is not being promoted. */
class HeldUpCommitsTest {
    @ParameterizedTest
    @CsvSource({
        "strict, true",
        "not strict, false",
        "paused, false",
        "nosync, false",
        "another streams, false",
        "no primary, false"
    })
    void onlyIfNoOtherStandbyCanAcknowledgeCommits(String state, boolean expected) {
        Situations cluster =
                Situations.member()
                        .standby(1000)
                        .ledBy("b")
                        .publishing(
                                "b", state.equals("no primary") ? Role.REPLICA : Role.PRIMARY, 1)
                        .publishing("a", Map.of("nosync", state.equals("nosync")))
                        .configured(
                                "synchronous_mode",
                                true,
                                "synchronous_mode_strict",
                                !state.equals("not strict"),
                                "pause",
                                state.equals("paused"));
        Situation s =
                (state.equals("another streams") ? cluster.streaming("c", 1000) : cluster).now();

        assertThat(BlockedReplay.holdsUpCommits(s.settings(), s.cluster(), "a"))
                .isEqualTo(expected);
    }
}
