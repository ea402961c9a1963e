package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Situations.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Role;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** When the HA loop restarts a standby that cannot stream after an update of PostgreSQL. */
class RestartToStreamTest {
    private static final int RESTART_RULE = 501;

    private static Situations streaming() {
        return member().standby(1000).ledBy("b").publishing("b", Role.PRIMARY, 1);
    }

    private static Situations stalled() {
        return streaming().disconnected();
    }

    static Stream<Arguments> situations() {
        return Stream.of(
                argumentSet("a standby", stalled(), true),
                argumentSet(
                        "the other standby is starting", stalled().inState("c", "starting"), true),
                argumentSet(
                        "the synchronous standby in strict mode",
                        stalled()
                                .configured(
                                        "synchronous_mode", true, "synchronous_mode_strict", true)
                                .published("b", 0, "a"),
                        true),
                argumentSet(
                        "a standby leader",
                        member().following()
                                .local(Situations.standbyLeader())
                                .ledBy("a")
                                .leaseProvenBefore(Duration.ofSeconds(1))
                                .disconnected(),
                        true),
                argumentSet("it streams", streaming(), false),
                argumentSet(
                        "a primary",
                        member().primary().ledBy("a").leaseProvenBefore(Duration.ofSeconds(1)),
                        false),
                argumentSet("maintenance mode", stalled().paused(), false),
                argumentSet("an election", member().standby(1000).disconnected(), false),
                argumentSet(
                        "it has won the election",
                        stalled().ledBy("a").leaseProvenBefore(Duration.ofSeconds(1)),
                        false),
                argumentSet(
                        "the leader is not promoted",
                        stalled().publishing("b", Role.REPLICA, 1),
                        false),
                argumentSet("the leader is stopping", stalled().inState("b", "stopping"), false),
                argumentSet(
                        "a switchover",
                        stalled().requested(Optional.of("b"), Optional.empty()),
                        false),
                argumentSet("no DCS", stalled().storeDown(), false));
    }

    @ParameterizedTest
    @MethodSource("situations")
    void restartsImmediatelyOrNotAtAll(Situations situation, boolean restarts) {
        Situation s = situation.now();

        assertThat(rule(s, true) == RESTART_RULE).isEqualTo(restarts);
        assertThat(rule(s, false)).isNotEqualTo(RESTART_RULE);
    }

    @Test
    void aRestartThatHasNotBegunIsWithdrawnWhenTheStandbyStreams() {
        Step admitted = Requests.admitRestartToStream(stalled().now(), true);

        assertThat(rule(streaming().now().withMemory(admitted.memory()), true))
                .isNotEqualTo(RESTART_RULE);
    }

    private static int rule(Situation s, boolean needed) {
        return HaLoop.step(s.memory(), new Event.Cycle(s, Set.of(), needed))
                .decision()
                .orElseThrow()
                .rule();
    }
}
