package io.matriarch.engine.decide.problems;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.model.RestoreTestResult;
import java.time.Duration;
import java.util.Optional;

/** Finds a restore test that has failed or is overdue. */
final class RestoreTestChecks {
    private RestoreTestChecks() {}

    static Optional<Finding> check(Situation s) {
        RestoreTestResult last = RestoreTestResult.in(s.settings().document());
        String test = "matriarchctl restore " + s.me().scope() + " --test";
        if (last.error().isPresent()) {
            return Optional.of(
                    Finding.of(
                                    ProblemCode.RESTORE_TEST_FAILED,
                                    "the last restore test has failed, so the backups may be unusable")
                            .withEvidence(last.error().get())
                            .withRemedy(
                                    "fix the cause or take a new backup, and repeat the test",
                                    test));
        }
        return s.settings()
                .restoreTestMaxAge()
                .filter(
                        limit ->
                                last.lastSuccess()
                                        .filter(
                                                time ->
                                                        Duration.between(time, s.wall())
                                                                        .compareTo(limit)
                                                                <= 0)
                                        .isEmpty())
                .map(
                        limit ->
                                Finding.of(
                                                ProblemCode.RESTORE_TEST_OVERDUE,
                                                "no restore test has succeeded within restore_test_max_age")
                                        .withEvidence(
                                                last.lastSuccess()
                                                        .map(
                                                                time ->
                                                                        "the last success was at "
                                                                                + time)
                                                        .orElse("no test has succeeded yet"))
                                        .withRemedy(
                                                "check the scheduled job, and run a test", test));
    }
}
