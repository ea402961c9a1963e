package io.matriarch.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.scripts.SourceTree.Result;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ./test} with a stub of Maven that writes the report of one test of postgres. */
@Tag("long")
class TestRunnerTest {
    private static final String MAVEN =
            """
            echo "$*" >>calls.txt
            case $* in
                *spotless*) exit 0 ;;
                *surefire:test*) exit "${BACKGROUND_CODE:-0}" ;;
                *excludesFile*) module=engine ;;
                *) module=postgres ;;
            esac
            echo '[INFO] Running a.OneTest'
            sleep "${DURATION:-0}"
            [ -z "${CRASH-}" ] || exit 1
            failures=0 skipped=0
            case ${OUTCOME-} in '<failure'*) failures=1 ;; '<skipped'*) skipped=1 ;; esac
            mkdir -p $module/target/surefire-reports
            cat >$module/target/surefire-reports/TEST-a.OneTest.xml <<END
            <testsuite name="a.OneTest" time="1" tests="2" errors="0" skipped="$skipped" failures="$failures">
              <testcase name="first" classname="a.OneTest"/>
              <testcase name="second" classname="a.OneTest">
                ${OUTCOME-}
              </testcase>
            </testsuite>
            END
            echo '[INFO] Tests run: 2, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: 12.5 s -- in a.OneTest'
            echo '[INFO]      [echo] module finished: matriarch-engine'
            """;
    private static final String SUITES =
            """
            [first]
            module = postgres
            tests = OneTest#first
            tests = TwoTest

            [second]
            module = postgres
            tests = a.*Test
            """;
    private static final String CACHED = "not run again: postgres";
    private static final String FAILURE = "OUTCOME='<failure message=\"red\"/>' ";

    private SourceTree tree;

    @BeforeEach
    void createTree(@TempDir Path directory) throws Exception {
        tree = new SourceTree(directory);
        tree.copy("test", ".ci", "dev/tests", "dev/green");
        tree.write("dev/tests/long-suites.ini", SUITES);
        tree.write(".gitignore", "target/\ncalls.txt\n");
        tree.write("postgres/src/test/java/a/OneTest.java", "class OneTest {}\n");
        tree.write("dcs-common/pom.xml", "");
        tree.script("bin/mvn", MAVEN);
        tree.script("bin/java", "");
        tree.script("dev/lint", "exit \"${LINT_CODE:-0}\"");
        tree.script("dev/provision", "[[ -z ${MISSING-} || $* != --check*servers* ]]");
        tree.commit();
    }

    @Test
    void showsProgressAndRunsTheBackgroundTests() throws Exception {
        Result result = tree.run("DURATION=3 MATRIARCH_TEST_QUIET_SECONDS=2 ./test");

        assertThat(result.code()).as(result.output()).isZero();
        assertThat(result.output())
                .contains("still running: OneTest", "OneTest: 2 tests, 12 s")
                .contains("module engine finished")
                .endsWith("2 passed, 0 failed, 0 skipped\n");
        assertThat(tree.run("cat calls.txt").output())
                .contains("-Dtest=BrokenStoresTest,", "-Dtest=SimulationTest");
    }

    @Test
    void aFailureRevokesTheEarlierResult() throws Exception {
        tree.run("./test");
        assertThat(tree.run("./test").output()).contains(CACHED);

        assertThat(tree.run(FAILURE + "./test --again").code()).isOne();
        assertThat(tree.run("./test").output()).doesNotContain(CACHED);

        assertThat(tree.run(FAILURE + "./test quick").code()).isOne();
        assertThat(tree.run("./test").output()).doesNotContain(CACHED);

        assertThat(tree.run("CRASH=yes ./test --again").code()).isOne();
        assertThat(tree.run("./test").output()).doesNotContain(CACHED);
    }

    @Test
    void onlyExpectedSkipsPass() throws Exception {
        assertThat(tree.run(skip("not tested: no sessions") + "./test quick").lastLine())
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
    void failedJobsCountAsFailures() throws Exception {
        assertThat(tree.run("LINT_CODE=1 BACKGROUND_CODE=1 ./test").output())
                .contains("FAILED: linters", "FAILED: the simulator")
                .contains("FAILED: the conformance suite's self-tests")
                .endsWith("2 passed, 3 failed, 0 skipped\n");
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
        Result result = tree.run("DURATION=600 MATRIARCH_TEST_SUITE_SECONDS=1 ./test long first");

        assertThat(result.code()).isOne();
        assertThat(result.output()).contains("FAILED: suite first exceeded its limit");
    }

    private static String skip(String reason) {
        return "OUTCOME='<skipped type=\"x\"><![CDATA[org.opentest4j.TestAbortedException:"
                + " Assumption failed: "
                + reason
                + "]]></skipped>' ";
    }
}
