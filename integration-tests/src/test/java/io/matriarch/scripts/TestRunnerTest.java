package io.matriarch.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.scripts.SourceTree.Result;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code ./test} with stubs of Maven and JUnit, which each report the same two tests. */
@Tag("slow")
class TestRunnerTest {
    private static final String REPORT =
            """
            sleep "${DURATION:-0}"
            [ -z "${CRASH-}" ] || exit "$CRASH"
            [ -z "${NEEDS_SIGHUP-}" ] || ! sh -c 'kill -HUP $$' || exit 1
            failures=0 skipped=0
            case ${OUTCOME-} in '<failure'*) failures=1 ;; '<skipped'*) skipped=1 ;; esac
            mkdir -p "$1"
            cat >"$1/TEST-a.OneTest${MATRIARCH_TEST_PGBIN-}.xml" <<END
            <testsuite name="a.OneTest" time="1" tests="2" errors="0" skipped="$skipped" failures="$failures">
              <testcase name="first" classname="a.OneTest"/>
              <testcase name="second" classname="a.OneTest">
                ${OUTCOME-}
              </testcase>
            </testsuite>
            END
            """;
    private static final String MAVEN =
            """
            case $* in
                *spotless*) exit 0 ;;
                *-Ptest-classpath*) mkdir -p postgres/target; : >postgres/target/test.classpath; exit "${BUILD_CODE:-0}" ;;
            esac
            echo "$*" >>calls.txt
            echo '[INFO] Running a.OneTest'
            report postgres/target/surefire-reports || exit
            echo '[INFO] Tests run: 2, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: 12.5 s -- in a.OneTest'
            """;
    private static final String JUNIT =
            """
            echo "${*}" | sed 's/.*test-classes --//; s/ --reports-dir.*//' >>../calls.txt
            report "${!#}"
            """;
    private static final String QUEUES = "dev/tests/queues.ini";
    private static final String SUITES =
            """
            [first]
            about = one
            minutes = 10
            module = postgres
            tests = OneTest#first
            tests = TwoTest

            [second]
            about = two
            minutes = 5
            module = postgres
            tests = a.*Test
            """;
    private static final String RESULTS = "dev/tests/long-results.md";
    private static final String FAILURE = "OUTCOME='<failure message=\"red\"/>' ";

    private SourceTree tree;

    @BeforeEach
    void createTree(@TempDir Path directory) throws Exception {
        tree = new SourceTree(directory);
        tree.copy("test", ".ci", "dev/tests");
        tree.write(RESULTS, "| Suite |\n|---|\n");
        tree.write("dev/tests/long-suites.ini", SUITES);
        tree.write(".gitignore", "target/\ncalls.txt\n");
        tree.script("bin/mvn", MAVEN);
        tree.script("bin/java", JUNIT);
        tree.script("bin/report", REPORT);
        tree.script("dev/stage", "");
        tree.write("pom.xml", "  <module>postgres</module>\n  <module>without-tests</module>\n");
        tree.write("postgres/src/test/OneTest.java", "@Tag(\"real\")");
        tree.write(QUEUES, "[cpu]\n[servers]\n");
        tree.script("dev/postgresql", "echo pg$1");
        tree.script("dev/lint", "exit \"${LINT_CODE:-0}\"");
        tree.script("dev/provision", "[[ -z ${MISSING-} || $* != --check*servers* ]]");
        tree.setVariable("MATRIARCH_TEST_PGBIN", "");
        tree.commit();
    }

    @Test
    void showsProgress() throws Exception {
        tree.setVariable("MATRIARCH_TEST_QUIET_SECONDS", "0");
        Result result = tree.run("./test");

        assertThat(result.code()).as(result.output()).isZero();
        assertThat(result.output())
                .containsSubsequence(
                        "== build",
                        "== tests without servers",
                        "postgres: 2 passed",
                        "== tests on real servers",
                        "postgres: 2 passed",
                        "NOT RUN: the conformance suite in containers")
                .endsWith("4 passed, 0 failed, 0 skipped\n");
        assertThat(tree.run("./test long first").output())
                .contains("still running: OneTest", "OneTest, 12 s");
    }

    @Test
    void aModuleAlsoRunsTheClassesThatTheQueueDoesNotName() throws Exception {
        tree.write(QUEUES, "[cpu]\n[servers]\npostgres ATest BTest\npostgres CTest\n");

        assertThat(tree.run("./test").lastLine()).isEqualTo("8 passed, 0 failed, 0 skipped");
        String tags = " & !long & !slow-rule & !docker";
        String others = "include-classname [^$]*Test --exclude-classname ";
        assertThat(tree.run("cat calls.txt").output().lines())
                .containsExactlyInAnyOrder(
                        others + "(.*\\.)?() --include-tag !real" + tags,
                        "include-classname (.*\\.)?(ATest|BTest) --include-tag real" + tags,
                        "include-classname (.*\\.)?(CTest) --include-tag real" + tags,
                        others + "(.*\\.)?(ATest|BTest|CTest) --include-tag real" + tags);
    }

