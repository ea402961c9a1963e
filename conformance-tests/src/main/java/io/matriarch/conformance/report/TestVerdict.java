package io.matriarch.conformance.report;

import java.util.Map;
import java.util.Objects;

/**
 * How one test of the kit ended.
 *
 * @param rule the id of the rule that it is about
 * @param test its name
 * @param reason why it failed or was not run; empty if it passed
 * @param evidence what the test has observed, and how often
 */
public record TestVerdict(
        String rule, String test, Verdict verdict, String reason, Map<String, Long> evidence) {
    public TestVerdict {
        Objects.requireNonNull(rule, "rule");
        Objects.requireNonNull(test, "test");
        Objects.requireNonNull(verdict, "verdict");
        Objects.requireNonNull(reason, "reason");
    }

    /** A verdict without evidence. */
    public TestVerdict(String rule, String test, Verdict verdict, String reason) {
        this(rule, test, verdict, reason, Map.of());
    }

    /** A test of the kit is named after its rule. */
    public static TestVerdict of(String test, Verdict verdict, String reason) {
        return new TestVerdict(ruleOf(test), test, verdict, reason);
    }

    /** The id of the rule that a test is named after. */
    public static String ruleOf(String test) {
        return test.replaceFirst("_.*", "");
    }
}
