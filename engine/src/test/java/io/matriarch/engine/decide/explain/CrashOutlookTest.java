package io.matriarch.engine.decide.explain;

import static io.matriarch.engine.decide.rules.Crashes.MB;
import static io.matriarch.engine.decide.rules.Crashes.running;
import static io.matriarch.engine.decide.rules.Crashes.withBacklog;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.model.Explanation.Crash;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class CrashOutlookTest {
    private static final String LONG = "replay 1.5 GB of WAL (about 10 s at a typical 150 MB/s)";
    private static final String IN_PLACE = "it would recover in place, and ";

    static Stream<Arguments> crashes() {
        return Stream.of(
                arguments(
                        running(1500 * MB).withOpenApi(),
                        "b",
                        "b would get all its WAL and take over, without data loss. Crash recovery would "
                                + LONG
                                + ". The handover works only while b lacks no WAL, which a cannot send because its REST API has no authentication"),
                arguments(running(20 * MB), null, IN_PLACE + "replay 20.0 MB of WAL"),
                arguments(
                        running(1500 * MB),
                        "b",
                        "b would get all its WAL and take over, without data loss. Crash recovery would "
                                + LONG),
                arguments(
                        running(1500 * MB).silentPeer("c"),
                        null,
                        IN_PLACE + LONG + ". It would not hand over, because c does not respond"),
                arguments(
                        running(1500 * MB).configured("crash_handover", false),
                        null,
                        IN_PLACE
                                + LONG
                                + ". With crash_handover, b would take over instead, without data loss; to turn that on, run: matriarchctl edit-config demo -s crash_handover=true"),
                arguments(
                        running(1500 * MB).configured("crash_handover", false).silentPeer("c"),
                        null,
                        IN_PLACE + LONG),
                arguments(
                        running(20 * MB).configured("primary_start_timeout", 0),
                        null,
                        IN_PLACE
                                + "replay 20.0 MB of WAL. With crash_handover, primary_start_timeout: 0 causes no immediate failover"),
                arguments(
                        running(20 * MB)
                                .configured("crash_handover", false)
                                .configured("primary_start_timeout", 0),
                        null,
                        IN_PLACE
                                + "replay 20.0 MB of WAL. A crash of the postmaster would cause a failover instead, because primary_start_timeout is 0"));
    }

    @ParameterizedTest(name = "{2}")
    @MethodSource("crashes")
    void theLeaderSaysWhatACrashWouldCost(Situations leader, String successor, String text) {
        Crash crash = CrashOutlook.of(leader.now()).orElseThrow();

        assertThat(crash.successor()).isEqualTo(Optional.ofNullable(successor));
        assertThat(crash.sentence()).isEqualTo("If PostgreSQL crashed on a now, " + text);
    }

    @Test
    void nothingIsPredictedWhereTheDaemonWouldNotAct() {
        assertThat(CrashOutlook.of(running(1500 * MB).paused().now())).isEmpty();
        assertThat(CrashOutlook.of(running(1500 * MB).storeDown().now())).isEmpty();
    }

    @Test
    void onlyALargeBacklogOfASuccessorIsMentioned() {
        var s = withBacklog(withBacklog(running(0).now(), 1500 * MB, "b"), 10 * MB, "c");

        assertThat(CrashOutlook.backlog(s, List.of("b", "c"))).isEqualTo(". b must first " + LONG);
        assertThat(CrashOutlook.backlog(s, List.of("c"))).isEmpty();
    }
}
