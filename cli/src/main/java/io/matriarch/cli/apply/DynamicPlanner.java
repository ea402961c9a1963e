package io.matriarch.cli.apply;

import io.matriarch.cli.generate.SettingText;
import io.matriarch.cli.generate.StrictMode;
import io.matriarch.engine.restore.RebuildSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Plans the changes of the dynamic configuration, and shows what stays different. Pure. */
record DynamicPlanner(Facts facts, DynamicMerge merge, ApplyPlan plan) {
    static final String KEPT_IN_DCS =
            "the cluster keeps the dynamic configuration that the DCS has; to change it, run apply after the restore";

    private static final String OPTION = "--overwrite-dynamic";
    private static final SettingPath WAL_LEVEL =
            new SettingPath(List.of("postgresql", "parameters", "wal_level"));

    /** For a cluster that waits for a restore, which keeps a configuration that the DCS has. */
    static void planRebuild(Facts facts, ApplyPlan plan) {
        if (facts.cluster().view().flatMap(RebuildSettings::of).isPresent()
                || facts.merge().isPresent()) {
            plan.warn(KEPT_IN_DCS);
        } else if (facts.history().saved().isEmpty()) {
            plan.warn(
                    "this directory has no %s, so the restore takes the dynamic configuration from the backup; afterwards, run apply to see the differences",
                    DynamicHistory.SAVED_FILE);
        } else {
            DynamicMerge merge = facts.mergeWith(facts.history().saved().get());
            new DynamicPlanner(facts, merge, plan).check();
            plan.add(new DynamicSteps.StoreSaved(merge.result().document()));
        }
    }

    void showWrites() {
        for (SettingPath path : merge.writes()) {
            plan.dynamicChanges.add(
                    SettingText.change(
                            path.text(), merge.live().get(path), merge.wanted().get(path)));
            if (path.isAccessRules() && merge.wanted().get(path).isEmpty()) {
                plan.warn(
                        "without any list for it, the file of %s keeps its present rules; to remove a rule, keep the list",
                        path.text());
            }
        }
    }

    /** Shows the changes and the differences, and refuses what needs a decision. */
    void check() {
        showWrites();
        for (SettingPath path : merge.conflicts()) {
            plan.refuse(
                    "%s, and both have changed since the last run; put the cluster's value into cluster.yml, or use %s",
                    difference(path), OPTION);
        }
        for (SettingPath path : merge.differences()) {
            plan.differ("%s; %s", difference(path), remedy(path));
        }
        checkLogicalSlots();
    }

    /** The leader reports a slot that it cannot create only after this run. */
    private void checkLogicalSlots() {
        DynamicValues result = merge.result();
        if (result.get(WAL_LEVEL).filter(it -> "logical".equalsIgnoreCase("" + it)).isPresent()) {
            return;
        }
        for (SettingPath path : merge.writes()) {
            if (path.isSlot()
                    && result.get(path).orElse(null) instanceof Map<?, ?> slot
                    && slot.containsKey("plugin")) {
                plan.differ(
                        "%s is a logical slot, and is created only with %s: logical",
                        path.text(), WAL_LEVEL.text());
            }
        }
    }

    private String difference(SettingPath path) {
        Optional<Object> live = merge.live().get(path);
        Optional<Object> wanted = merge.wanted().get(path);
        return "%s is %s in the cluster, but %s in cluster.yml"
                .formatted(
                        path.text(),
                        SettingText.of(path.text(), live, wanted),
                        SettingText.of(path.text(), wanted, live));
    }

    private String remedy(SettingPath path) {
        return switch (path.section()) {
            case DynamicMerge.PAUSE ->
                    "apply does not change it, so remove it from cluster.yml, or run \"matriarchctl pause\"";
            case DynamicMerge.STANDBY_CLUSTER ->
                    "apply does not change it, so correct cluster.yml, or run \"matriarchctl %s\""
                            .formatted(
                                    !merge.wanted().document().containsKey(path.section())
                                            ? "promote-cluster"
                                            : facts.isStandbyCluster()
                                                    ? "edit-config"
                                                    : "demote-cluster");
            default -> "put the cluster's value into cluster.yml, or use " + OPTION;
        };
    }

    private boolean turnsStrict() {
        return StrictMode.isOn(merge.result().document())
                && !StrictMode.isOn(merge.live().document());
    }

    /**
     * A change comes before that of the members, because a new member can need a new pg_hba rule.
     * But strict mode needs a standby, and a leader that has lost its address cannot be checked.
     */
    boolean needsHealthyCluster() {
        return turnsStrict() || facts.leaderHasLostItsAddress();
    }

    void addSteps() {
        if (merge.writes().isEmpty()) {
            return;
        }
        facts.trialStandby().ifPresent(this::tryRules);
        plan.add(new DynamicSteps.Change(merge, restartParameters(merge.writes())));
    }

    private void tryRules(Node standby) {
        List<SettingPath> rules =
                merge.writes().stream()
                        .filter(
                                path ->
                                        path.isAccessRules()
                                                && merge.wanted().get(path).isPresent())
                        .filter(path -> !standby.wanted().settings().containsKey(path.text()))
                        .toList();
        if (!rules.isEmpty()) {
            plan.add(
                    new DynamicSteps.TryRules(
                            standby,
                            new DynamicValues(Map.of()).with(merge.wanted(), rules).document()));
        }
    }

    /**
     * The parameters that can need a restart.
     *
     * @param pending those for which one is pending now
     */
    Stream<String> restartFor(Set<String> pending) {
        return Stream.concat(
                restartParameters(merge.writes()).stream(),
                restartParameters(merge.edits()).stream().filter(pending::contains));
    }

    private List<String> restartParameters(List<SettingPath> paths) {
        return paths.stream()
                .flatMap(path -> path.parameter().stream())
                .filter(this::mayNeedRestart)
                .toList();
    }

    private boolean mayNeedRestart(String parameter) {
        return facts.nodes().stream()
                .anyMatch(
                        node -> !node.spec().witness() && node.host().mayNeedRestartFor(parameter));
    }
}
