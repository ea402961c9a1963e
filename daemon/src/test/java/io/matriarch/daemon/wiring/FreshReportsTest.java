package io.matriarch.daemon.wiring;

import static io.matriarch.daemon.Waits.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.daemon.http.SampleStates;
import io.matriarch.engine.model.Health;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.Tags;
import io.matriarch.engine.port.FailsafeReport;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberReport;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FreshReportsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final List<CompletableFuture<LocalState>> looks = new ArrayList<>();
    private MemberReport known = report();
    private long now;
    private final FreshReports reports =
            new FreshReports(
                    (MemberControl)
                            Proxy.newProxyInstance(
                                    getClass().getClassLoader(),
                                    new Class<?>[] {MemberControl.class},
                                    (proxy, method, arguments) -> known),
                    () -> {
                        looks.add(new CompletableFuture<>());
                        return looks.get(looks.size() - 1);
                    },
                    () -> now);

    private static MemberReport report() {
        return report(MemberState.STARTING);
    }

    private static MemberReport report(MemberState state) {
        return new MemberReport(
                "pg1",
                "demo",
                Optional.of(state(state)),
                Health.GOOD,
                false,
                Optional.empty(),
                Optional.empty(),
                Settings.defaults(),
                Tags.NONE,
                Optional.empty(),
                7,
                "",
                Optional.empty(),
                Optional.empty(),
                List.of(),
                FailsafeReport.OFF,
                0,
                Optional.empty(),
                Optional.empty());
    }

    private static LocalState state(MemberState state) {
        return new LocalState(
                LocalState.DataDirectory.PRESENT,
                "",
                Optional.empty(),
                true,
                state,
                Role.REPLICA,
                SampleStates.running(Role.REPLICA)
                        .status()
                        .filter(any -> state == MemberState.RUNNING),
                Optional.empty(),
                Optional.empty(),
                true,
                Map.of(),
                0,
                Optional.empty());
    }

    @Test
    void whoWantsToKnowExactlyHearsOfALookThatWasBegunAfterwards() {
        CompletableFuture<MemberReport> first = reports.report(Duration.ZERO);
        now++;
        CompletableFuture<MemberReport> second = reports.report(Duration.ZERO);
        assertThat(looks).hasSize(2);
        LocalState running = state(MemberState.RUNNING);
        looks.forEach(look -> look.complete(running));
        assertThat(first.join().local()).containsSame(running);
        assertThat(second.join()).as("one report for one picture").isSameAs(first.join());
    }

    @Test
    void aYoungPictureIsSharedUntilItOrTheMemberChanges() {
        known = report(MemberState.RUNNING);
        reports.report(SECOND);
        looks.get(0).complete(state(MemberState.RUNNING));
        MemberReport first = reports.report(SECOND).join();
        assertThat(reports.report(SECOND).join()).isSameAs(first);
        known = report(MemberState.RUNNING);
        assertThat(reports.report(SECOND).join()).isNotSameAs(first).isEqualTo(first);
        assertThat(looks).hasSize(1);
        now += SECOND.toNanos() + 1;
        assertThat(reports.report(SECOND)).isNotDone();
        assertThat(looks).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"STARTING, STARTING", "STARTING, RUNNING", "RUNNING, STOPPING"})
    void anObservationIsNotSharedWhileTheServerChangesItsState(
            MemberState observed, MemberState published) {
        reports.report(SECOND);
        looks.get(0).complete(state(observed));
        known = report(published);

        assertThat(reports.report(SECOND)).isNotDone();
    }

    @Test
    void aServerThatDoesNotAnswerIsToldOfInTime() {
        assertThat(reports.report(Duration.ZERO))
                .succeedsWithin(LIMIT)
                .satisfies(
                        report ->
                                assertThat(report.local().orElseThrow().state())
                                        .isEqualTo(MemberState.STARTING));
    }
}
