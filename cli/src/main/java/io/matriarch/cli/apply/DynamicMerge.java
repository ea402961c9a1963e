package io.matriarch.cli.apply;

import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.RemovedMembers;
import io.matriarch.engine.model.RestoreTestResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The three-way merge of the dynamic configuration. It takes from {@code cluster.yml} only what was
 * edited there since the last run, so that it does not undo an {@code edit-config}. Pure.
 *
 * @param base what {@code cluster.yml} had at the last run
 * @param wanted what it has now
 * @param live what the cluster has
 * @param overwrite whether {@code cluster.yml} wins everywhere
 */
record DynamicMerge(
        DynamicValues base, DynamicValues wanted, DynamicValues live, boolean overwrite) {
    static final String PAUSE = "pause";
    static final String STANDBY_CLUSTER = "standby_cluster";

    /** The state that Matriarch keeps beside the settings. */
    private static final Set<String> STATE =
            Set.of(MaintenanceRun.KEY, RestoreTestResult.KEY, RemovedMembers.KEY);

    DynamicMerge with(DynamicValues otherLive) {
        return new DynamicMerge(base, wanted, otherLive, overwrite);
    }

    /** The configuration without the state of the cluster. */
    static DynamicValues settingsOf(Map<String, Object> document) {
        Map<String, Object> settings = new LinkedHashMap<>(document);
        settings.keySet().removeAll(STATE);
        settings.remove(PAUSE);
        return new DynamicValues(settings);
    }

    private Stream<SettingPath> paths() {
        return DynamicValues.paths(List.of(wanted, live, base)).stream()
                .filter(path -> !STATE.contains(path.section()));
    }

    private Stream<SettingPath> unequal() {
        return paths().filter(path -> !wanted.agrees(live, path));
    }

    /** Only their own commands change these, because they check that the change is safe. */
    static boolean isProtected(SettingPath path) {
        return path.section().equals(PAUSE) || path.section().equals(STANDBY_CLUSTER);
    }

    private boolean isEdited(SettingPath path) {
        return !isProtected(path) && !wanted.agrees(base, path);
    }

    private boolean isWritten(SettingPath path) {
        return overwrite ? !isProtected(path) : isEdited(path) && live.agrees(base, path);
    }

    /** What was edited in the file, also if the cluster has that value already. */
    List<SettingPath> edits() {
        return paths().filter(this::isEdited).toList();
    }

    List<SettingPath> writes() {
        return unequal().filter(this::isWritten).toList();
    }

    /** What the file and the cluster have both changed, to different values. */
    List<SettingPath> conflicts() {
        return unequal().filter(path -> isEdited(path) && !isWritten(path)).toList();
    }

    /** What stays different. Maintenance mode differs only if the file asks for it in vain. */
    List<SettingPath> differences() {
        return unequal()
                .filter(path -> !isEdited(path) && !isWritten(path))
                .filter(
                        path ->
                                !path.section().equals(PAUSE)
                                        || Words.on(wanted.get(path).orElse(null))
                                                && !Words.on(live.get(path).orElse(null)))
                .toList();
    }

    /** The cluster's configuration after the writes. */
    DynamicValues result() {
        return live.with(wanted, writes());
    }

    /** The base of the next run. An edit stays one until the cluster has its value. */
    DynamicValues nextBase() {
        return wanted.with(base, unequal().filter(this::isEdited).toList());
    }
}
