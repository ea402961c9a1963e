package io.matriarch.cli.apply;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.maintenance.MemberCheckApi;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.config.dynamic.ConfigChange;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.HostRequest;
import io.matriarch.engine.host.MemberRequest;
import io.matriarch.engine.model.ClusterView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Asks the leader and the hosts whether PostgreSQL would accept the new dynamic configuration. */
record DynamicPreflight(Ssh ssh, Facts facts, DynamicMerge merge) {
    private static final Set<String> LIBRARIES =
            Set.of("shared_preload_libraries", "dynamic_library_path");

    List<String> errors(ClusterClient client) {
        Map<String, Object> result = MaintenanceRunCodec.without(merge.result().document());
        List<String> errors = new ArrayList<>(missingLibraries());
        try {
            ConfigChange.refusal(merge.live().document(), result).ifPresent(errors::add);
            errors.addAll(
                    new MemberCheckApi(client.session.api())
                            .configErrors(
                                    facts.cluster()
                                            .view()
                                            .flatMap(ClusterView::leaderMember)
                                            .orElseThrow(),
                                    result));
        } catch (NoResponseException e) {
            errors.add(
                    "could not check the dynamic configuration on the leader: " + e.getMessage());
        }
        return errors;
    }

    /** A member would find out only at its next start. */
    private List<String> missingLibraries() {
        if (merge.writes().stream().noneMatch(DynamicPreflight::isAboutLibraries)) {
            return List.of();
        }
        Map<String, Object> parameters = new HashMap<>();
        DynamicValues.paths(List.of(merge.result())).stream()
                .filter(DynamicPreflight::isAboutLibraries)
                .forEach(
                        path ->
                                parameters.put(
                                        path.parameter().orElseThrow(),
                                        merge.result().get(path).orElseThrow()));
        List<Node> members = facts.nodes().stream().filter(it -> !it.spec().witness()).toList();
        return AtOnce.ask(members, member -> errors(member, Survey.parameterFile(parameters)))
                .stream()
                .flatMap(List::stream)
                .toList();
    }

    private List<String> errors(Node member, String file) {
        try {
            HostRequest request =
                    new MemberRequest.CheckParameters(
                            member.wanted().get("postgresql.bin_dir"), file);
            return Fact.ERROR
                    .in(ssh.call(member.spec().host(), request))
                    .lines()
                    .map(error -> member.name() + ": " + error)
                    .toList();
        } catch (StepFailure e) {
            return List.of("could not check the libraries: " + e.getMessage());
        }
    }

    private static boolean isAboutLibraries(SettingPath path) {
        return path.parameter().filter(LIBRARIES::contains).isPresent();
    }
}
