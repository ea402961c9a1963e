package io.matriarch.daemon.check;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.dynamic.ConfigText;
import io.matriarch.engine.config.load.ConfigCheck;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.config.value.Problem.Grade;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tells all that is wrong, one line each on standard error, and nothing if all is well.
 *
 * @param strict unknown keys are errors
 * @param print shows the merged document on standard output if it has no error
 * @param sources shows it with the place of each value
 * @param json what is wrong is a JSON list on standard output
 */
public record Validation(boolean strict, boolean print, boolean sources, boolean json) {
    /**
     * @param machine further problems, of the machine
     * @return the exit code
     */
    public int tell(ConfigCheck check, List<Problem> machine, PrintStream out, PrintStream err) {
        List<Problem> problems = new ArrayList<>(check.problems());
        problems.addAll(machine);
        List<String> remarks = check.remarks(problems);
        if (json) {
            out.println(Json.spaced(asJson(problems, remarks)));
        } else {
            problems.forEach(
                    problem -> err.println(isError(problem) ? problem : "warning: " + problem));
            remarks.forEach(remark -> err.println("warning: " + remark));
        }
        if (problems.stream().anyMatch(this::isError)) {
            return 1;
        }
        if (sources) {
            out.print(ConfigText.withSources(check.document(), check.places()));
        } else if (print) {
            out.print(ConfigText.yaml(ConfigText.shown(check.document())));
        }
        return 0;
    }

    private boolean isError(Problem problem) {
        return problem.grade() == Grade.ERROR || strict && problem.grade() == Grade.UNKNOWN;
    }

    private List<Map<String, Object>> asJson(List<Problem> problems, List<String> remarks) {
        List<Map<String, Object>> list = new ArrayList<>();
        problems.forEach(
                problem ->
                        list.add(
                                line(
                                        isError(problem),
                                        problem.path(),
                                        problem.text(),
                                        problem.place())));
        remarks.forEach(remark -> list.add(line(false, "", remark, "")));
        return list;
    }

    private static Map<String, Object> line(boolean error, String path, String text, String place) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("level", error ? "error" : "warning");
        line.put("path", path);
        line.put("text", text);
        line.put("place", place);
        return line;
    }
}
