package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Situations.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.decide.state.Situation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** A standby is restarted for its slots only while no other member needs it. */
class OwnRestartTest {
    private static boolean mayBegin(Situations situations) {
        return OwnRestart.isSafe(situations.now());
    }

    private static Situations follower() {
        return member().standby(1000).ledBy("b").streaming("c", 1000);
    }

    @Test
    void aQuietStandbyMayBegin() {
        assertThat(mayBegin(follower())).isTrue();
        assertThat(mayBegin(follower().switchoverIn(Duration.ofHours(1), "b", "a"))).isTrue();
    }

    @Test
    void whoLeadsOrMayHaveToLeadDoesNot() {
        assertThat(mayBegin(member().standby(1000))).as("nobody leads").isFalse();
        assertThat(mayBegin(member().standby(1000).ledBy("a"))).as("promoted soon").isFalse();
        assertThat(mayBegin(member().primary().ledBy("a"))).isFalse();
        assertThat(mayBegin(follower().paused())).isFalse();
        assertThat(mayBegin(follower().requested(Optional.of("b"), Optional.empty()))).isFalse();
        assertThat(mayBegin(follower().switchoverIn(Duration.ofSeconds(20), "b", "a"))).isFalse();
        assertThat(mayBegin(follower().storeDown())).isFalse();
    }

    @Test
    void oneStandbyAfterTheOther() {
        assertThat(mayBegin(follower().others("restarting"))).isFalse();
    }

    @Test
    void theLastStandbyWaitsForAnotherButNotForEver() {
        for (String state : List.of("running", "stopped")) {
            Situation alone = OwnRestart.observe(follower().inState("c", state).now(), true);
            assertThat(OwnRestart.isSafe(alone)).as(state).isFalse();
            assertThat(OwnRestart.isSafe(after(alone, 29))).isFalse();
            assertThat(OwnRestart.isSafe(after(alone, 30))).isTrue();
            assertThat(OwnRestart.isSafe(OwnRestart.observe(after(alone, 30), false)))
                    .as("the next restart waits again")
                    .isFalse();
        }
    }

    @Test
    void aStandbyThatStopsBeingSynchronousCannotTakeOver() {
        Situations leaving =
                follower().publishing("c", Map.of("nosync", true)).streaming("c", 1000);
        assertThat(mayBegin(leaving)).isTrue();
        assertThat(mayBegin(leaving.configured("synchronous_mode", true))).isFalse();
    }

    @Test
    void theOnlyStandbyOfAClusterDoesNotWait() {
        assertThat(mayBegin(follower().withoutKey("c"))).isTrue();
    }

    private static Situation after(Situation s, int seconds) {
        long since = s.memory().requests().lastStandbySince().orElseThrow();
        OptionalLong earlier = OptionalLong.of(since - Duration.ofSeconds(seconds).toNanos());
        return OwnRestart.observe(
                s.withMemory(s.memory().withRequests(it -> it.withLastStandbySince(earlier))),
                true);
    }
}
