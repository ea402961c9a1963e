package io.matriarch.conformance;

import io.matriarch.conformance.history.HistoryCheck;
import io.matriarch.conformance.report.TestVerdict;
import io.matriarch.conformance.report.Verdict;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.MethodDescriptor;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.MethodOrdererContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The test methods of the suite, and their order: rule by rule. Rules that need the random
 * histories come last, so that an author sees simple failures first.
 */
final class RuleTests implements MethodOrderer {
    static List<Method> all() {
        return Arrays.stream(DcsConformance.class.getMethods())
                .filter(RuleTests::isRuleTest)
                .toList();
    }

    /** These verdicts, and one for each test that has none. */
    static List<TestVerdict> withUnselected(Collection<TestVerdict> verdicts) {
        return withMissing(verdicts, "not selected");
    }

    /** The name of the test that reports this check. */
    static String ofHistories(HistoryCheck check) {
        return all().stream()
                .map(Method::getName)
                .filter(name -> name.startsWith(check.rule() + "_histories_"))
                .findAny()
                .orElseThrow();
    }

    /** These verdicts, and one with this reason for each test that has none. */
    static List<TestVerdict> withMissing(Collection<TestVerdict> verdicts, String reason) {
        List<TestVerdict> tests = new ArrayList<>(verdicts);
        all().stream()
                .map(Method::getName)
                .filter(test -> verdicts.stream().map(TestVerdict::test).noneMatch(test::equals))
                .forEach(test -> tests.add(TestVerdict.of(test, Verdict.NOT_RUN, reason)));
        return tests;
    }

    /** False for the tests that a subclass adds. */
    static boolean isRuleTest(Method method) {
        return method.isAnnotationPresent(Test.class)
                && method.getDeclaringClass().isAssignableFrom(DcsConformance.class);
    }

    @Override
    public void orderMethods(MethodOrdererContext context) {
        context.getMethodDescriptors().sort(Comparator.comparing(RuleTests::sortKey));
    }

    private static String sortKey(MethodDescriptor test) {
        String name = test.getMethod().getName();
        boolean needsHistories =
                Arrays.stream(HistoryCheck.values())
                        .anyMatch(check -> name.startsWith(check.rule() + "_"));
        return (needsHistories ? "2" : "1") + name.replaceFirst("^(\\w)(\\d_)", "$1 $2");
    }

    /** The order does not keep a build from running the tests in parallel. */
    @Override
    public Optional<ExecutionMode> getDefaultExecutionMode() {
        return Optional.empty();
    }
}
