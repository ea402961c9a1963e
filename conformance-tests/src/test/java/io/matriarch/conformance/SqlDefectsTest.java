package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.report.TestVerdict;
import io.matriarch.conformance.report.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * The suite reports each defect of {@code sql-defects.txt} on a real server, and passes the
 * unchanged sample. {@code -Ddefects=REGEX} selects the tests of the suite by the start of their
 * names.
 */
@Tag("long")
class SqlDefectsTest {
    /** Its sample implements the SPI directly, and so has a place for every kind of defect. */
    private static final String RELEASE = "2509132e";

    private static final int RUNS = 5;
    private static final ExecutorService SERVERS = RealTime.daemons(3);

    @TempDir private static Path directory;
    private static SqlSample sample;

    private record Case(SqlDefect defect, String test) {
        List<TestVerdict> run(int times) throws Exception {
            DefectiveSqlSuite.use(
                    sample, sample.with(defect, Files.createTempDirectory(directory, "defect")));
            return IntStream.range(0, times)
                    .mapToObj(any -> SuiteRun.of(DefectiveSqlSuite.class, test).get(0))
                    .toList();
        }

        void assertReported(TestVerdict result) {
            boolean must = Contract.rule(TestVerdict.ruleOf(test)).orElseThrow().contains("MUST");
            assertThat(result.verdict())
                    .as("%s%n%s", this, result.reason())
                    .isEqualTo(must ? Verdict.FAILED : Verdict.NOT_KEPT);
            // The first lines repeat the test's name and the rule, whatever has gone wrong.
            assertThat(
                            result.reason()
                                    .replaceFirst(".*\nThe contract: .*", "")
                                    .split(CallLog.HEADING)[0])
                    .as("%s", this)
                    .contains(defect.failures().get(test))
                    .doesNotContain("Expecting value to be");
        }

        @Override
        public String toString() {
            return test + ": " + defect.name();
        }
    }

    @BeforeAll
    static void compile() throws IOException {
        sample = SqlSample.of(RELEASE, directory.resolve("sample"));
    }

    private static Stream<Case> cases(boolean histories) throws IOException {
        Pattern wanted = Pattern.compile(System.getProperty("defects", ""));
        return SqlDefect.all().stream()
                .flatMap(
                        defect ->
                                defect.failures().keySet().stream()
                                        .map(test -> new Case(defect, test)))
                .filter(
                        each ->
                                each.test.contains("_histories_") == histories
                                        && wanted.matcher(each.test).lookingAt());
    }

    @TestFactory
    List<DynamicTest> eachDefectIsReportedInEveryRun() throws IOException {
        return cases(false)
                .map(
                        each -> {
                            Future<List<TestVerdict>> results =
                                    SERVERS.submit(() -> each.run(RUNS));
                            return DynamicTest.dynamicTest(
                                    each.toString(),
                                    () -> results.get().forEach(each::assertReported));
                        })
                .toList();
    }

    /** The output has the counterexamples. How short they get depends on the machine's speed. */
    @TestFactory
    Stream<DynamicTest> historiesReportADefectWithFewerSteps() throws IOException {
        return DynamicTest.stream(
                cases(true),
                Case::toString,
                each -> {
                    TestVerdict result = each.run(1).get(0);
                    System.out.println(each + "\n" + result.reason());
                    each.assertReported(result);
                    Matcher steps =
                            Pattern.compile("steps, (\\d+) of (\\d+) left")
                                    .matcher(result.reason());
                    assertThat(steps.find()).isTrue();
                    assertThat(Integer.parseInt(steps.group(1)))
                            .isLessThan(Integer.parseInt(steps.group(2)));
                });
    }

    @Test
    void theUnchangedSamplePassesWithEvidence() throws Exception {
        assertThat(SuiteRun.of(sample.load("SqlConformanceTest"), ".*"))
                .hasSameSizeAs(RuleTests.all())
                .filteredOn(test -> test.verdict() != Verdict.PASSED)
                .allMatch(
                        test ->
                                test.verdict() == Verdict.NOT_RUN
                                        && test.reason().matches(".*(three|FORGET_HISTORY).*"));
    }
}
