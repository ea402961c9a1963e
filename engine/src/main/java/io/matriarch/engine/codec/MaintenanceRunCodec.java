package io.matriarch.engine.codec;

import static io.matriarch.engine.model.MaintenanceRun.KEY;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.RestoreTestResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads and writes the maintenance run, which is a field of the dynamic configuration. */
public final class MaintenanceRunCodec {
    /** The fields that the daemons keep beside the settings. */
    private static final List<String> STATE = List.of(KEY, RestoreTestResult.KEY);

    private MaintenanceRunCodec() {}

    public static Optional<MaintenanceRun> read(ClusterView view) {
        return view.config().flatMap(MaintenanceRunCodec::read);
    }

    /** Empty if the configuration has no run, or a value that names no procedure. */
    public static Optional<MaintenanceRun> read(Map<String, Object> config) {
        return new Fields(config)
                .object(KEY)
                .filter(run -> run.text("procedure").isPresent())
                .map(MaintenanceRunCodec::run);
    }

    private static MaintenanceRun run(Fields run) {
        List<MaintenanceRun.Step> steps = new ArrayList<>();
        if (run.values().get("steps") instanceof List<?> stored) {
            for (Object each : stored) {
                Fields step =
                        each instanceof Map<?, ?> map ? new Fields(Json.keyed(map)) : Fields.NONE;
                steps.add(
                        new MaintenanceRun.Step(
                                step.text("id").orElse(""),
                                step.text("title").orElse(""),
                                step.truthy("done")));
            }
        }
        return new MaintenanceRun(
                run.text("procedure").orElseThrow(),
                run.text("hint").orElse(""),
                steps,
                run.object("data").orElse(Fields.NONE).values(),
                run.text("owner"),
                run.text("ping"),
                run.text("error"));
    }

    /** The configuration with this run, or without any. */
    public static Map<String, Object> write(
            Map<String, Object> config, Optional<MaintenanceRun> run) {
        Map<String, Object> changed = new LinkedHashMap<>(config);
        changed.remove(KEY);
        run.ifPresent(present -> changed.put(KEY, fields(present)));
        return changed;
    }

    /** The configuration as operators see and edit it. */
    public static Map<String, Object> without(Map<String, Object> config) {
        Map<String, Object> settings = new LinkedHashMap<>(config);
        settings.keySet().removeAll(STATE);
        return settings;
    }

    /**
     * The replacement with the run of the stored configuration. Replacing the configuration must
     * neither drop the current run nor restore an old one from a saved file.
     */
    public static Map<String, Object> keepingRun(
            Map<String, Object> stored, Map<String, Object> replacement) {
        Map<String, Object> result = without(replacement);
        STATE.stream().filter(stored::containsKey).forEach(key -> result.put(key, stored.get(key)));
        return result;
    }

    /** Adds the progress of the run, if there is one, to a document of the REST API. */
    public static void putProgress(Map<String, Object> document, ClusterView view) {
        read(view).ifPresent(run -> document.put(KEY, progress(run)));
    }

    public static Map<String, Object> progress(MaintenanceRun run) {
        Map<String, Object> fields = fields(run);
        fields.remove("data");
        fields.remove("ping");
        fields.put("summary", run.summary());
        return fields;
    }

    private static Map<String, Object> fields(MaintenanceRun run) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("procedure", run.procedure());
        fields.put("hint", run.hint());
        fields.put("steps", run.steps().stream().map(MaintenanceRunCodec::fields).toList());
        fields.put("data", run.data());
        run.owner().ifPresent(owner -> fields.put("owner", owner));
        run.ping().ifPresent(ping -> fields.put("ping", ping));
        run.error().ifPresent(error -> fields.put("error", error));
        return fields;
    }

    private static Map<String, Object> fields(MaintenanceRun.Step step) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", step.id());
        fields.put("title", step.title());
        fields.put("done", step.done());
        return fields;
    }
}
