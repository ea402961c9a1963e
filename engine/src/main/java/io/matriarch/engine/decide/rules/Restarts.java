package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.model.ScheduledRestart;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberControl.RestartOrder;
import java.time.Duration;
import java.util.Optional;

/** Restarts that an operator has planned, or wants under conditions only. */
public final class Restarts {
    private Restarts() {}

    /** The order for a planned restart whose time has come, with the conditions of its request. */
    public static Order.Restart order(ScheduledRestart planned) {
        Optional<Duration> timeout =
                planned.filters().get("timeout") instanceof Number seconds
                        ? Optional.of(Duration.ofSeconds(seconds.longValue()))
                        : Optional.empty();
        RestartOrder conditions =
                new RestartOrder(
                        Optional.ofNullable(planned.filters().get("role")).map(String::valueOf),
                        Optional.ofNullable(planned.filters().get("postgres_version"))
                                .map(String::valueOf)
                                .map(Restarts::versionNumber),
                        planned.filters().containsKey("restart_pending"));
        return new Order.Restart(timeout, conditions, Optional.of(planned));
    }

    /** {@code 15.18} is 150018, {@code 9.6.24} is 90624. */
    private static int versionNumber(String text) {
        String[] parts = text.split("\\.");
        int major = Integer.parseInt(parts[0]);
        int minor = parts.length > 1 ? Integer.parseInt(parts[1]) : 0;
        return major >= 10
                ? major * 10000 + minor
                : major * 10000 + minor * 100 + (parts.length > 2 ? Integer.parseInt(parts[2]) : 0);
    }

    /** Sets the start time of the server, unless it is already set. */
    public static ScheduledRestart withStartTime(ScheduledRestart planned, LocalState local) {
        return planned.postmasterStartTime().isEmpty()
                ? new ScheduledRestart(planned.at(), planned.filters(), startTime(local).orElse(""))
                : planned;
    }

    /** The server is not the one that the restart was planned for. */
    public static boolean hasHappened(ScheduledRestart planned, LocalState local) {
        return !planned.postmasterStartTime().isEmpty()
                && startTime(local)
                        .filter(at -> !at.equals(planned.postmasterStartTime()))
                        .isPresent();
    }

    public static boolean hasHappened(Order.Restart order, LocalState local) {
        return order.planned().filter(planned -> hasHappened(planned, local)).isPresent();
    }

    public static Optional<String> startTime(LocalState local) {
        return local.status().map(status -> status.postmasterStartTime());
    }

    public static boolean isWanted(Order.Restart order, LocalState local) {
        RestartOrder when = order.conditions();
        return when.role().map(local.role().callbackText()::equals).orElse(true)
                && when.belowVersion().map(limit -> isOutdated(order, limit, local)).orElse(true)
                && (!when.onlyIfPending() || !local.pendingRestart().isEmpty());
    }

    /**
     * A server that does not respond may be busy, and up to date. A caller can try again, but a
     * refused scheduled restart would skip the update unnoticed.
     */
    private static boolean isOutdated(Order.Restart order, int limit, LocalState local) {
        return local.status()
                .map(status -> status.serverVersion() < limit)
                .orElse(order.planned().isPresent());
    }
}
