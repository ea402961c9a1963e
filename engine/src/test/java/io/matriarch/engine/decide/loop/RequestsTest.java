package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Situations.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Restarts;
import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.RequestMemory;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.ScheduledRestart;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.MemberControl.RestartOrder;
import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Each request gets one response, and a scheduled restart runs once. */
class RequestsTest {

    private static final Order RESTART = new Order.Restart(Optional.empty());
    private static final PostgresAction RESTARTING = new PostgresAction.Restart(Duration.ZERO);

    private final List<String> responses = new ArrayList<>();
    private Memory memory = Memory.START;

    private Step send(Event event) {
        Step step = HaLoop.step(memory, event);
        memory = step.memory();
        for (Effect effect : step.effects()) {
            if (effect instanceof Effect.Respond response) {
                responses.add(response.id() + ": " + response.status());
            }
        }
        return step;
    }

    private Decision cycle(Situations situation) {
        return send(new Event.Cycle(situation.now(), Set.of(), false)).decision().orElseThrow();
    }

    private static Situations standby() {
        return member().ledBy("b");
    }

    private static Situations unresponsiveStandby() {
        return standby().local(Situations.mute(MemberState.RUNNING, Role.REPLICA));
    }

    private void finishRestart() {
        send(new Event.ActionFinished(standby().now(), RESTARTING, new ActionResult.Succeeded()));
    }

    private void schedule(long seconds, String role) {
        ScheduledRestart restart =
                new ScheduledRestart(
                        Situations.WALL.plusSeconds(seconds).atOffset(ZoneOffset.UTC),
                        Map.of("role", role),
                        "");
        send(new Event.RestartScheduled(1, restart));
        send(new Event.RestartScheduled(2, restart));
        assertThat(responses).containsExactly("1: 202", "2: 409");
    }

    @Test
    void aRestartIsAnsweredWhenItHasEndedAndExcludesAnother() {
        send(new Event.OrderPlaced(1, RESTART, Optional.empty()));
        assertThat(cycle(standby()).rule()).isEqualTo(501);
        send(new Event.OrderPlaced(2, RESTART, Optional.empty()));
        finishRestart();

        assertThat(responses).containsExactly("2: 503", "1: 200");
    }

    @Test
    void aRequestThatIsReplacedOrMeetsAShutdownIsAnswered() {
        Optional<Situation> running =
                Optional.of(standby().doing(RESTARTING, Optional.empty()).now());
        Order forced = new Order.Reinitialize(true, false);

        send(new Event.OrderPlaced(1, forced, running));
        send(new Event.OrderPlaced(2, forced, running));
        send(new Event.ShutdownRequested());
        send(new Event.OrderPlaced(3, forced, running));

        assertThat(responses).containsExactly("1: 503", "2: 503", "3: 503");
    }

    @Test
    void aScheduledRestartRunsOnceWhenItIsDue() {
        schedule(-1, "replica");

        assertThat(cycle(standby()).rule()).isEqualTo(501);
        finishRestart();
        assertThat(cycle(standby()).rule()).isNotEqualTo(501);
        assertThat(memory.requests()).isEqualTo(RequestMemory.START);
    }

    @Test
    void aScheduledRestartIsForTheFirstServerThatResponds() {
        schedule(3, "replica");
        cycle(standby().local(Situations.mute()));
        cycle(standby());

        assertThat(memory.requests().scheduled())
                .map(ScheduledRestart::postmasterStartTime)
                .contains(Restarts.startTime(standby().now().local()).orElseThrow());
    }

    @Test
    void aScheduledRestartKeepsItsConditions() {
        schedule(-1, "primary");

        assertThat(cycle(standby()).rule()).isEqualTo(335);
    }

    @Test
    void aVersionConditionIsNotMetWhileTheVersionIsUnknown() {
        RestartOrder below99 = new RestartOrder(Optional.empty(), Optional.of(990000), false);
        Order restart = new Order.Restart(Optional.empty(), below99, Optional.empty());

        send(new Event.OrderPlaced(1, restart, Optional.empty()));
        assertThat(cycle(unresponsiveStandby()).rule()).isEqualTo(335);

        send(new Event.OrderPlaced(2, restart, Optional.empty()));
        assertThat(cycle(standby()).rule()).isEqualTo(501);
    }

    @Test
    void aScheduledUpdateIsNotDroppedWhileTheVersionIsUnknown() {
        ScheduledRestart update =
                new ScheduledRestart(
                        Situations.WALL.atOffset(ZoneOffset.UTC),
                        Map.of("postgres_version", "99.0"),
                        "");
        send(new Event.RestartScheduled(1, update));

        assertThat(cycle(unresponsiveStandby()).rule()).isEqualTo(501);
    }

    @Test
    void aFutureRestartSetsTheNextCycleAndCanBeCancelled() {
        schedule(3, "replica");

        assertThat(cycle(standby()).nextWake()).isEqualTo(Duration.ofSeconds(3));
        assertThat(memory.requests().pending()).isEmpty();
        send(new Event.RestartUnscheduled(3));
        send(new Event.RestartUnscheduled(4));
        assertThat(responses).endsWith("3: 200", "4: 404");
    }

    @Test
    void aScheduledRestartWaitsInMaintenanceModeAndWithoutALeader() {
        schedule(-1, "replica");

        cycle(member());
        cycle(standby().paused());

        assertThat(memory.requests().pending()).isEmpty();
        assertThat(memory.requests().scheduled()).isPresent();
    }

    @Test
    void aForcedReinitThatWouldBeRefusedCancelsNothing() {
        Situations withoutLeader = member().doing(RESTARTING, Optional.empty());
        send(
                new Event.OrderPlaced(
                        1, new Order.Reinitialize(true, false), Optional.of(withoutLeader.now())));

        assertThat(cycle(withoutLeader).has(Effect.CancelAction.class)).isFalse();
        assertThat(responses).containsExactly("1: 503");
    }

    @Test
    void aDueRestartThatHasNotBegunCanBeCancelled() {
        schedule(-1, "replica");
        memory = Requests.admitScheduledRestart(standby().now().withMemory(memory));
        send(new Event.RestartUnscheduled(3));

        assertThat(responses).endsWith("3: 200");
        assertThat(memory.requests()).isEqualTo(RequestMemory.START);
    }

    @Test
    void aDueRestartThatHasNotBegunWaitsInMaintenanceMode() {
        schedule(-1, "replica");
        memory = Requests.admitScheduledRestart(standby().now().withMemory(memory));

        assertThat(cycle(standby().paused()).has(Effect.Start.class)).isFalse();
        assertThat(cycle(standby()).rule()).isEqualTo(501);
    }
}