    @Test
    void aModuleWithoutTestsOnServersGetsNoJvmInThatQueue() throws Exception {
        tree.write("postgres/src/test/OneTest.java", "");

        assertThat(tree.run("./test").output()).contains("no test of the queue \"servers\" ran");
    }

    @Test
    void aFailedTestFailsTheRun() throws Exception {
        Result result = tree.run(FAILURE + "./test quick");

        assertThat(result.code()).isOne();
        assertThat(result.output())
                .contains("postgres: 1 of 2 tests FAILED", "FAILED a.OneTest.second\n    red")
                .endsWith("1 passed, 1 failed, 0 skipped\n");
    }

    @Test
    void noTestRunsAfterAFailedBuild() throws Exception {
        Result result = tree.run("BUILD_CODE=1 ./test");

        assertThat(result.code()).isOne();
        assertThat(result.output())
                .contains("FAILED: the build did not complete", "FAILED: no test ran");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 137})
    void aJvmThatExitsWithoutAReportFailsTheRun(int code) throws Exception {
        assertThat(tree.run("CRASH=" + code + " ./test quick").output())
                .contains("FAILED: postgres did not complete", "no test of the queue \"cpu\" ran");
    }

    @ParameterizedTest
    @ValueSource(strings = {"quick", "long first"})
    void testsReceiveSighupUnderNohup(String arguments) throws Exception {
        assertThat(tree.run("NEEDS_SIGHUP=yes nohup ./test " + arguments).lastLine())
                .isEqualTo("2 passed, 0 failed, 0 skipped");
    }

    @Test
    void aJobIsStoppedAtItsTimeLimit() throws Exception {
        Result result = tree.run("DURATION=600 MATRIARCH_TEST_JOB_SECONDS=1 ./test quick");

        assertThat(result.code()).isOne();
        assertThat(result.output()).contains("FAILED: postgres exceeded its limit");
    }

    @Test
    void onlyExpectedSkipsPass() throws Exception {
        assertThat(
                        tree.run(
                                        skip("not tested: the DCS does not expose sessions")
                                                + "./test quick")
                                .lastLine())
                .isEqualTo("1 passed, 0 failed, 1 skipped");

        Result result = tree.run(skip("disk full") + "./test quick");
        assertThat(result.output()).contains("UNEXPECTED SKIP (1): OneTest: disk full");
        assertThat(result.lastLine()).isEqualTo("1 passed, 1 failed, 1 skipped");
    }

    @Test
    void aMissingServerIsAWarningExceptInCi() throws Exception {
        String skip = skip("etcd is not installed");

        Result result = tree.run(skip + "MISSING=yes ./test");
        assertThat(result.code()).as(result.output()).isZero();
        assertThat(result.output()).contains("run as root: dev/provision servers");

        assertThat(tree.run(skip + "./test").code()).as("although it is installed").isOne();
        assertThat(tree.run("MISSING=yes MATRIARCH_TEST_STRICT=yes ./test").code()).isOne();
        assertThat(tree.run("MISSING=yes .ci/run").code()).isOne();
    }

    @Test
    void aFindingOfALinterCountsAsAFailure() throws Exception {
        assertThat(tree.run("LINT_CODE=1 ./test quick").output())
                .contains("FAILED: format or linters")
                .endsWith("2 passed, 1 failed, 0 skipped\n");
    }

    @Test
    void withoutANameAllSuitesRun() throws Exception {
        assertThat(tree.run("./test long").lastLine()).isEqualTo("4 passed, 0 failed, 0 skipped");
        assertThat(tree.run("cat calls.txt").output().lines())
                .satisfiesExactly(
                        call ->
                                assertThat(call)
                                        .contains("-Dtest=OneTest#first,TwoTest ")
                                        .contains("-Dtests.excluded= "),
                        call ->
                                assertThat(call)
                                        .contains("-Dtest=a.*Test ", "-Dtests.excluded=long "));
        assertThat(tree.run("./test long third").code()).isEqualTo(2);
    }

    @Test
    void aSuiteIsStoppedAtItsTimeLimit() throws Exception {
        Result result =
                tree.run("DURATION=600 MATRIARCH_TEST_SUITE_MINUTES=0.01 ./test long first");

        assertThat(result.code()).isOne();
        assertThat(result.output()).contains("FAILED: suite first exceeded its limit");
        assertThat(results()).contains("| failed |");
    }

    @Test
    void recordsTheLatestRunOfEachSuite() throws Exception {
        String commit = tree.run("git rev-parse --short=8 HEAD").lastLine();

        tree.run(FAILURE + "./test long second");
        assertThat(results())
                .contains("| first | | | never run | |\n| second | 20")
                .contains("| " + commit + " | failed |");

        tree.run("./test long second");
        assertThat(results()).contains("| " + commit + " | passed |").doesNotContain("failed");

        tree.run("touch New.java; MISSING=yes " + skip("not installed") + "./test long first");
        assertThat(results())
                .contains("| " + commit + "-dirty | incomplete |", "| " + commit + " | passed |");
    }

    @Test
    void aRunWithOtherOptionsIsNotRecorded() throws Exception {
        assertThat(tree.run("./test long first -Dfaults.rounds=1").code()).isZero();

        assertThat(tree.run("cat calls.txt").output()).contains(" -Dfaults.rounds=1 ");
        assertThat(results()).doesNotContain("first");
    }

    @Test
    void oldestRunsWhatHasWaitedLongestAndFits() throws Exception {
        tree.write(RESULTS, "|---|\n| first | 2020-01-01 00:00:00 | abc | passed | 9 |\n");
        assertThat(suitesOf("--oldest 15")).containsExactly("second", "first");

        tree.write(
                RESULTS,
                """
                |---|
                | first | 2020-01-01 00:00:00 | abc | passed | 9 |
                | second | 2020-01-02 00:00:00 | abc | passed | 4 |
                """);
        assertThat(suitesOf("--oldest 15")).containsExactly("first", "second");
        assertThat(suitesOf("--oldest 9")).containsExactly("second");
        assertThat(tree.run("./test long --oldest 4").output()).contains("no suite fits");
        assertThat(tree.run("./test long --oldest soon").code()).isEqualTo(2);
    }

    @Test
    void changedRunsOnlyTheSuitesThatCoverTheChange() throws Exception {
        tree.write("dev/tests/long-suites.ini", SUITES + "covers = postgres/src/main/\n");
        tree.write("postgres/src/main/New.java", "");

        assertThat(suitesOf("--changed HEAD")).containsExactly("second");
        assertThat(results()).contains("| first | | | never run |", "-dirty | passed |");
    }

    @Test
    void aSuiteRunsOnEachOfItsPostgresqlVersions() throws Exception {
        tree.write("dev/tests/long-suites.ini", SUITES + "postgresql = 12 18\n");

        assertThat(tree.run("./test long second").lastLine())
                .isEqualTo("4 passed, 0 failed, 0 skipped");
    }

    @Test
    void thePackagesAreBuiltOnceForEachStateOfTheirSources(@TempDir Path temporary)
            throws Exception {
        tree.write("dev/tests/long-suites.ini", SUITES.replace("postgres", "integration-tests"));
        tree.script(
                "dev/package",
                "echo packaged >>calls.txt; mkdir -p $1; tar -czf $1/m.tar.gz dev/stage");
        tree.commit();
        tree.setVariable("TMPDIR", temporary.toString());
        assertThat(packageBuildsAfter("true")).isOne();
        Path unpacked = Path.of(tree.run("readlink target/unpacked").lastLine());

        tree.commit();
        assertThat(packageBuildsAfter("echo >>postgres/src/test/OneTest.java")).isZero();
        assertThat(tree.run("cat calls.txt").output()).contains("-Dtests.home=" + unpacked);
        assertThat(unpacked.resolve("stage")).exists();
        assertThat(packageBuildsAfter("echo new >postgres/New.java")).isOne();
        assertThat(unpacked).doesNotExist();

        tree.commit();
        assertThat(packageBuildsAfter("true")).as("the same files, now committed").isZero();
        assertThat(packageBuildsAfter("rm postgres/New.java")).isOne();
        tree.write("examples/template/src/test/SampleTest.java", "");
        assertThat(packageBuildsAfter("true")).as("a test that the packages contain").isOne();
        assertThat(packageBuildsAfter("echo >>target/packages/m.tar.gz")).isOne();
    }

    private long packageBuildsAfter(String change) throws Exception {
        Result result = tree.run("rm -f calls.txt; " + change + " && ./test long first");
        assertThat(result.code()).as(result.output()).isZero();
        return tree.run("cat calls.txt").output().lines().filter("packaged"::equals).count();
    }

    private String results() throws Exception {
        return tree.run("cat " + RESULTS).output();
    }

    private Stream<String> suitesOf(String arguments) throws Exception {
        return tree.run("./test long " + arguments + " | sed -n 's/^== suite //p'")
                .output()
                .lines();
    }

    private static String skip(String reason) {
        return "OUTCOME='<skipped type=\"x\"><![CDATA[org.opentest4j.TestAbortedException:"
                + " Assumption failed: "
                + reason
                + "]]></skipped>' ";
    }
}
