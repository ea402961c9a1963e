package io.matriarch.engine.decide.problems;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.model.RestoreTestResult;
import io.matriarch.engine.port.BackupState;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Finds a restore test that has failed or is overdue. */
final class RestoreTestChecks {
    /** The most that a scheduled test may take from being due to its success. */
    private static final Duration LONGEST_DELAY = Duration.ofDays(1);

    private RestoreTestChecks() {}

    /**
     * @param backups empty except on the leader
     */
    static Optional<Finding> check(Situation s, Optional<BackupState> backups) {
        RestoreTestResult last = RestoreTestResult.in(s.settings().document());
        String test = Commands.ctl(s, "restore", "--test");
        if (last.error().isPresent()) {
            return Optional.of(
                    Finding.of(
                                    ProblemCode.RESTORE_TEST_FAILED,
                                    "the last restore test has failed, so the backups may be unusable")
                            .withEvidence(last.error().get())
                            .withRemedy(
                                    "fix the cause or take a new full backup, and repeat the test",
                                    test));
        }
        Optional<Duration> maxAge = s.settings().restoreTestMaxAge();
        boolean overdue =
                maxAge.isPresent()
                        ? !last.hasSucceededWithin(maxAge.get(), s.wall())
                        : backups.filter(it -> isBehindSchedule(s, last, it)).isPresent();
        if (!overdue) {
            return Optional.empty();
        }
        return Optional.of(
                Finding.of(
                                ProblemCode.RESTORE_TEST_OVERDUE,
                                "no restore test has succeeded within "
                                        + (maxAge.isPresent()
                                                ? "restore_test_max_age"
                                                : "restore.test_interval"))
                        .withEvidence(
                                last.lastSuccess()
                                        .map(time -> "the last success was at " + time)
                                        .orElse("no test has succeeded yet"))
                        .withRemedy("check the scheduled job, and run a test", test));
    }

    /** The first test is due as soon as there is a backup. */
    private static boolean isBehindSchedule(
            Situation s, RestoreTestResult last, BackupState backups) {
        Optional<Duration> interval = backups.testInterval();
        if (interval.isEmpty() || !backups.canBeTested()) {
            return false;
        }
        Duration delay = Collections.min(List.of(interval.get(), LONGEST_DELAY));
        return last.lastSuccess().isPresent()
                ? !last.hasSucceededWithin(interval.get().plus(delay), s.wall())
                : backups.unchangedFor().compareTo(delay) > 0;
    }
}
