package io.matriarch.cli.upgrade;

import io.matriarch.cli.client.ApiAnswer;
import io.matriarch.cli.client.ApiException;
import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.MemberApi;
import io.matriarch.cli.maintenance.Plan;
import io.matriarch.cli.maintenance.RunContext;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.codec.UpgradeCodec;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.UpgradePlan;
import io.matriarch.engine.model.UpgradeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** The members of an upgrade: what they reported when the command began, and requests to them. */
final class Participants {
    /** For steps in the outage that take seconds, unless the member is lost. */
    static final Duration MINUTES = Duration.ofMinutes(10);

    /** For steps whose time grows with the database. */
    static final Duration HOURS = Duration.ofDays(1);

    private final MemberApi api;
    private final ClusterView view;
    private final Set<String> skipped;
    private final Map<String, UpgradeState> states = new TreeMap<>();
    private final Map<String, String> failures = new TreeMap<>();

    /**
     * Asks all registered members for their state.
     *
     * @param skipped members that are down and get no request
     */
    Participants(MemberApi api, ClusterView view, Set<String> skipped) {
        this.api = api;
        this.view = view;
        this.skipped = skipped;
        for (Response response :
                ask(registered(), name -> post(name, "status", Map.of(), MemberApi.SHORT))) {
            response.failure().ifPresent(reason -> failures.put(response.member(), reason));
            UpgradeCodec.state(response.json())
                    .ifPresent(state -> states.put(response.member(), state));
        }
    }

    /** One member's JSON, or why there is none. */
    record Response(String member, Map<String, Object> json, Optional<String> failure) {}

    static List<Response> ask(List<String> members, Function<String, Map<String, Object>> request) {
        return AtOnce.ask(
                members,
                name -> {
                    try {
                        return new Response(name, request.apply(name), Optional.empty());
                    } catch (StepFailure e) {
                        return new Response(name, Map.of(), Optional.of(e.getMessage()));
                    }
                });
    }

    /** Runs the work for all members in parallel. Fails after all have ended, if any has failed. */
    static void onEach(List<String> members, Consumer<String> work) {
        Function<String, Map<String, Object>> request =
                name -> {
                    work.accept(name);
                    return Map.of();
                };
        List<String> failed =
                ask(members, request).stream()
                        .flatMap(response -> response.failure().stream())
                        .toList();
        if (!failed.isEmpty()) {
            throw new StepFailure(String.join("; ", failed));
        }
    }

    /** The same members with their present states. */
    Participants askAgain() {
        return new Participants(api, view, skipped);
    }

    /** False if the leader is skipped, or has already finished this upgrade. */
    boolean hasPackage(UpgradePlan plan) {
        return plan().isEmpty() || state(plan.leader()).isPresent();
    }

    ClusterView view() {
        return view;
    }

    List<String> registered() {
        return withoutSkipped(view.members().keySet());
    }

    List<String> withoutSkipped(Collection<String> members) {
        return members.stream().filter(name -> !skipped.contains(name)).toList();
    }

    boolean isSkipped(String member) {
        return skipped.contains(member);
    }

    boolean responds(String member) {
        return registered().contains(member) && !failures.containsKey(member);
    }

    /** By member; a member that takes part in no upgrade has no entry. */
    Map<String, UpgradeState> states() {
        return states;
    }

    Optional<UpgradeState> state(String member) {
        return Optional.ofNullable(states.get(member));
    }

    /** The members of the upgrade that respond, but have no state of it. */
    List<String> withoutState(UpgradePlan plan) {
        return plan.members().stream()
                .filter(name -> responds(name) && state(name).isEmpty())
                .toList();
    }

    /**
     * Whether a member other than this one leads the old cluster, which makes this one outdated.
     */
    boolean isSuperseded(String member, UpgradePlan plan) {
        return view.systemId().equals(Optional.of(plan.oldSystemId()))
                && view.leader().filter(name -> !name.equals(member)).isPresent();
    }

    /** The upgrade that is in progress. */
    Optional<UpgradePlan> plan() {
        return states.values().stream().map(UpgradeState::plan).findFirst();
    }

    /** Adds an obstacle for each member whose state is unknown. */
    void requireAll(Plan plan) {
        failures.values().forEach(plan::obstacle);
        for (String name : withoutSkipped(plan().map(UpgradePlan::members).orElse(List.of()))) {
            if (!view.members().containsKey(name)) {
                plan.obstacle(
                        "member %s is not running; start it, or make sure that its PostgreSQL is stopped and add --skip %s"
                                .formatted(name, name));
            }
        }
        for (String name : skipped) {
            if (view.members().containsKey(name)) {
                plan.obstacle(
                        "cannot skip "
                                + name
                                + ", which is still registered in the DCS; if it is down, wait until its key has expired");
            }
        }
    }

