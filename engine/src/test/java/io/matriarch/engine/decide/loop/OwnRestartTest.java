package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Situations.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Situations;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A standby is restarted for its slots only while no other member needs it. */
class OwnRestartTest {
    private static boolean mayBegin(Situations situations) {
        return OwnRestart.isSafe(situations.now());
    }

    private static Situations follower() {
        return member().standby(1000).ledBy("b");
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
        assertThat(mayBegin(follower().others("stopped"))).isTrue();
    }
}
