package io.matriarch.engine.shell;

import static io.matriarch.engine.decide.rules.Situations.member;
import static io.matriarch.engine.model.Records.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.model.StandbyNames;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StrictModeLogTest {
    private static final String WARNING =
            "[WARN] No active replication connections from Patroni members and"
                    + " synchronous_mode_strict is requested. Commits will be delayed.";

    private static Situations alone() {
        return member().primary()
                .ledBy("a")
                .leaseProvenBefore(Duration.ZERO)
                .configured("synchronous_mode", true, "synchronous_mode_strict", true);
    }

    private static List<String> logged(Situations... cycles) {
        return logged(Duration.ofSeconds(5), cycles);
    }

    private static List<String> logged(Duration interval, Situations... cycles) {
        StrictModeLog log = new StrictModeLog();
        return Warnings.during(
                () -> {
                    for (int i = 0; i < cycles.length; i++) {
                        long now = Situations.NOW + interval.toNanos() * i;
                        log.update(with(cycles[i].now(), "now", now));
                    }
                });
    }

    @ParameterizedTest
    @CsvSource({
        "stopped, false, 1",
        "running, true, 1",
        "running, false, 0",
        "starting, false, 0",
        "creating replica, false, 0"
    })
    void warnsSoonerIfNoStandbyIsOnItsWay(String state, boolean nosync, int warnings) {
        Situations cycle = alone().withoutKey("c").inState("b", state);
        if (nosync) {
            cycle.publishing("b", Map.of("nosync", true));
        }
        assertThat(logged(Duration.ofSeconds(2), cycle, cycle)).hasSize(warnings);
    }

    @Test
    void warnsOnceWhileThereIsNoStandby() {
        assertThat(logged(alone(), alone().storeDown(), alone().local(Situations.mute()), alone()))
                .containsExactly(WARNING);
    }

    @Test
    void warnsAgainAfterAStandbyHasComeAndGone() {
        assertThat(
                        logged(
                                alone(),
                                alone(),
                                alone().awaiting(StandbyNames.OFF, "b", 1000),
                                alone(),
                                alone()))
                .containsExactly(WARNING, WARNING);
    }

    @Test
    void doesNotWarnIfAStandbyConnectsSoon() {
        assertThat(logged(alone(), alone().awaiting(StandbyNames.OFF, "b", 1000))).isEmpty();
    }

    @Test
    void warnsOnlyOnAPrimaryInStrictMode() {
        assertThat(
                        logged(
                                alone().standby(1000),
                                alone().configured("synchronous_mode_strict", false),
                                alone().configured("synchronous_mode", false)))
                .isEmpty();
    }
}
