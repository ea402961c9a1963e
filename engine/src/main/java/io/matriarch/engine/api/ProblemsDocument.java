package io.matriarch.engine.api;

import io.matriarch.engine.codec.ProblemCodec;
import io.matriarch.engine.model.Problem;
import java.util.List;

/**
 * The response of {@code GET /problems}. {@code explain --check} prints it without the names.
 *
 * @param status {@code ok}, or the highest severity
 */
public record ProblemsDocument(
        @OmitEmpty String scope,
        @OmitEmpty String reportedBy,
        String status,
        @Required List<Problem> problems) {
    public static ProblemsDocument of(String scope, String member, List<Problem> problems) {
        return new ProblemsDocument(scope, member, ProblemCodec.status(problems), problems);
    }
}
