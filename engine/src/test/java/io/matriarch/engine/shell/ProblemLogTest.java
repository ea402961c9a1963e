package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.model.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProblemLogTest {
    private final ProblemLog log = new ProblemLog();
    private final Problem noPrimary = problem("no_primary");
    private final Problem fullDisk = problem("disk_nearly_full");

    private static Problem problem(String code) {
        return new Problem(
                code,
                Problem.Severity.WARNING,
                Optional.empty(),
                Situations.WALL,
                code,
                "",
                "wait",
                Optional.empty());
    }

    private List<Problem> loggedAfter(Duration time) {
        return log.update(
                List.of(noPrimary, fullDisk),
                Situations.NOW + time.toNanos(),
                Situations.WALL.plus(time));
    }

    @Test
    void aFirstStartWarnsOfAMissingPrimaryOnlyIfItLasts() {
        log.observe(Situations.member().local(Situations.empty()).now());
        assertThat(loggedAfter(Duration.ofSeconds(59))).containsExactly(fullDisk);
        assertThat(loggedAfter(Duration.ofSeconds(60))).containsExactly(noPrimary, fullDisk);
    }

    @Test
    void aMemberWithDataWarnsAtOnce() {
        log.observe(Situations.member().local(Situations.running(true, 1, 100)).now());
        assertThat(loggedAfter(Duration.ZERO)).containsExactly(noPrimary, fullDisk);
    }
}
