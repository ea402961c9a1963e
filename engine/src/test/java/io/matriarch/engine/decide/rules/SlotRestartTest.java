package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Situations.member;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A standby is restarted for its slots only while nobody needs it. */
class SlotRestartTest {
    private static boolean mayBegin(Situations situations, int waitedSeconds) {
        return SlotRestart.mayBegin(situations.now(), Duration.ofSeconds(waitedSeconds));
    }

    private static Situations follower() {
        return member().standby(1000).ledBy("b");
    }

    @Test
    void aQuietStandbyMayBegin() {
        assertThat(mayBegin(follower(), 0)).isTrue();
        assertThat(mayBegin(follower().switchoverIn(Duration.ofHours(1), "b", "a"), 0)).isTrue();
    }

    @Test
    void whoLeadsOrMayHaveToLeadDoesNot() {
        assertThat(mayBegin(member().standby(1000), 99)).as("nobody leads").isFalse();
        assertThat(mayBegin(member().standby(1000).ledBy("a"), 99)).as("promoted soon").isFalse();
        assertThat(mayBegin(member().primary().ledBy("a"), 99)).isFalse();
        assertThat(mayBegin(follower().paused(), 99)).isFalse();
        assertThat(mayBegin(follower().requested(Optional.of("b"), Optional.empty()), 99))
                .isFalse();
        assertThat(mayBegin(follower().switchoverIn(Duration.ofSeconds(20), "b", "a"), 99))
                .isFalse();
        assertThat(mayBegin(follower().storeDown(), 99)).isFalse();
    }

    @Test
    void oneStandbyAfterTheOther() {
        assertThat(mayBegin(follower().others("restarting"), 99)).isFalse();
        assertThat(mayBegin(follower().others("stopped"), 0)).isTrue();
    }
}
