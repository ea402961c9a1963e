package io.matriarch.engine.codec;

import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.Problem.Severity;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Problems as JSON, for the REST API. */
public final class ProblemCodec {

    /** A member has far fewer. The limit bounds the work for a faulty response. */
    public static final int MAX_PROBLEMS = 500;

    private ProblemCodec() {}

    /** {@code ok}, or the highest severity. */
    public static String status(List<Problem> problems) {
        return problems.stream()
                .map(Problem::severity)
                .max(Comparator.naturalOrder())
                .map(Severity::key)
                .orElse("ok");
    }

    public static Map<String, Object> values(Problem problem) {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("code", problem.code());
        values.put("severity", problem.severity().key());
        problem.member().ifPresent(name -> values.put("member", name));
        values.put("since", IsoTime.text(problem.since().atOffset(ZoneOffset.UTC)));
        values.put("summary", problem.summary());
        if (!problem.evidence().isEmpty()) {
            values.put("evidence", problem.evidence());
        }
        values.put("remedy", problem.remedy());
        problem.command().ifPresent(command -> values.put("command", command));
        return values;
    }

    /** Empty without a code or a time. */
    public static Optional<Problem> problem(Fields fields) {
        Optional<String> code = fields.text("code");
        Optional<OffsetDateTime> since = fields.text("since").flatMap(IsoTime::parse);
        if (code.isEmpty() || since.isEmpty()) {
            return Optional.empty();
        }
        boolean critical = fields.text("severity").equals(Optional.of(Severity.CRITICAL.key()));
        return Optional.of(
                new Problem(
                        code.get(),
                        critical ? Severity.CRITICAL : Severity.WARNING,
                        fields.text("member"),
                        since.get().toInstant(),
                        fields.text("summary").orElse(""),
                        fields.text("evidence").orElse(""),
                        fields.text("remedy").orElse(""),
                        fields.text("command")));
    }
}
