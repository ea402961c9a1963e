package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.model.ScheduledRestart;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** When a planned restart is handed to the rules. */
class OperatorRequestsTest {
    private static final boolean LED = true;

    private final HeldLane lane = new HeldLane();
    private final Orders orders = new Orders();
    private final Configuration configuration =
            new Configuration(ConfigurationTest::options, new HeldStore(), ttl -> {}, Map.of());

    /** No server is looked at, and nothing done to one. */
    private final OperatorRequests requests =
            new OperatorRequests(
                    lane,
                    configuration,
                    new Locals(lane, null, () -> {}),
                    new ActionSlot(lane, null, null),
                    orders,
                    () -> {});

    private ScheduledRestart plan(Duration left) {
        ScheduledRestart planned =
                new ScheduledRestart(
                        lane.wall().plus(left).atOffset(ZoneOffset.UTC),
                        Map.of("role", "replica"),
                        "2026-11-23 02:24:37+00:00");
        assertThat(requests.scheduleRestart(planned))
                .isCompletedWithValueMatching(reply -> reply.status() == 202);
        assertThat(requests.scheduleRestart(planned))
                .isCompletedWithValueMatching(reply -> reply.status() == 409);
        return planned;
    }

    @Test
    void onceWhenItsTimeHasCome() {
        ScheduledRestart planned = plan(Duration.ofSeconds(-1));
        requests.fireScheduledRestart(LED);
        Order.Restart order = (Order.Restart) orders.current().orElseThrow();
        assertThat(order.planned()).contains(planned);
        assertThat(order.conditions().role()).contains("replica");

        orders.answer(200, "");
        requests.fireScheduledRestart(LED);
        assertThat(orders.current()).isEmpty();
        assertThat(requests.scheduled()).isEmpty();
    }

    @Test
    void notBeforeItsTimeNorWhenItWasTakenBack() {
        plan(Duration.ofSeconds(10));
        requests.fireScheduledRestart(LED);
        assertThat(orders.current()).isEmpty();
        assertThat(requests.cancelScheduledRestart()).isCompletedWithValue(true);
        assertThat(requests.cancelScheduledRestart()).isCompletedWithValue(false);
    }

    @Test
    void notInMaintenanceModeNorWhileNobodyLeads() {
        ScheduledRestart planned = plan(Duration.ofSeconds(-1));
        requests.fireScheduledRestart(!LED);
        configuration.see(Map.of("ttl", 40, "pause", true));
        requests.fireScheduledRestart(LED);
        assertThat(orders.current()).isEmpty();
        assertThat(requests.scheduled()).as("it is not forgotten").contains(planned);
    }
}
