package io.matriarch.conformance;

import io.matriarch.conformance.report.TestVerdict;
import java.util.Locale;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/**
 * Begins each failure with the rule that is broken, what was looked at, and what the contract says:
 * a comparison of two values alone tells an author of a plug-in neither.
 */
final class RuleTold implements TestExecutionExceptionHandler {
    @Override
    public void handleTestExecutionException(ExtensionContext test, Throwable thrown)
            throws Throwable {
        String name = test.getRequiredTestMethod().getName();
        String rule = TestVerdict.ruleOf(name);
        boolean told = String.valueOf(thrown.getMessage()).startsWith(rule + " ");
        if (thrown instanceof TestAbortedException || told) {
            throw thrown;
        }
        boolean compared = thrown instanceof AssertionError;
        AssertionError full =
                new AssertionError(
                        rule
                                + " fails: "
                                + words(name)
                                + "\nThe contract: "
                                + Contract.rule(rule).orElse("no such rule")
                                + "\n"
                                + (compared ? thrown.getMessage() : thrown),
                        compared ? thrown.getCause() : thrown);
        full.setStackTrace(thrown.getStackTrace());
        throw full;
    }

    /** {@code L1_aHeldLeaseIsRefused} says: a held lease is refused. */
    static String words(String test) {
        return test.replaceFirst("^[^_]*_", "")
                .replace('_', ' ')
                .replaceAll("(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])", " ")
                .toLowerCase(Locale.ROOT);
    }
}
