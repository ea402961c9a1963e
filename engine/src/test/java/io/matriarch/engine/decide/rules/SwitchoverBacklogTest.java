package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Crashes.MB;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.loop.Decider;
import io.matriarch.engine.decide.state.Situation;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The primary goes on accepting writes while the candidate of a switchover replays its WAL. */
class SwitchoverBacklogTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a large backlog, a, b, 500, 0, waiting until the candidate has replayed",
        "a small one, a, b, 50, 0, demoting myself",
        "the wait is over, a, b, 500, 11, demoting myself",
        "another candidate has none, a, , 500, 0, demoting myself",
        "a manual failover, , b, 500, 0, demoting myself"
    })
    void theLeaderWaitsForALimitedTime(
            String why, String from, String to, long megabytes, long waited, String message) {
        Situation requested =
                Crashes.running(0)
                        .requested(Optional.ofNullable(from), Optional.ofNullable(to))
                        .now();
        Situation s = Crashes.withBacklog(requested, megabytes * MB, "b");
        OptionalLong since = OptionalLong.of(s.now() - Duration.ofSeconds(waited).toNanos());

        assertThat(
                        Decider.decide(
                                        s.withMemory(
                                                s.memory()
                                                        .withLeader(
                                                                it ->
                                                                        it.withStreamAwaitedSince(
                                                                                since))))
                                .message())
                .contains(message);
    }
}
