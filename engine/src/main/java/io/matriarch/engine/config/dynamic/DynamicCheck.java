package io.matriarch.engine.config.dynamic;

import io.matriarch.engine.config.schema.ConfigSection;
import io.matriarch.engine.config.schema.ConfigValidator;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.Places;
import io.matriarch.engine.config.value.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of reading a dynamic configuration as a member does. {@code --validate-config}, {@code
 * PATCH /config}, {@code edit-config} and the member's log all report from it.
 *
 * @param problems what validation reports: invalid values and unknown keys
 * @param warnings for the values that a member does not use as they are written
 * @param refusal why a member ignores the whole document, and keeps its last valid configuration
 */
public record DynamicCheck(
        List<Problem> problems, List<Problem> warnings, Optional<Problem> refusal) {
    public DynamicCheck {
        problems = List.copyOf(problems);
        warnings = List.copyOf(warnings);
    }

    /** For a document that is not in a file. */
    public static DynamicCheck of(Map<String, Object> document) {
        return of(document, Places.NONE);
    }

    public static DynamicCheck of(Map<String, Object> document, Places places) {
        ConfigSection top = ConfigSection.dynamic(document, places);
        List<Problem> problems = ConfigValidator.validate(top, Map.of());
        try {
            DynamicConfig.read(top);
            List<Problem> warnings = new ArrayList<>(top.warnings());
            warnings.addAll(PostgresSettings.warnings(document));
            return new DynamicCheck(problems, warnings, Optional.empty());
        } catch (ConfigException e) {
            return new DynamicCheck(problems, List.of(), Optional.of(Problem.of(e)));
        }
    }

    /** What a member logs: the refusal, or else the warnings. */
    public List<Problem> logged() {
        return refusal.map(List::of).orElse(warnings);
    }
}
