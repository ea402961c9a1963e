package io.matriarch.engine.shell;

import static io.matriarch.engine.decide.rules.Situations.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Decision;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.PlannedStop;
import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.model.HealthProbe;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.PoolerPort;
import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which decisions wait for the poolers, and when the poolers are resumed. */
class PoolerGateTest implements PoolerPort, PoolerPort.Pause {
    private static final Optional<String> A = Optional.of("a");
    private static final Optional<String> B = Optional.of("b");

    private final List<String> calls = new ArrayList<>();
    private final PoolerGate gate = new PoolerGate(() -> {});
    private Consumer<Optional<String>> done;

    @BeforeEach
    void usePoolers() {
        gate.use(this);
    }

    @Override
    public Optional<Pause> pause(boolean required, Consumer<Optional<String>> result) {
        calls.add(required ? "pause" : "try to pause");
        done = result;
        return Optional.of(this);
    }

    @Override
    public void cancel() {
        calls.add("cancel");
    }

    @Override
    public void resumeAtPrimary() {
        calls.add("resume");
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
                PoolerGateTest::switchover, PoolerGateTest::restart, PoolerGateTest::shutdown);
    }

    @ParameterizedTest
    @MethodSource("planned")
    void aPlannedStopWaitsForThePauseAndIsFollowedByTheResume(Supplier<Situations> request) {
        Decision waiting = gate.decide(request.get().now());
        assertThat(waiting.effects()).isEmpty();
        assertThat(waiting.memory().leader().handover()).isEmpty();
        assertThat(gate.decide(request.get().now()).effects()).isEmpty();

        done.accept(Optional.empty());
        Decision stop = gate.decide(request.get().now());
        assertThat(stop).isEqualTo(request.get().decide());
        PostgresAction action = ((Effect.Start) stop.effects().get(0)).action();
        gate.decide(request.get().doing(action, Optional.empty()).now());
        assertThat(calls).hasSize(1);

        gate.decide(leader().local(Situations.stopped(Role.DEMOTED, false, "shut down")).now());
        assertThat(calls).hasSize(2).endsWith("resume");
    }

    @ParameterizedTest
    @MethodSource("planned")
    void withoutPoolersNothingChanges(Supplier<Situations> request) {
        assertThat(new PoolerGate(() -> {}).decide(request.get().now()))
                .isEqualTo(request.get().decide());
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
        assertThat(situation.decide().effects()).isNotEmpty();
        assertThat(gate.decide(situation.now())).isEqualTo(situation.decide());
        assertThat(calls).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("planned")
    void fencingDoesNotWaitForAPauseThatHasBegun(Supplier<Situations> request) {
        gate.decide(request.get().now());
        assertThat(gate.decide(request.get().leaseRefused().now()).effects())
                .hasAtLeastOneElementOfType(Effect.Fence.class);
        gate.decide(request.get().leaseRefused().fencing().now());
        assertThat(calls).endsWith("cancel");
    }

    @Test
    void aManualFailoverDoesNotWaitForThePauseOfARestart() {
        gate.decide(restart().now());
        Decision failover = gate.decide(restart().requested(Optional.empty(), B).now());
        assertThat(failover).isEqualTo(leader().requested(Optional.empty(), B).decide());
    }

    @Test
    void aSwitchoverDoesNotBypassThePauseOfARestart() {
        gate.decide(restart().now());
        assertThat(gate.decide(restart().requested(A, B).now()).effects()).isEmpty();
    }

    @Test
    void aFailedPauseClearsTheSwitchoverAndIsNotRepeated() {
        gate.decide(switchover().now());
        done.accept(Optional.of("busy"));
        for (int i = 0; i < 2; i++) {
            Decision refusal = gate.decide(switchover().now());
            assertThat(refusal.effects()).singleElement().isInstanceOf(Effect.ClearFailover.class);
            assertThat(refusal.message()).isEqualTo("switchover is not possible: busy");
        }
        assertThat(calls).containsExactly("pause");
    }

    @Test
    void aFailedPauseRefusesOneRestart() {
        gate.decide(restart().now());
        done.accept(Optional.of("busy"));
        assertThat(gate.decide(restart().now()).effects())
                .containsExactly(new Effect.RefuseOrder(503, "restart is not possible: busy"));
        assertThat(gate.decide(restart().now()).effects()).isEmpty();
        assertThat(calls).containsExactly("pause", "pause");
    }

    @Test
    void aShutdownReplacesThePauseOfASwitchover() {
        gate.decide(switchover().now());
        Consumer<Optional<String>> first = done;
        gate.decide(switchover().ordered(new Order.Shutdown()).now());
        first.accept(Optional.empty());
        assertThat(gate.decide(shutdown().now()).effects()).isEmpty();
        assertThat(calls).containsExactly("pause", "cancel", "try to pause");
    }

    @Test
    void aScheduledSwitchoverDoesNotBecomeStaleDuringALongCheckpoint() {
        Situations due = leader().switchoverIn(Duration.ZERO, "a", "b");
        gate.decide(due.now());
        done.accept(Optional.empty());
        Decision later =
                gate.decide(PlannedStop.backdated(due.now(), Situations.WALL.plusSeconds(50)));
        assertThat(later.effects()).singleElement().isInstanceOf(Effect.Start.class);
    }
}
