package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.DynamicSettings;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.guc.ControlledParameters;
import io.matriarch.engine.host.Fact;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the lines of {@code cluster.yml} that a running cluster ignores or overrides. Pure. */
record IneffectiveSettings(Facts facts, ApplyPlan plan) {
    void check() {
        ClusterSpec cluster = facts.files().cluster();
        List<Node> members = facts.nodes().stream().filter(it -> !it.spec().witness()).toList();
        DynamicValues dynamic = new DynamicValues(DynamicSettings.of(cluster));
        members.forEach(member -> checkMember(member, dynamic));
        checkControlled(members, dynamic);
        DynamicValues.paths(List.of(dynamic))
                .forEach(path -> checkOverridden(members, dynamic, path));
        DynamicValues created = new DynamicValues(facts.history().creation());
        DynamicValues wanted = new DynamicValues(DynamicHistory.creationIn(cluster));
        for (SettingPath path : DynamicValues.paths(List.of(created, wanted))) {
            if (!created.agrees(wanted, path)) {
                plan.differ(
                        "bootstrap.%s has changed, but counts only when the database is created; undo that edit",
                        path.text());
            }
        }
    }

    private void checkMember(Node member, DynamicValues dynamic) {
        if (!DynamicSettings.section(member.spec().settings(), Declarations.DYNAMIC).isEmpty()) {
            plan.differ(
                    "bootstrap.dcs is ignored in the settings of %s; move it to the settings of all members",
                    member.name());
        }
        // The warning about these comes from reading the file.
        plan.differs |=
                member.wanted().settings().keySet().stream()
                        .anyMatch(DynamicSettings::isDynamicOnly);
        Set<String> parameters =
                DynamicValues.paths(List.of(dynamic, new DynamicValues(member.wanted().document())))
                        .stream()
                        .flatMap(path -> path.parameter().stream())
                        .collect(Collectors.toSet());
        member.host()
                .get(Fact.ALTERED)
                .lines()
                .filter(
                        name ->
                                parameters.contains(name)
                                        && !DynamicSettings.isDynamicOnly(Node.PARAMETERS + name))
                .forEach(
                        name ->
                                plan.differ(
                                        "ALTER SYSTEM overrides %s on %s; run ALTER SYSTEM RESET there",
                                        name, member.name()));
    }

    /** Members ignore these parameters, except at the place where each is declared. */
    private void checkControlled(List<Node> members, DynamicValues dynamic) {
        List<DynamicValues> files =
                members.stream().map(it -> new DynamicValues(it.wanted().document())).toList();
        Stream<SettingPath> local =
                DynamicValues.paths(files).stream()
                        .filter(path -> !DynamicSettings.isDynamicOnly(path.text()));
        // The dynamic configuration accepts a name in any case.
        Stream<SettingPath> shared =
                DynamicValues.paths(List.of(dynamic)).stream()
                        .filter(
                                path ->
                                        !DynamicSettings.isDynamicOnly(
                                                path.text().toLowerCase(Locale.ROOT)));
        Stream.concat(local, shared)
                .filter(path -> path.parameter().filter(ControlledParameters::has).isPresent())
                .forEach(
                        path ->
                                plan.differ(
                                        "%s is ignored, because Matriarch controls this parameter; see the list of settings in the manual",
                                        path.text()));
    }

    /** One member's own value is an intended exception. */
    private void checkOverridden(List<Node> members, DynamicValues dynamic, SettingPath path) {
        if (path.section().equals("postgresql")
                && !DynamicSettings.isDynamicOnly(path.text())
                && members.stream()
                        .map(member -> new DynamicValues(member.wanted().document()))
                        .allMatch(
                                local ->
                                        local.get(path).isPresent()
                                                && !local.agrees(dynamic, path))) {
            plan.differ(
                    "bootstrap.dcs.%1$s has no effect, because %1$s overrides it on all members; remove one of them",
                    path.text());
        }
    }
}
