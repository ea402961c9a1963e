package io.matriarch.engine.shell;

import io.matriarch.engine.decide.rules.SlotRestart;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.Situation;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Orders the restart by which a standby takes over logical slots, as an operator would, and takes
 * it back if the standby is needed before it begins. Lives on the decision lane.
 */
final class SlotRestarts {
    private static final Logger LOG = LoggerFactory.getLogger(SlotRestarts.class);

    private final Orders orders;
    private Optional<Order> mine = Optional.empty();

    SlotRestarts(Orders orders) {
        this.orders = orders;
    }

    /**
     * @param waiting names of the slots
     * @param situation only asked for if there is something to do
     */
    void look(Set<String> waiting, Supplier<Situation> situation) {
        mine = mine.filter(order -> orders.current().filter(o -> o == order).isPresent());
        if (mine.isPresent() && !SlotRestart.mayGoOn(situation.get())) {
            LOG.info(
                    "postponing the restart for logical replication slots because"
                            + " it is not safe to restart this standby now");
            orders.answer(503, "postponed");
            mine = Optional.empty();
        }
        if (!waiting.isEmpty() && orders.free() && SlotRestart.mayBegin(situation.get())) {
            LOG.info(
                    "restarting PostgreSQL to load copied logical replication slots: {}",
                    String.join(", ", waiting));
            Order restart = new Order.Restart(Optional.empty());
            mine = Optional.of(restart);
            orders.place(restart, new CompletableFuture<>());
        }
    }
}
