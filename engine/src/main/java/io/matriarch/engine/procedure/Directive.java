package io.matriarch.engine.procedure;

import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.RestoreTestResult;
import java.util.Map;
import java.util.Optional;

/** What a procedure tells the runner to do. */
public sealed interface Directive {
    Directive WAIT = new Wait();

    /** Nothing to do until something changes. */
    record Wait() implements Directive {}

    /** Makes the running step fail soon. */
    record Cancel() implements Directive {}

    /** Runs a step on this member. It must be safe to repeat. */
    non-sealed interface Run extends Directive {
        /** The name under which the other members see it. */
        String step();
    }

    /**
     * Changes the config key, unless it has changed since the facts were read.
     *
     * @param run empty removes the run
     * @param pause turns maintenance mode on or off in the same write
     * @param restoreTest is recorded in the same write
     * @param patch is merged into the other settings in the same write
     */
    record Write(
            Optional<MaintenanceRun> run,
            Optional<Boolean> pause,
            Optional<RestoreTestResult> restoreTest,
            Map<String, Object> patch)
            implements Directive {
        public Write(Optional<MaintenanceRun> run, Optional<Boolean> pause) {
            this(run, pause, Optional.empty(), Map.of());
        }

        public static Write of(MaintenanceRun run) {
            return new Write(Optional.of(run), Optional.empty());
        }

        public Write pausing(boolean on) {
            return new Write(run, Optional.of(on), restoreTest, patch);
        }

        public Write recording(RestoreTestResult result) {
            return new Write(run, pause, Optional.of(result), patch);
        }

        public Write patching(Map<String, Object> settings) {
            return new Write(run, pause, restoreTest, settings);
        }

        /** The dynamic configuration after this write. */
        public Map<String, Object> applyTo(Map<String, Object> config) {
            Map<String, Object> changed =
                    MaintenanceRunCodec.write(DynamicConfig.patch(config, patch), run);
            pause.ifPresent(on -> changed.compute("pause", (key, old) -> on ? true : null));
            restoreTest.ifPresent(result -> changed.put(RestoreTestResult.KEY, result.toJson()));
            return changed;
        }
    }

    /**
     * Runs the step only if the write is known to be applied, which proves that the run is current.
     */
    record WriteThenRun(Write write, Run run) implements Directive {}
}