    /**
     * Runs a step on a member.
     *
     * @return the member's state afterwards
     * @throws StepFailure if the step has failed, or if its result is unknown
     */
    Optional<UpgradeState> run(
            String member,
            String step,
            UpgradePlan plan,
            Map<String, Object> arguments,
            Duration limit) {
        Map<String, Object> all = new HashMap<>(arguments);
        all.put("id", plan.id());
        return UpgradeCodec.state(post(member, step, all, limit));
    }

    Optional<UpgradeState> run(String member, String step, UpgradePlan plan, Duration limit) {
        return run(member, step, plan, Map.of(), limit);
    }

    Map<String, Object> post(
            String member, String step, Map<String, Object> arguments, Duration limit) {
        Map<String, Object> body = new HashMap<>(arguments);
        body.put("step", step);
        ApiAnswer answer = send(member, "POST", "/upgrade", body, limit);
        if (answer.status() == 501) {
            throw new StepFailure(
                    member + ": it runs Patroni or an older Matriarch; update it first");
        }
        if (answer.status() != 200) {
            throw new StepFailure(member + ": " + answer.text());
        }
        return Json.object(answer.body());
    }

    private ApiAnswer send(
            String member, String method, String path, Map<String, Object> body, Duration limit) {
        try {
            return api.send(
                    view.members().getOrDefault(member, Member.named(member)),
                    method,
                    path,
                    Optional.of(body),
                    limit);
        } catch (ApiException e) {
            throw new StepFailure(member + ": " + e.getMessage(), e);
        }
    }

    /** Turns the cluster's maintenance mode on or off through this member. */
    void setPaused(String member, boolean paused) {
        ApiAnswer answer =
                send(
                        member,
                        "PATCH",
                        "/config",
                        Collections.singletonMap("pause", paused ? true : null),
                        MemberApi.SHORT);
        if (answer.status() != 200) {
            throw new StepFailure(
                    "could not "
                            + (paused ? "pause" : "resume")
                            + " the cluster: "
                            + answer.text());
        }
    }

    /**
     * Checks, pauses or resumes the connection poolers through this member.
     *
     * @param warnings receives each warning
     * @return the errors
     */
    List<String> poolers(String member, String action, Consumer<String> warnings) {
        ApiAnswer answer = send(member, "POST", "/poolers", Map.of("action", action), MINUTES);
        if (!answer.body().startsWith("{")
                || !(Json.object(answer.body()).get("poolers") instanceof List<?> poolers)) {
            return List.of("could not " + action + " the poolers: " + answer.text());
        }
        List<String> errors = new ArrayList<>();
        for (Object entry : poolers) {
            Map<?, ?> pooler = (Map<?, ?>) entry;
            Optional.ofNullable(pooler.get("error")).map(String::valueOf).ifPresent(errors::add);
            Optional.ofNullable(pooler.get("warning")).map(String::valueOf).ifPresent(warnings);
        }
        return errors;
    }

    /** Waits until the member runs a primary and holds the leader key, and resumes the poolers. */
    void awaitPrimary(RunContext context, String member) throws InterruptedException {
        context.await(
                Duration.ofMinutes(2),
                picture ->
                        picture.view()
                                        .leaderMember()
                                        .filter(
                                                leader ->
                                                        leader.name().equals(member)
                                                                && leader.isRunning())
                                        .filter(
                                                leader ->
                                                        leader.role()
                                                                .equals(Optional.of(Role.PRIMARY)))
                                        .isPresent()
                                ? Optional.empty()
                                : Optional.of(member + " is not the leader"));
        // The daemons also resume them when maintenance mode ends, so an error stops nothing.
        poolers(member, "resume", context::report).forEach(context::report);
    }

    /** Waits until the cluster has a primary, and the others of these members stream. */
    static void awaitStreaming(RunContext context, List<String> members)
            throws InterruptedException {
        Function<ClusterPicture, Optional<String>> missing =
                picture ->
                        members.stream()
                                .filter(name -> !isInService(picture.view(), name))
                                .findFirst()
                                .map(name -> name + " is not streaming; see matriarchctl explain");
        // A base backup may take hours. The limit is for a standby that makes no progress.
        while (true) {
            ClusterPicture picture =
                    context.await(
                            MINUTES,
                            it -> isCloning(it, members) ? Optional.empty() : missing.apply(it));
            if (missing.apply(picture).isEmpty()) {
                return;
            }
            context.await(
                    HOURS,
                    it ->
                            isCloning(it, members)
                                    ? Optional.of("a base backup is running")
                                    : Optional.empty());
        }
    }

    private static boolean isCloning(ClusterPicture picture, List<String> members) {
        return picture.view().members().values().stream()
                .anyMatch(
                        member ->
                                members.contains(member.name())
                                        && member.state()
                                                .equals(MemberState.CREATING_REPLICA.text()));
    }

    static boolean isInService(ClusterView view, String name) {
        Member member = view.members().getOrDefault(name, Member.named(name));
        return member.isRunning()
                && (view.isLeader(name)
                        ? member.role().equals(Optional.of(Role.PRIMARY))
                        : member.replicationState().equals(Optional.of("streaming"))
                                || member.tags().nostream());
    }
}
