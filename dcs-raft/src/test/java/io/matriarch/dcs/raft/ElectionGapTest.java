package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.dcs.raft.machine.Command;
import io.matriarch.dcs.raft.machine.Request;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionGapTest {
    private static final long TICK = Duration.ofMillis(400).toNanos();

    private long now;
    private int admittedTicks;
    private final ElectionGap gap = new ElectionGap(() -> now);

    /** Each wait and each tick is 400 ms long. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "an election, wait wait elected reign tick tick, 2",
        "not more than has passed, wait elected reign tick tick, 1",
        "its own entries are read meanwhile, wait wait elected reign tick received tick, 2",
        "an earlier entry is read late, wait wait elected received reign tick, 0",
        "a lease comes first, wait wait elected claim reign tick, 0",
        "a lease comes between, wait wait elected reign tick claim tick, 1",
        "another member leads, wait wait elected reign deposed tick, 0",
        "a tick from an earlier term, wait wait elected reign deposed received elected tick, 0",
        "all of it from an earlier term, wait wait elected deposed received elected reign tick, 0",
        "a lease from its own earlier term, wait elected claim deposed elected reign tick, 0",
        "no time counts twice, wait elected reign tick elected reign tick, 1"
    })
    void countsOnlyTimeAfterEveryLeaseInTheLog(String name, String events, int ticks) {
        for (String event : events.split(" ")) {
            run(event);
        }

        assertThat(admittedTicks).isEqualTo(ticks);
    }

    @ParameterizedTest
    @CsvSource({"2, 2", "5, 5", "6, 0"})
    void anOutageDoesNotCount(int seconds, int counted) {
        now += Duration.ofSeconds(seconds).toNanos();

        assertThat(gap.length()).hasSeconds(counted);
    }

    private void run(String event) {
        switch (event) {
            case "wait" -> now += TICK;
            case "elected" -> gap.leaderChanged(true);
            case "deposed" -> gap.leaderChanged(false);
            case "received" -> gap.received();
            case "reign" -> admit(ElectionGap.PROCESS, new Command.Reign(1));
            case "tick" ->
                    admittedTicks +=
                            admit(ElectionGap.PROCESS, new Command.Tick(1, 1, TICK)) ? 1 : 0;
            case "claim" -> {
                Command claim = new Command.Claim("/a", "a", 1, Optional.empty(), Optional.empty());
                assertThat(admit("client", claim)).isTrue();
            }
            default -> throw new IllegalArgumentException(event);
        }
    }

    private boolean admit(String process, Command command) {
        return gap.admit(new Request(process, 1, 0, command));
    }
}
