package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.Member;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Restarts PostgreSQL on one member at a time, with at most one switchover.
 *
 * <p>Each call plans from the current state. A member needs a restart if one is pending, or if it
 * still runs the postmaster that it ran when the first call selected it. A resumed run is therefore
 * also right after a failover, a manual restart or another change of the configuration.
 */
public final class RollingRestart implements Procedure {

    /** For each member, the start time of the postmaster to replace, or an empty text. */
    private static final String TO_REPLACE = "postmasters";

    private final Surroundings surroundings;
    private final CtlSession session;
    private final boolean onlyPending;
    private final Duration timeout;

    /**
     * @param onlyPending whether to leave out members without a pending restart
     * @param timeout how long a step waits for the members to be healthy
     */
    public RollingRestart(
            Surroundings surroundings, CtlSession session, boolean onlyPending, Duration timeout) {
        this.surroundings = surroundings;
        this.session = session;
        this.onlyPending = onlyPending;
        this.timeout = timeout;
    }

    @Override
    public String name() {
        return "rolling restart";
    }

    @Override
    public String hint() {
        return "To resume it, run \"matriarchctl restart %s --rolling\"; add --cancel to give it up."
                .formatted(session.cluster());
    }

    @Override
    public Plan plan(ClusterPicture picture, Optional<MaintenanceRun> earlier)
            throws InterruptedException {
        Plan plan = new Plan();
        List<Member> members = List.copyOf(picture.view().members().values());
        for (Member late : new AppliedConfig(surroundings, session).await(picture, members)) {
            plan.obstacle(late.name() + " has not applied the dynamic configuration; see its log");
        }
        ClusterHealth health = ClusterHealth.of(session.api(), picture.view());
        Map<String, Object> toReplace =
                earlier.isPresent() && earlier.get().data().get(TO_REPLACE) instanceof Map<?, ?> map
                        ? Json.keyed(map)
                        : select(health);
        RestartChecks checks = new RestartChecks(session);
        checks.checkCluster(plan, picture, health, toReplace.keySet());
        if (plan.hasObstacles()) {
            return plan;
        }
        Set<String> selected = new TreeSet<>();
        health.statuses()
                .forEach(
                        (name, status) -> {
                            if (status.isRestartPending()
                                    || status.startTime().equals(toReplace.get(name))) {
                                selected.add(name);
                            }
                        });
        Set<String> skipped = new TreeSet<>(health.statuses().keySet());
        skipped.removeAll(selected);
        if (earlier.isPresent() && !skipped.isEmpty()) {
            plan.note(
                    "this continues the earlier run and skips %s; to start over, use --cancel first."
                            .formatted(String.join(", ", skipped)));
        }
        if (selected.isEmpty()) {
            return plan.note("no member needs a restart");
        }
        checks.checkRestarts(plan, members, selected);
        RestartSteps steps = new RestartSteps(session.api(), health.statuses().keySet(), timeout);
        new RestartOrder(picture, health, selected, steps).addTo(plan);
        return plan.data(TO_REPLACE, toReplace);
    }

    private Map<String, Object> select(ClusterHealth health) {
        Map<String, Object> startTimes = new TreeMap<>();
        health.statuses()
                .forEach(
                        (name, status) ->
                                startTimes.put(name, onlyPending ? "" : status.startTime()));
        return startTimes;
    }
}
