package io.matriarch.engine.shell;

import io.matriarch.engine.decide.rules.Restarts;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.model.ScheduledRestart;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.engine.port.MemberControl.RestartOrder;
import io.matriarch.engine.port.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * What operators ask of this member by REST, now or at a time: checked, and placed as an order for
 * the rules. The requests may come from any thread; the rest lives on the decision lane.
 */
final class OperatorRequests {
    private final Scheduler scheduler;
    private final Configuration configuration;
    private final Locals locals;
    private final ActionSlot actions;
    private final Orders orders;
    private final Runnable look;

    private Optional<ScheduledRestart> scheduledRestart = Optional.empty();
    private Scheduler.Cancellable restartTimer = () -> {};

    OperatorRequests(
            Scheduler scheduler,
            Configuration configuration,
            Locals locals,
            ActionSlot actions,
            Orders orders,
            Runnable look) {
        this.scheduler = scheduler;
        this.configuration = configuration;
        this.locals = locals;
        this.actions = actions;
        this.orders = orders;
        this.look = look;
    }

    Optional<ScheduledRestart> scheduled() {
        return scheduledRestart;
    }

    CompletionStage<Reply> restart(RestartOrder order, Optional<Duration> timeout) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        scheduler.execute(
                () -> {
                    Optional<String> obstacle = busy();
                    if (obstacle.isPresent()) {
                        reply.complete(new Reply(503, obstacle.get()));
                        return;
                    }
                    orders.place(new Order.Restart(timeout, order, Optional.empty()), reply);
                    look.run();
                });
        return reply;
    }

    private Optional<String> busy() {
        if (actions.running().isPresent()) {
            return Optional.of(actions.running().get().action().title() + " already in progress");
        }
        return orders.free() ? Optional.empty() : Optional.of("restart already in progress");
    }

    CompletionStage<Reply> scheduleRestart(ScheduledRestart restart) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        scheduler.execute(
                () -> {
                    if (scheduledRestart.isPresent()) {
                        reply.complete(new Reply(409, "Another restart is already scheduled"));
                        return;
                    }
                    scheduledRestart = Optional.of(restart);
                    reply.complete(new Reply(202, "Restart scheduled"));
                    look.run();
                });
        return reply;
    }

    CompletionStage<Boolean> cancelScheduledRestart() {
        CompletableFuture<Boolean> had = new CompletableFuture<>();
        scheduler.execute(
                () -> {
                    had.complete(scheduledRestart.isPresent());
                    scheduledRestart = Optional.empty();
                    look.run();
                });
        return had;
    }

    CompletionStage<Reply> reinitialize(boolean force, boolean fromLeader) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        scheduler.execute(
                () -> {
                    Optional<String> obstacle = busy();
                    if (obstacle.isPresent() && !(force && actions.running().isPresent())) {
                        reply.complete(new Reply(503, obstacle.get()));
                        return;
                    }
                    orders.place(new Order.Reinitialize(force, fromLeader), reply);
                    look.run();
                });
        return reply;
    }

    /**
     * Hands a planned restart over to the rules when its time has come, or when it is not needed
     * any more. In maintenance mode, and while nobody leads, it waits.
     */
    void fireScheduledRestart(boolean led) {
        if (scheduledRestart.isEmpty()
                || !led
                || configuration.settings().pause()
                || !orders.free()) {
            return;
        }
        ScheduledRestart planned = scheduledRestart.get();
        Duration left = Duration.between(scheduler.wall(), planned.at().toInstant());
        boolean happened =
                locals.current().filter(l -> Restarts.hasHappened(planned, l)).isPresent();
        if (!happened && !left.isNegative() && !left.isZero()) {
            restartTimer.cancel();
            restartTimer = scheduler.after(left, look);
        } else {
            scheduledRestart = Optional.empty();
            orders.place(Restarts.order(planned), new CompletableFuture<>());
        }
    }
}
