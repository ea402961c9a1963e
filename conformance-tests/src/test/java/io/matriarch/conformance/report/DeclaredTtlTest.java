package io.matriarch.conformance.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.DcsTraits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A report claims of the ttl what was found, and no more. */
class DeclaredTtlTest {
    private static final DcsTraits TRAITS =
            new DcsTraits(Duration.ofSeconds(40), Duration.ofSeconds(4), false, true, "capped");

    @ParameterizedTest
    @CsvSource({
        "PASSED, 'PT40S, at least the configured one (S2)'",
        "FAILED, 'PT40S, NOT seen to be at least the configured one (S2)'",
        "NOT_KEPT, 'PT40S, smaller than the configured one, as the note explains (S2)'",
        "NOT_RUN, 'PT40S, not compared with the configured one (S2)'"
    })
    void itIsComparedWithTheConfiguredOneByTheTestOfItsRule(Verdict found, String said) {
        TestVerdict test = TestVerdict.of("S2_theEffectiveTtl", found, "reason");
        RunReport report =
                new RunReport(
                        "name",
                        "plug-in",
                        Map.of(),
                        Map.of(),
                        List.of(),
                        Optional.of(TRAITS),
                        Optional.empty(),
                        "none played",
                        List.of(test));
        assertThat(report.declarations()).containsEntry("effective ttl", said);
    }
}
