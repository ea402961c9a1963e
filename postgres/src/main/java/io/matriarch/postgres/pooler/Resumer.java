package io.matriarch.postgres.pooler;

import io.matriarch.engine.port.PoolerStatus;
import io.matriarch.engine.port.PoolerStatus.State;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Ends a pause that a member has made. A pooler without the marker is left as it is. */
final class Resumer {
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(25);

    private Resumer() {}

    static PoolerStatus now(AdminConsole console) throws SQLException {
        Marker marker = console.marker();
        if (marker.held()) {
            console.reconnect();
        }
        if (marker.set()) {
            console.resume();
        }
        return console.status(State.RUNNING);
    }

    /**
     * Resumes the pooler when its route reaches a primary, or else when that is overdue.
     *
     * @param owners for an abandoned pause, its silent owners; if another member takes the pause
     *     over, the pooler stays paused
     */
    static PoolerStatus atPrimary(
            AdminConsole console,
            RouteProbe probe,
            BooleanSupplier overdue,
            Optional<Set<String>> owners)
            throws SQLException, InterruptedException {
        Marker first = console.marker();
        // A script may change the route at any time, so it is read again for each probe.
        for (Marker marker = first; marker.set(); marker = console.marker()) {
            Optional<String> problem = probe.problem(marker);
            if (owners.isPresent() && isTakenOver(console, first, owners.get())) {
                return console.status(State.PAUSED);
            }
            if (problem.isEmpty()) {
                return now(console);
            }
            if (overdue.getAsBoolean()) {
                return now(console)
                        .withWarning(
                                "resumed pooler \"%s\" although %s; clients may get errors"
                                        .formatted(console.address(), problem.get()));
            }
            Thread.sleep(PROBE_INTERVAL.toMillis());
        }
        return console.status(State.RUNNING);
    }

    private static boolean isTakenOver(AdminConsole console, Marker before, Set<String> owners)
            throws SQLException {
        return !owners.containsAll(console.otherOwners())
                || console.marker().held() && !before.held();
    }
}
