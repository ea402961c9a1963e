package io.matriarch.engine.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Lsn;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestartAfterUpdateTest {
    /**
     * Each letter is a probe, 4 s after the last one: x finds no other cause, U an unusable
     * upstream, B a replay backlog, P programs that cannot start, and A WAL that was replayed from
     * the archive. A dash is a probe that hangs. R shows that the restart is due.
     */
    @ParameterizedTest
    @CsvSource({
        "xxxx, ..RR",
        "UUUUxxx, ......R",
        "xxUxx, .....",
        "BBBBxxx, ......R",
        "PPPPxxx, ......R",
        "xxxP, ..R.",
        "AAAAxx, .....R",
        "xxx-x, ..R.R"
    })
    void restartsOnlyIfNothingElseKeepsTheStandbyFromStreaming(String probes, String expected) {
        RestartAfterUpdate decision = RestartAfterUpdate.INITIAL;
        StringBuilder restarts = new StringBuilder();
        long replayed = 0;
        for (char found : probes.toCharArray()) {
            long now = Duration.ofSeconds(4L * restarts.length()).toNanos();
            replayed += found == 'A' ? 100 : 0;
            if (found != '-') {
                decision =
                        decision.next(
                                new RestartAfterUpdate.Probe(
                                        now,
                                        found != 'U',
                                        found == 'B',
                                        found != 'P',
                                        new Lsn(replayed)));
            }
            restarts.append(decision.isDue(now) ? 'R' : '.');
        }
        assertThat(restarts).hasToString(expected);
    }
}
