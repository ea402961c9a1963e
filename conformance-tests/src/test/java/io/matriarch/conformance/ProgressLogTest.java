package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.report.TestVerdict;
import io.matriarch.conformance.report.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProgressLogTest {
    @Test
    void printsOneLineWhenARuleHasEnded() {
        List<String> lines = new ArrayList<>();
        ProgressLog log =
                new ProgressLog(
                        line -> lines.add(line.replaceFirst("^\\[conformance \\d+:\\d\\d] ", "")),
                        tests -> tests);

        log.ended(new TestVerdict("L1", "L1_one", Verdict.PASSED, "", Map.of("races", 2L)));
        log.starting("L1_two");
        log.ended(new TestVerdict("L1", "L1_two", Verdict.PASSED, "", Map.of("races", 3L)));
        assertThat(lines).isEmpty();
        log.starting("L10_three");
        assertThat(lines).containsExactly("L1  passed: 5 races");

        log.ended(
                TestVerdict.of("L10_three", Verdict.FAILED, "L10 fails: three\nThe contract: ..."));
        log.ended(TestVerdict.of("O3_four", Verdict.NOT_RUN, "not tested: no QUORUM"));
        log.endRule();
        assertThat(lines).endsWith("L10 FAILED: three", "O3  not run: no QUORUM");
    }
}
