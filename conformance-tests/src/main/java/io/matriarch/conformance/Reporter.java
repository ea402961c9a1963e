package io.matriarch.conformance;

import io.matriarch.conformance.report.TestVerdict;
import io.matriarch.conformance.report.Verdict;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/** Tells the run of a test class how each test ended, and has the report written. */
final class Reporter implements TestWatcher, BeforeEachCallback, AfterAllCallback {
    @Override
    public void beforeEach(ExtensionContext test) {
        Run.of(test.getRequiredTestClass())
                .progress()
                .starting(test.getRequiredTestMethod().getName());
    }

    @Override
    public void testSuccessful(ExtensionContext test) {
        ended(test, Verdict.PASSED, "");
    }

    @Override
    public void testFailed(ExtensionContext test, Throwable cause) {
        ended(test, Verdict.FAILED, said(cause));
    }

    @Override
    public void testAborted(ExtensionContext test, Throwable cause) {
        ended(test, Verdict.ofAborted(cause), said(cause).replaceFirst("^Assumption failed: ", ""));
    }

    @Override
    public void testDisabled(ExtensionContext test, Optional<String> reason) {
        ended(test, Verdict.NOT_RUN, reason.orElse("disabled"));
    }

    private static String said(Throwable cause) {
        return Optional.ofNullable(cause.getMessage()).orElse(cause.toString());
    }

    private static void ended(ExtensionContext test, Verdict verdict, String reason) {
        if (RuleTests.isRuleTest(test.getRequiredTestMethod())) {
            Run run = Run.of(test.getRequiredTestClass());
            TestVerdict ended = run.ended(test.getRequiredTestMethod().getName(), verdict, reason);
            if (printsRules(test)) {
                run.progress().ended(ended);
            }
        }
    }

    /** A system property sets this parameter too. */
    private static boolean printsRules(ExtensionContext context) {
        return context.getConfigurationParameter("conformance.progress", Boolean::parseBoolean)
                .orElse(true);
    }

    @Override
    public void afterAll(ExtensionContext testClass) {
        Run run = Run.of(testClass.getRequiredTestClass());
        Run.finish(testClass.getRequiredTestClass());
        if (printsRules(testClass)) {
            run.progress().endRule();
            run.progress().print(run.summary());
        }
    }
}
