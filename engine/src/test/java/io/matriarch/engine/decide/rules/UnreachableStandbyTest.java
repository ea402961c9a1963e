package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Situations.member;
import static io.matriarch.engine.model.Records.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.loop.Event;
import io.matriarch.engine.decide.loop.HaLoop;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.StandbyNames;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leader {@code a} chooses among standbys whose daemons may not respond. */
class UnreachableStandbyTest {
    private static Situations leader() {
        return member().primary()
                .ledBy("a")
                .leaseProvenBefore(Duration.ofSeconds(1))
                .awaiting(StandbyNames.OFF, "b", 9, "c", 9);
    }

    /** Each survey is its time in seconds, and the members that did not respond or not stream. */
    private static Memory after(String surveys) {
        Memory memory = Memory.START;
        for (String survey : surveys.split(" ")) {
            String[] parts = survey.split(":", -1);
            Situations s = leader().stoppedPeer("b").stoppedPeer("c");
            if (parts[1].equals("gone")) {
                s.silentPeer("b").awaiting(StandbyNames.OFF, "c", 9);
            } else {
                parts[1].chars().forEach(name -> s.silentPeer(Character.toString(name)));
            }
            long now = Duration.ofSeconds(Long.parseLong(parts[0])).toNanos();
            Situation surveyed = with(s.now(), "now", now);
            memory = HaLoop.step(memory, new Event.MembersSurveyed(surveyed)).memory();
        }
        return memory;
    }

    private static String choice(Situations s, String surveys) {
        return String.join(" ", new SyncCandidates(s.now().withMemory(after(surveys))).fit());
    }

    /** With its priority, b is chosen whenever it counts as reachable. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            textBlock =
                    """
                    all respond,                      0: 60:,                          b c
                    a daemon restarts,                0:b 5:b 9:b,                     b c
                    single failures do not add up,    0:b 5: 10:b 15: 20:b,            b c
                    no response for 10 s,             0:b 5:b 10:b,                    c
                    it has only just responded again, 0:b 10:b 15: 129:,               c
                    it has responded for 2 minutes,   0:b 10:b 15: 130:,               b c
                    it responds only at times,        0:b 10:b 15: 100:b 105: 200:,    c
                    its host has rebooted,            0:b 10:b 15:gone 20:,            b c
                    the leader reaches no daemon,     0:bc 10:bc,                      b
                    """)
    void aDaemonCountsAsUnreachableAfterAWhile(String title, String surveys, String expected) {
        Situations s = leader().publishing("b", Map.of("sync_priority", 5));
        assertThat(choice(s, surveys)).isEqualTo(expected);
    }

    @Test
    void theResponseOfTheOriginalDoesNotCountForItsClone() {
        Problem notStreaming =
                new Problem(
                        "not_streaming",
                        Problem.Severity.WARNING,
                        Optional.of("b"),
                        Instant.EPOCH,
                        "",
                        "",
                        "",
                        Optional.empty());
        Situation s = leader().stoppedPeer("b").now().withMemory(after("0:b"));
        PeerStatus original =
                with(s.peers().get("b").status().orElseThrow(), "problems", List.of(notStreaming));
        Situation surveyed =
                s.asked(Map.of("b", new PeerAnswer(0, false, Optional.of(original))), s.local());
        Event event =
                new Event.MembersSurveyed(with(surveyed, "now", Duration.ofSeconds(10).toNanos()));

        assertThat(new SyncCandidates(s.withMemory(HaLoop.step(s.memory(), event).memory())).fit())
                .containsExactly("c");
    }

    /** The daemon of b, which is the only remote standby, does not respond. */
    @ParameterizedTest
    @CsvSource({
        "synchronous_node_count, 1, c",
        "synchronous_node_count, 2, c b",
        "synchronous_cross_site, prefer_remote, b",
        "synchronous_cross_site, remote_only, b",
        "synchronous_cross_site, balanced, b c"
    })
    void theCommitsKeepTheirCopies(String setting, String value, String expected) {
        Situations s = leader().inSite("east", "a", "c").inSite("west", "b");
        assertThat(choice(s.configured(setting, value), "0:b 10:b")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"nofailover, c", "nosync, b"})
    void itIsChosenOnlyIfNoOtherStandbyIsAllowed(String tag, String expected) {
        assertThat(choice(leader().publishing("c", Map.of(tag, true)), "0:b 10:b"))
                .isEqualTo(expected);
    }
}
