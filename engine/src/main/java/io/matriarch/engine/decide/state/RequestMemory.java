package io.matriarch.engine.decide.state;

import io.matriarch.engine.model.ScheduledRestart;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The requests to this member that are not complete.
 *
 * @param pending a restart or a reinitialization; there is at most one
 * @param scheduled a restart whose time has not come
 * @param pause the pause of the poolers before a planned stop
 * @param lastStandbySince since when a restart that the daemon needs waits for another standby
 */
public record RequestMemory(
        Optional<Pending> pending,
        Optional<ScheduledRestart> scheduled,
        boolean shutdown,
        Optional<PoolerPause> pause,
        OptionalLong lastStandbySince) {

    /** The state of a daemon that has just started. */
    public static final RequestMemory START =
            new RequestMemory(
                    Optional.empty(),
                    Optional.empty(),
                    false,
                    Optional.empty(),
                    OptionalLong.empty());

    /**
     * An accepted request.
     *
     * @param id identifies the client that waits for the response
     * @param started its action is running
     */
    public record Pending(long id, Order order, boolean started) {}

    /**
     * The request that the rules should act on. A shutdown comes first. A request that waits for
     * the poolers is left out, so that it delays no other rule.
     */
    Optional<Order> order() {
        if (shutdown) {
            return isPausingFor(PoolerPause.Purpose.SHUTDOWN)
                    ? Optional.empty()
                    : Optional.of(new Order.Shutdown());
        }
        return pending.filter(it -> !it.started() && !isPausingFor(PoolerPause.Purpose.RESTART))
                .map(Pending::order);
    }

    private boolean isPausingFor(PoolerPause.Purpose purpose) {
        return pause.filter(it -> it.purpose() == purpose && it.isPausing()).isPresent();
    }

    public boolean hasRestart() {
        return pending.filter(it -> it.order() instanceof Order.Restart).isPresent();
    }

    /** Whether another request can be accepted. */
    public boolean isFree() {
        return pending.isEmpty() && !shutdown;
    }

    public RequestMemory withPending(long id, Order order, boolean started) {
        return new RequestMemory(
                Optional.of(new Pending(id, order, started)),
                scheduled,
                shutdown,
                pause,
                lastStandbySince);
    }

    public RequestMemory withoutPending() {
        return new RequestMemory(Optional.empty(), scheduled, shutdown, pause, lastStandbySince);
    }

    public RequestMemory withScheduled(Optional<ScheduledRestart> value) {
        return new RequestMemory(pending, value, shutdown, pause, lastStandbySince);
    }

    public RequestMemory withShutdown() {
        return new RequestMemory(pending, scheduled, true, pause, lastStandbySince);
    }

    public RequestMemory withPause(Optional<PoolerPause> value) {
        return new RequestMemory(pending, scheduled, shutdown, value, lastStandbySince);
    }

    public RequestMemory withLastStandbySince(OptionalLong value) {
        return new RequestMemory(pending, scheduled, shutdown, pause, value);
    }
}
