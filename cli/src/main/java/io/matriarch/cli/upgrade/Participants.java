package io.matriarch.cli.upgrade;

import io.matriarch.cli.maintenance.Plan;
import io.matriarch.cli.maintenance.ProcedureApi;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.engine.api.PoolersDocument;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.codec.UpgradeCodec;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.UpgradePlan;
import io.matriarch.engine.model.UpgradeState;
import io.matriarch.engine.procedure.MemberProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The members of an upgrade: what they have reported, and requests to them. */
final class Participants {
    /** For the check, whose time grows with the schema. */
    static final Duration HOURS = Duration.ofDays(1);

    final ProcedureApi api;
    private final ClusterView view;
    private final Set<String> skipped;
    private final Map<String, UpgradeState> states = new TreeMap<>();
    private final Map<String, String> failures = new TreeMap<>();
    private final Map<String, MemberProgress> responses = new TreeMap<>();

    /**
     * Asks all registered members for their state.
     *
     * @param skipped members that are down and get no request
     */
    Participants(MemberApi api, ClusterView view, Set<String> skipped) {
        this.api = new ProcedureApi(api, view, "/upgrade");
        this.view = view;
        this.skipped = skipped;
        for (ProcedureApi.Response<MemberProgress> response : this.api.progress(registered())) {
            response.failure().ifPresent(reason -> failures.put(response.member(), reason));
            if (response.failure().isEmpty()) {
                MemberProgress progress = response.document().orElseThrow();
                responses.put(response.member(), progress);
                UpgradeCodec.state(progress.state())
                        .ifPresent(state -> states.put(response.member(), state));
            }
        }
    }

    List<String> registered() {
        return withoutSkipped(view.members().keySet());
    }

    private List<String> withoutSkipped(Collection<String> members) {
        return members.stream().filter(name -> !skipped.contains(name)).toList();
    }

    Map<String, MemberProgress> responses() {
        return responses;
    }

    boolean responds(String member) {
        return registered().contains(member) && !failures.containsKey(member);
    }

    /** By member; a member that takes part in no upgrade has no entry. */
    Map<String, UpgradeState> states() {
        return states;
    }

    /** Adds an obstacle for each member whose state is unknown. */
    void requireAll(Optional<UpgradePlan> upgrade, Plan plan) {
        failures.values().forEach(plan::obstacle);
        for (String name : withoutSkipped(upgrade.map(UpgradePlan::members).orElse(List.of()))) {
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

    /** Turns the cluster's maintenance mode off through this member. */
    void resume(String member) {
        RestResponse answer =
                api.send(
                        member,
                        "PATCH",
                        "/config",
                        Collections.singletonMap("pause", null),
                        MemberApi.SHORT);
        if (answer.status() != 200) {
            throw new StepFailure("could not resume the cluster: " + answer.text());
        }
    }

    /**
     * Checks the connection poolers through this member.
     *
     * @param warnings receives each warning
     * @return the errors
     */
    List<String> checkPoolers(String member, Consumer<String> warnings) {
        RestResponse answer =
                api.send(member, "POST", "/poolers", Map.of("action", "check"), HOURS);
        Optional<PoolersDocument> document = answer.as(PoolersDocument.class);
        if (document.isEmpty()) {
            return List.of("could not check the poolers: " + answer.text());
        }
        List<String> errors = new ArrayList<>();
        for (PoolersDocument.Pooler pooler : document.get().poolers()) {
            pooler.error().ifPresent(errors::add);
            pooler.warning().ifPresent(warnings);
        }
        return errors;
    }
}
