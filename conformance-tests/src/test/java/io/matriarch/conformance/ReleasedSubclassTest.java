package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.report.Verdict;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sample's test class of each release compiles and runs unchanged on this suite. */
@Tag("long")
class ReleasedSubclassTest {

    @ParameterizedTest
    @ValueSource(strings = {"72babd6", "8fb68d3f", "defdaa03", "602306fa", "2509132e"})
    void passesTheNewerTestsOrSkipsThem(String release, @TempDir Path directory) throws Exception {
        SqlSample sample = SqlSample.of(release, directory);
        assertThat(
                        SuiteRun.of(
                                sample.load("SqlConformanceTest"),
                                "(A.|D[2-5]|L[148]|L1[14-9]|L20|M1|N[1-37]|O[457]|R[16]|S[178]|W[7-9])_(?!histories).*|D1_(aBlocked|report).*"))
                .hasSizeGreaterThan(15)
                .allMatch(
                        test ->
                                test.verdict()
                                        == (test.rule().startsWith("A")
                                                ? Verdict.NOT_RUN
                                                : Verdict.PASSED));
    }
}
