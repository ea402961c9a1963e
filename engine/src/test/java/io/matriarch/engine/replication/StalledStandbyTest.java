package io.matriarch.engine.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Settings;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StalledStandbyTest {
    /**
     * Each letter is a cycle of 10 s. A lowercase letter is a connection that waits for its login,
     * S a streaming standby, W one with the wrong upstream, and L a limit that is too low. A repair
     * is shown by its initial.
     */
    @ParameterizedTest
    @CsvSource({
        "aaa, false, ..T",
        "aabbcc, false, ......",
        "aaabbbbb, false, ..T....T",
        "aaaSbbb, false, ..T...T",
        "------, false, ......",
        "WWS, false, .D.",
        "WSWSW, false, .....",
        "LLLLLLL, false, ......R",
        "LLLSLLLL, false, ........",
        "aaaWWLLLLLLL, true, ............"
    })
    void repairsOnlyWhatHasLasted(String cycles, boolean paused, String expected) {
        Settings settings = DynamicConfig.settings(Map.of("pause", paused)).settings();
        StalledStandby decision = StalledStandby.INITIAL;
        StringBuilder repairs = new StringBuilder();
        for (char cycle : cycles.toCharArray()) {
            long now = Duration.ofSeconds(10L * repairs.length()).toNanos();
            Set<String> connections =
                    Character.isLowerCase(cycle) ? Set.of(String.valueOf(cycle)) : Set.of();
            decision =
                    decision.next(
                            new StalledStandby.Facts(
                                    now,
                                    settings,
                                    cycle == 'S' || cycle == 'W',
                                    connections,
                                    cycle == 'W',
                                    Lsn.ZERO,
                                    Lsn.ZERO,
                                    cycle == 'L'));
            repairs.append(
                    decision.repairs().isEmpty()
                            ? '.'
                            : decision.repairs().get(0).name().charAt(0));
        }
        assertThat(repairs).hasToString(expected);
    }

    /** Replay is delayed or paused, and the former upstream keeps sending WAL. */
    @ParameterizedTest
    @CsvSource({"0/100, false", "0/1FF, false", "0/200, true"})
    void aWrongUpstreamStaysUntilReplayReachesWhatItHadSent(String replayed, boolean disconnects) {
        StalledStandby decision =
                StalledStandby.INITIAL
                        .next(wrongUpstream(Duration.ZERO, "0/200", "0/100"))
                        .next(wrongUpstream(Duration.ofHours(1), "0/900", replayed));

        assertThat(decision.repairs().contains(StalledStandby.Repair.DISCONNECT_WRONG_UPSTREAM))
                .isEqualTo(disconnects);
    }

    private static StalledStandby.Facts wrongUpstream(
            Duration now, String received, String replayed) {
        Settings settings = DynamicConfig.settings(Map.of()).settings();
        return new StalledStandby.Facts(
                now.toNanos(),
                settings,
                true,
                Set.of(),
                true,
                Lsn.parse(received),
                Lsn.parse(replayed),
                false);
    }
}
