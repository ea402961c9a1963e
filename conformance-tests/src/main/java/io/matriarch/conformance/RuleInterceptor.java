package io.matriarch.conformance;

import io.matriarch.conformance.history.SlowMachine;
import io.matriarch.conformance.report.NotKept;
import io.matriarch.conformance.report.TestVerdict;
import io.matriarch.spi.DcsException;
import java.lang.reflect.Method;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.opentest4j.TestAbortedException;

/**
 * Runs the test of a rule. A failure gets the rule's text, and a note if the machine was slow. A
 * test that ends without enough {@link Evidence} is skipped instead of passed.
 */
final class RuleInterceptor implements InvocationInterceptor {
    /**
     * The tests that have a time limit, or that must finish a step before a short lease expires.
     */
    private static final Pattern TIMED =
            Pattern.compile(
                    "(A\\d|D[14]|L[568]|L13|M2|N[1-46]|S[35])_|L4_aRenewedLease|.*(RanOut|DeadProcess)");

    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation,
            ReflectiveInvocationContext<Method> method,
            ExtensionContext context)
            throws Throwable {
        if (!RuleTests.isRuleTest(method.getExecutable())) {
            invocation.proceed();
            return;
        }
        Bench bench = ((Rules) context.getRequiredTestInstance()).bench();
        if (Run.of(context.getRequiredTestClass()).isAtFirstTest()) {
            bench.warmUp();
        }
        Pulse pulse = Pulse.shared();
        long start = System.nanoTime();
        Supplier<String> slowness =
                () -> SlowMachine.note(pulse.stalls(), start, System.nanoTime());
        String name = method.getExecutable().getName();
        boolean timed = TIMED.matcher(name).lookingAt();
        try {
            invocation.proceed();
        } catch (NotKept e) {
            throw timed && e.getMessage().startsWith("the rule is a SHOULD")
                    ? new NotKept(e.getMessage() + slowness.get())
                    : e;
        } catch (TestAbortedException | Histories.Violation e) {
            throw e;
        } catch (RuntimeException | AssertionError e) {
            boolean mayBeSlowness =
                    timed
                            || e instanceof DcsException
                                    && !(e instanceof DcsException.Misconfigured);
            throw failure(name, e, mayBeSlowness ? slowness.get() : "");
        }
        Optional<String> shortfall = bench.evidence().shortfall();
        if (shortfall.isPresent()) {
            throw new TestAbortedException(
                    "not tested: too little evidence: " + shortfall.get() + slowness.get());
        }
    }

    private static AssertionError failure(String test, Throwable thrown, String slowness) {
        String rule = TestVerdict.ruleOf(test);
        boolean compared = thrown instanceof AssertionError;
        AssertionError failure =
                new AssertionError(
                        "%s fails: expected that %s%s\nThe contract: %s\n%s"
                                .formatted(
                                        rule,
                                        words(test),
                                        slowness,
                                        Contract.rule(rule).orElseThrow(),
                                        compared ? thrown.getMessage() : thrown),
                        compared ? thrown.getCause() : thrown);
        failure.setStackTrace(thrown.getStackTrace());
        return failure;
    }

    /** Turns {@code L1_aHeldLeaseIsRefused} into "a held lease is refused". */
    private static String words(String test) {
        return test.replaceFirst("^[^_]*_", "")
                .replace('_', ' ')
                .replaceAll("(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])", " ")
                .toLowerCase(Locale.ROOT);
    }
}
