package io.matriarch.conformance;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.matriarch.conformance.report.TestVerdict;
import io.matriarch.conformance.report.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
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
        LauncherDiscoveryRequest request =
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(selectClass(testClass))
                        .filters(EngineFilter.includeEngines("junit-jupiter"), wanted)
                        .configurationParameter("conformance.progress", "false")
                        .build();
        results(request)
                .forEach((name, result) -> verdicts.add(verdict(name, result.getThrowable())));
        return verdicts;
    }

    private static TestVerdict verdict(String name, Optional<Throwable> thrown) {
        Verdict verdict =
                thrown.map(
                                e ->
                                        e instanceof TestAbortedException
                                                ? Verdict.ofAborted(e)
                                                : Verdict.FAILED)
                        .orElse(Verdict.PASSED);
        return TestVerdict.of(name, verdict, thrown.map(Throwable::toString).orElse(""));
    }

    /** The message of each test or class that has failed, by its name. */
    static Map<String, String> failures(LauncherDiscoveryRequest request) {
        Map<String, String> messages = new LinkedHashMap<>();
        results(request)
                .forEach(
                        (name, result) -> {
                            if (result.getStatus() == TestExecutionResult.Status.FAILED) {
                                messages.put(
                                        name, result.getThrowable().orElseThrow().getMessage());
                            }
                        });
        return messages;
    }

    /** The result of each test, and of a class that did not succeed, by name. */
    static Map<String, TestExecutionResult> results(LauncherDiscoveryRequest request) {
        Map<String, TestExecutionResult> results =
                Collections.synchronizedMap(new LinkedHashMap<>());
        TestExecutionListener listener =
                new TestExecutionListener() {
                    @Override
                    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                        if (test.isTest() || result.getThrowable().isPresent()) {
                            results.put(test.getDisplayName(), result);
                        }
                    }
                };
        LauncherFactory.create().execute(request, listener);
        return results;
    }
}
