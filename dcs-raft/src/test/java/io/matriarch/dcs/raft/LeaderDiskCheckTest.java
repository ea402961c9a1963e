package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.dcs.raft.LeaderDiskCheck.Action;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderDiskCheckTest {
    private final LeaderDiskCheck check = new LeaderDiskCheck(Duration.ofSeconds(2));

    private Action at(int seconds, long flushIndex, long... followers) {
        return check.decide(flushIndex, followers, Duration.ofSeconds(seconds).toNanos());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a sole voter, '', NONE",
        "two voters, 11, NONE",
        "three voters, 11 11, TRANSFER",
        "one follower is down, 11 3, NONE",
        "all disks hang, 10 10, NONE",
        "two of four voters are ahead, 11 11 10, NONE",
        "three of five voters are ahead, 11 12 13 3, TRANSFER"
    })
    void actsOnlyForAMajorityThatIsAhead(String group, String indices, Action expected) {
        long[] followers =
                Arrays.stream(indices.split(" "))
                        .filter(index -> !index.isEmpty())
                        .mapToLong(Long::parseLong)
                        .toArray();

        assertThat(at(0, 10, followers)).isEqualTo(Action.NONE);
        assertThat(at(1, 10, followers)).isEqualTo(Action.NONE);
        assertThat(at(2, 10, followers)).isEqualTo(expected);
    }

    @Test
    void stepsDownIfItStillLeadsAfterTheTransfer() {
        at(0, 10, 11, 11);

        assertThat(at(2, 10, 11, 11)).isEqualTo(Action.TRANSFER);
        assertThat(at(3, 10, 11, 11)).isEqualTo(Action.STEP_DOWN);
        assertThat(at(4, 11, 12, 12)).isEqualTo(Action.NONE);
    }

    @Test
    void aSlowDiskThatMakesProgressKeepsItsLeader() {
        for (int second = 0; second < 10; second++) {
            assertThat(at(second, 10 + second, 100, 100)).isEqualTo(Action.NONE);
        }
    }

    @Test
    void theTimeWithoutWritesDoesNotCount() {
        assertThat(at(0, 10, 10, 10)).isEqualTo(Action.NONE);
        assertThat(at(60, 10, 11, 11)).isEqualTo(Action.NONE);
        assertThat(at(62, 10, 11, 11)).isEqualTo(Action.TRANSFER);
    }
}
