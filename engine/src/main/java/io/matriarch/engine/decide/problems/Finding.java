package io.matriarch.engine.decide.problems;

import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.Problem.Severity;
import io.matriarch.engine.model.ProblemCode;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The result of one check. It becomes a {@link Problem} when it has lasted for the grace period of
 * its code.
 *
 * @param age how long the condition is known to have lasted already
 */
record Finding(
        ProblemCode code,
        Severity severity,
        Optional<String> member,
        Duration age,
        String summary,
        String evidence,
        String remedy,
        Optional<String> command) {

    /** A warning about the whole cluster. */
    static Finding of(ProblemCode code, String summary) {
        return new Finding(
                code,
                Severity.WARNING,
                Optional.empty(),
                Duration.ZERO,
                summary,
                "",
                "",
                Optional.empty());
    }

    Finding about(String name) {
        return new Finding(
                code, severity, Optional.of(name), age, summary, evidence, remedy, command);
    }

    Finding critical() {
        return criticalIf(true);
    }

    Finding criticalIf(boolean critical) {
        Severity next = critical ? Severity.CRITICAL : severity;
        return new Finding(code, next, member, age, summary, evidence, remedy, command);
    }

    Finding lastedFor(Duration time) {
        return new Finding(code, severity, member, time, summary, evidence, remedy, command);
    }

    Finding withEvidence(String text) {
        return new Finding(code, severity, member, age, summary, text, remedy, command);
    }

    Finding withRemedy(String text) {
        return withRemedy(text, Optional.empty());
    }

    Finding withRemedy(String text, String shellCommand) {
        return withRemedy(text, Optional.of(shellCommand));
    }

    private Finding withRemedy(String text, Optional<String> shellCommand) {
        return new Finding(code, severity, member, age, summary, evidence, text, shellCommand);
    }

    /** Adds the evidence of the cause, and takes over its remedy. */
    Finding causedBy(Problem cause) {
        return withEvidence(evidence + "; " + cause.summary() + ": " + cause.evidence())
                .withRemedy(cause.remedy(), cause.command());
    }

    Problem toProblem(Instant since) {
        return new Problem(code.key(), severity, member, since, summary, evidence, remedy, command);
    }
}
