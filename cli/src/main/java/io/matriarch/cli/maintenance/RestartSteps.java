package io.matriarch.cli.maintenance;

import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.rest.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The steps of a rolling restart. Each step begins and ends with all members healthy, so two
 * members are never down at the same time.
 */
final class RestartSteps {
    private static final int PRECONDITION_FAILED = 412;

    private final MemberApi api;
    private final Set<String> members;
    private final Duration timeout;

    /**
     * @param members those that must be healthy, also if they disappear from the DCS
     * @param timeout of each wait
     */
    RestartSteps(MemberApi api, Set<String> members, Duration timeout) {
        this.api = api;
        this.members = Set.copyOf(members);
        this.timeout = timeout;
    }

    /**
     * Restarts a member, unless it has restarted since the plan was made and has nothing pending.
     *
     * @param startTime of its PostgreSQL when the plan was made
     * @param asLeader whether the plan expects the member to be the leader
     */
    void restart(RunContext context, String name, String startTime, boolean asLeader)
            throws InterruptedException {
        ClusterHealth health = awaitHealthy(context);
        MemberStatus status = health.status(name);
        if (!status.startTime().equals(startTime) && !status.isRestartPending()) {
            context.report(name + " has already restarted");
            return;
        }
        if (health.view().isLeader(name) != asLeader) {
            throw leaderChanged(health.view());
        }
        String action = "restart " + name;
        Member member = health.view().members().get(name);
        expectSuccess(
                action, post(action, member, "/restart", Map.of("timeout", timeout.toSeconds())));
        awaitHealthy(context);
    }

    /** Lets the leader choose its successor, as in any switchover without a candidate. */
    void switchOver(RunContext context, String leader) throws InterruptedException {
        awaitHealthy(context);
        context.await(timeout, picture -> trySwitchover(picture.view(), leader));
        context.report(awaitHealthy(context).view().leader().orElseThrow() + " is the leader");
    }

    /** A restarted standby needs a moment to become synchronous again, so a refusal is retried. */
    private Optional<String> trySwitchover(ClusterView view, String leader) {
        if (!view.isLeader(leader)) {
            throw leaderChanged(view);
        }
        if (ClusterSettings.of(view).synchronousMode() != SynchronousMode.OFF
                && view.sync().voters().isEmpty()) {
            return Optional.of("there is no synchronous standby");
        }
        String action = "switch over from " + leader;
        RestResponse answer =
                post(action, view.members().get(leader), "/switchover", Map.of("leader", leader));
        if (answer.status() == PRECONDITION_FAILED) {
            return Optional.of(answer.text());
        }
        expectSuccess(action, answer);
        return Optional.empty();
    }

    /** Fails if a member still has a pending restart. */
    void verify(RunContext context) throws InterruptedException {
        Map<String, MemberStatus> statuses = awaitHealthy(context).statuses();
        String pending =
                statuses.keySet().stream()
                        .filter(name -> statuses.get(name).isRestartPending())
                        .map(name -> name + " (" + statuses.get(name).pendingChanges() + ")")
                        .collect(Collectors.joining(", "));
        if (!pending.isEmpty()) {
            throw new StepFailure("a restart is still pending on " + pending);
        }
        statuses.forEach(
                (name, status) -> context.report(name + " runs PostgreSQL " + status.version()));
    }

    /** Waits until all members run, and the replicas have replayed what the leader had by then. */
    ClusterHealth awaitHealthy(RunContext context) throws InterruptedException {
        ClusterHealth first = await(context, health -> Optional.empty());
        long position = first.status(first.view().leader().orElseThrow()).position();
        return await(context, health -> health.behind(position));
    }

    ClusterHealth await(RunContext context, Function<ClusterHealth, Optional<String>> obstacle)
            throws InterruptedException {
        AtomicReference<ClusterHealth> last = new AtomicReference<>();
        context.await(
                timeout,
                picture -> {
                    if (picture.settings().pause()) {
                        throw new StepFailure("maintenance mode was turned on");
                    }
                    last.set(ClusterHealth.of(api, picture.view()));
                    List<String> problems = last.get().problems(members);
                    return problems.isEmpty()
                            ? obstacle.apply(last.get())
                            : Optional.of(String.join("; ", problems));
                });
        return last.get();
    }

    private RestResponse post(String action, Member member, String path, Map<String, Object> body) {
        try {
            return api.send(member, "POST", path, Optional.of(body), timeout.plus(MemberApi.SHORT));
        } catch (NoResponseException e) {
            String doubt = e.mayHaveArrived() ? "; the request may still be in progress" : "";
            throw new StepFailure("could not " + action + ": " + e.getMessage() + doubt, e);
        }
    }

    private static void expectSuccess(String action, RestResponse answer) {
        if (answer.status() != 200) {
            throw new StepFailure(
                    "could not %s: %s (HTTP status %d)"
                            .formatted(action, answer.text(), answer.status()));
        }
    }

    static StepFailure leaderChanged(ClusterView view) {
        return new StepFailure(
                "the leader has changed since the plan was made, to "
                        + view.leader().orElse("no member"));
    }
}
