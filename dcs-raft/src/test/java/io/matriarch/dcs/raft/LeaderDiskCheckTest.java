package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderDiskCheckTest {
    private final LeaderDiskCheck check = new LeaderDiskCheck(Duration.ofSeconds(2));

    private boolean at(int seconds, long flushIndex, long... followers) {
        return check.mustStepDown(flushIndex, followers, Duration.ofSeconds(seconds).toNanos());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a sole voter, '', false",
        "two voters, 11, false",
        "three voters, 11 11, true",
        "one follower is down, 11 3, false",
        "all disks hang, 10 10, false",
        "two of four voters are ahead, 11 11 10, false",
        "three of five voters are ahead, 11 12 13 3, true"
    })
    void stepsDownOnlyForAMajorityThatIsAhead(String group, String indices, boolean expected) {
        long[] followers =
                Arrays.stream(indices.split(" "))
                        .filter(index -> !index.isEmpty())
                        .mapToLong(Long::parseLong)
                        .toArray();

        assertThat(at(0, 10, followers)).isFalse();
        assertThat(at(1, 10, followers)).isFalse();
        assertThat(at(2, 10, followers)).isEqualTo(expected);
    }

    @Test
    void aSlowDiskThatMakesProgressKeepsItsLeader() {
        for (int second = 0; second < 10; second++) {
            assertThat(at(second, 10 + second, 100, 100)).isFalse();
        }
    }

    @Test
    void theTimeWithoutWritesDoesNotCount() {
        assertThat(at(0, 10, 10, 10)).isFalse();
        assertThat(at(60, 10, 11, 11)).isFalse();
        assertThat(at(62, 10, 11, 11)).isTrue();
    }
}
