package io.matriarch.conformance;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.matriarch.conformance.report.TestVerdict;
import io.matriarch.conformance.report.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.opentest4j.TestAbortedException;

/** Runs tests of a subclass of the suite on this thread. */
final class SuiteRun {
    private SuiteRun() {}

    /**
     * @param tests a regular expression for their names
     */
    static List<TestVerdict> of(Class<?> testClass, String tests) {
        List<TestVerdict> verdicts = new ArrayList<>();
        PostDiscoveryFilter wanted =
                test ->
                        FilterResult.includedIf(
                                !test.isTest() || test.getDisplayName().matches(tests));
        TestExecutionListener listener =
                new TestExecutionListener() {
                    @Override
                    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                        Optional<Throwable> thrown = result.getThrowable();
                        if (test.isTest() || thrown.isPresent()) {
                            verdicts.add(
                                    TestVerdict.of(
                                            test.getDisplayName(),
                                            thrown.map(
                                                            e ->
                                                                    e
                                                                                    instanceof
                                                                                    TestAbortedException
                                                                            ? Verdict.ofAborted(e)
                                                                            : Verdict.FAILED)
                                                    .orElse(Verdict.PASSED),
                                            thrown.map(Throwable::toString).orElse("")));
                        }
                    }
                };
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(testClass))
                                .filters(EngineFilter.includeEngines("junit-jupiter"), wanted)
                                .configurationParameter("conformance.progress", "false")
                                .build(),
                        listener);
        return verdicts;
    }
}
