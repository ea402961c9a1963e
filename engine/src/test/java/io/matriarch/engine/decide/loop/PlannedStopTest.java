package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Situations.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.PoolerPause;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.HealthProbe;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which decisions wait for the poolers, and when the poolers are resumed. */
class PlannedStopTest {

    private static final Optional<String> A = Optional.of("a");
    private static final Optional<String> B = Optional.of("b");

    private final List<String> calls = new ArrayList<>();
    private Optional<PoolerPause> pause = Optional.empty();

    /** Runs a cycle in which only the pause is carried over from the last one. */
    private Decision cycle(Situations situation) {
        Situation s = situation.withPoolers().now();
        return step(s.memory(), new Event.Cycle(s, Set.of(), false)).decision().orElseThrow();
    }

    private void paused(Optional<String> failure) {
        step(Memory.START, new Event.PoolersPaused(failure));
    }

    private Step step(Memory memory, Event event) {
        Step step = HaLoop.step(memory.withRequests(it -> it.withPause(pause)), event);
        pause = step.memory().requests().pause();
        for (Effect effect : step.effects()) {
            if (effect instanceof Effect.PausePoolers it) {
                calls.add(it.required() ? "pause" : "try to pause");
            } else if (effect instanceof Effect.ResumePoolers it) {
                calls.add(it.atPrimary() ? "resume" : "cancel");
            }
        }
        return step;
    }

    private static Situations leader() {
        return member().primary()
                .ledBy("a")
                .leaseProvenBefore(Duration.ofSeconds(1))
                .peer("b", false, 1000, Map.of());
    }

    private static Situations switchover() {
        return leader().requested(A, B);
    }

    private static Situations restart() {
        return leader().ordered(new Order.Restart(Optional.empty()));
    }

    private static Situations shutdown() {
        return leader().ordered(new Order.Shutdown());
    }

    static Stream<Supplier<Situations>> planned() {
        return Stream.of(
                PlannedStopTest::switchover, PlannedStopTest::restart, PlannedStopTest::shutdown);
    }

    @ParameterizedTest
    @MethodSource("planned")
    void aPlannedStopWaitsForThePauseAndIsFollowedByTheResume(Supplier<Situations> request) {
        Decision waiting = cycle(request.get());
        assertThat(waiting.effects()).singleElement().isInstanceOf(Effect.PausePoolers.class);
        assertThat(waiting.memory().leader().handover()).isEmpty();
        assertThat(cycle(request.get()).effects()).isEmpty();

        paused(Optional.empty());
        Decision stop = cycle(request.get());
        assertThat(stop.state()).isEqualTo(HaState.HANDING_OVER);
        assertThat(stop.effects()).isEqualTo(request.get().decide().effects());
        PostgresAction action = ((Effect.Start) stop.effects().get(0)).action();
        cycle(request.get().doing(action, Optional.empty()));
        assertThat(calls).hasSize(1);

        cycle(leader().local(Situations.stopped(Role.DEMOTED, false, "shut down")));
        assertThat(calls).hasSize(2).endsWith("resume");
    }

    @ParameterizedTest
    @MethodSource("planned")
    void withoutPoolersTheStopBeginsAtOnce(Supplier<Situations> request) {
        assertThat(request.get().decide().effects())
                .singleElement()
                .isInstanceOf(Effect.Start.class);
    }

    static Stream<Situations> unplanned() {
        return Stream.of(
                leader().requested(Optional.empty(), B),
                shutdown().withoutKey("b").withoutKey("c"),
                shutdown().hung(HealthProbe.WAL_DISK),
                restart().standby(1000),
                switchover().leaseRefused());
    }

    @ParameterizedTest
    @MethodSource("unplanned")
    void otherStopsDoNotWait(Situations situation) {
        Decision withoutPoolers = situation.decide();
        assertThat(withoutPoolers.effects()).isNotEmpty();
        assertThat(cycle(situation)).isEqualTo(withoutPoolers);
        assertThat(calls).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("planned")
    void fencingDoesNotWaitForAPauseThatHasBegun(Supplier<Situations> request) {
        cycle(request.get());
        assertThat(cycle(request.get().leaseRefused()).effects())
                .hasAtLeastOneElementOfType(Effect.Fence.class);
        cycle(request.get().leaseRefused().fencing());
        assertThat(calls).endsWith("cancel");
    }

    @Test
    void aManualFailoverDoesNotWaitForThePauseOfARestart() {
        cycle(restart());
        Decision failover = cycle(restart().requested(Optional.empty(), B));
        assertThat(failover.effects())
                .isEqualTo(leader().requested(Optional.empty(), B).decide().effects());
    }

    @Test
    void aSwitchoverDoesNotBypassThePauseOfARestart() {
        cycle(restart());
        assertThat(cycle(restart().requested(A, B)).effects()).isEmpty();
    }

    @Test
    void aFailedPauseClearsTheSwitchoverAndIsNotRepeated() {
        cycle(switchover());
        paused(Optional.of("busy"));
        for (int i = 0; i < 2; i++) {
            Decision refusal = cycle(switchover());
            assertThat(refusal.effects()).singleElement().isInstanceOf(Effect.ClearFailover.class);
            assertThat(refusal.message()).isEqualTo("switchover is not possible: busy");
        }
        assertThat(calls).containsExactly("pause");
    }

    @Test
    void aFailedPauseRefusesOneRestart() {
        cycle(restart());
        paused(Optional.of("busy"));
        assertThat(cycle(restart()).effects())
                .containsExactly(
                        new Effect.Respond(
                                Situations.REQUEST_ID, 503, "restart is not possible: busy"));
        assertThat(cycle(restart()).effects()).containsExactly(new Effect.PausePoolers(true));
        assertThat(calls).containsExactly("pause", "pause");
    }

    @Test
    void aShutdownReplacesThePauseOfASwitchover() {
        cycle(switchover());

        cycle(switchover().ordered(new Order.Shutdown()));

        assertThat(cycle(shutdown()).rule()).isEqualTo(818);
        assertThat(calls).containsExactly("pause", "cancel", "try to pause");
    }

    @Test
    void aScheduledSwitchoverDoesNotBecomeStaleDuringALongCheckpoint() {
        Situations due = leader().switchoverIn(Duration.ZERO, "a", "b");
        cycle(due);
        paused(Optional.empty());
        Decision later = cycle(due.atWallClock(Situations.WALL.plusSeconds(50)));
        assertThat(later.effects()).singleElement().isInstanceOf(Effect.Start.class);
    }

    @Test
    void aShutdownThatMeetsMaintenanceModeResumesThePoolersBeforeItExits() {
        cycle(shutdown());

        Situations paused = shutdown().paused().unfencedMissingFor(Duration.ofMinutes(1));
        assertThat(cycle(paused).effects()).containsExactly(new Effect.Exit(0, ""));
        assertThat(calls).containsExactly("try to pause", "cancel");
    }

    @Test
    void anExitInMaintenanceModeEndsThePauseOfASwitchover() {
        cycle(switchover().paused());

        assertThat(cycle(switchover().paused().ordered(new Order.Shutdown())).rule())
                .isEqualTo(301);
        assertThat(calls).containsExactly("pause", "cancel");
    }
}
