package io.matriarch.conformance;

import io.matriarch.conformance.history.SlowMachine;
import io.matriarch.conformance.report.NotKept;
import io.matriarch.conformance.report.TestVerdict;
import io.matriarch.spi.DcsException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.function.Executable;
import org.junit.platform.commons.support.ReflectionSupport;
import org.opentest4j.TestAbortedException;

/**
 * Runs the test of a rule. A failure gets the rule's text, and a note if the machine was slow. A
 * test that ends without enough {@link Evidence} is skipped instead of passed.
 *
 * <p>A failure that a slow machine or slow calls can explain counts only if it recurs twice. The
 * last attempt has a longer ttl and longer time limits, so its success is reported as not tested.
 */
final class RuleInterceptor implements InvocationInterceptor {
    /** The tests that have a time limit. */
    private static final Pattern TIMED =
            Pattern.compile(
                    "(A\\d|D[145]|L[568]|L1[347]|M2|N[1-46]|R6|S[35])_|S1_theWatch|.*(RanOut|DeadProcess)");

    private static final int LAST_ATTEMPT = 3;
    private static final Duration LAST_MARGIN = Duration.ofSeconds(3);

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
        DcsConformance suite = (DcsConformance) context.getRequiredTestInstance();
        Method test = method.getExecutable();
        Run run = Run.of(context.getRequiredTestClass());
        TimeBudget budget = run.budget(suite.ttl());
        boolean ofHistories = test.getDeclaringClass() == HistoryRules.class;
        if (!ofHistories || !run.hasHistories()) {
            budget.assumeTimeLeft();
        }
        if (run.isAtFirstTest()) {
            suite.bench().warmUp();
        }
        Optional<Throwable> doubtful = attempt(test.getName(), suite.bench(), invocation::proceed);
        for (int number = 2; doubtful.isPresent(); number++) {
            Throwable failure = doubtful.get();
            if (ofHistories || number > LAST_ATTEMPT) {
                throw failure;
            }
            try {
                budget.assumeTimeLeft();
                run.progress()
                        .print(
                                "%s failed while the machine or the DCS was slow; repeating it"
                                        .formatted(test.getName()));
                suite.reopenBench(test, number == LAST_ATTEMPT ? LAST_MARGIN : Duration.ZERO);
                suite.bench()
                        .evidence()
                        .add(
                                "earlier attempts that failed while the machine or the DCS was slow",
                                number - 1,
                                0);
                doubtful =
                        attempt(
                                test.getName(),
                                suite.bench(),
                                () -> ReflectionSupport.invokeMethod(test, suite));
            } catch (TestAbortedException e) {
                throw new TestAbortedException(
                        e.getMessage() + "; an earlier attempt has failed: " + failure.getMessage(),
                        failure);
            }
            if (doubtful.isEmpty() && number == LAST_ATTEMPT) {
                throw new TestAbortedException(
                        "not tested: too little evidence: the machine or the DCS was slow, and the test passed only with longer time limits",
                        failure);
            }
        }
    }

    /** Returns a failure that slowness can explain, and throws any other. */
    private static Optional<Throwable> attempt(String name, Bench bench, Executable test)
            throws Throwable {
        Pulse pulse = Pulse.shared();
        long start = System.nanoTime();
        Supplier<String> slowness =
                () -> SlowMachine.note(pulse.stalls(), start, System.nanoTime());
        boolean timed = TIMED.matcher(name).lookingAt();
        try {
            test.execute();
        } catch (NotKept e) {
            if (!e.getMessage().startsWith("the rule is a SHOULD")) {
                throw e;
            }
            String expiry = bench.lifetimes().note(pulse.stalls());
            if (expiry.isEmpty()) {
                throw timed ? new NotKept(e.getMessage() + slowness.get()) : e;
            }
            return Optional.of(new NotKept(e.getMessage() + expiry));
        } catch (TestAbortedException | Histories.Violation e) {
            throw e;
        } catch (RuntimeException | AssertionError e) {
            boolean unanswered =
                    e instanceof DcsException && !(e instanceof DcsException.Misconfigured);
            String note =
                    e instanceof LeaseViolation
                            ? ""
                            : (timed || unanswered ? slowness.get() : "")
                                    + bench.lifetimes().note(pulse.stalls());
            AssertionError failure = failure(name, e, note, bench.calls().describe());
            if (note.isEmpty()) {
                throw failure;
            }
            return Optional.of(failure);
        }
        Optional<String> shortfall = bench.evidence().shortfall();
        if (shortfall.isPresent()) {
            throw new TestAbortedException(
                    "not tested: too little evidence: " + shortfall.get() + slowness.get());
        }
        return Optional.empty();
    }

    private static AssertionError failure(
            String test, Throwable thrown, String slowness, String calls) {
        String rule = TestVerdict.ruleOf(test);
        boolean compared = thrown instanceof AssertionError;
        AssertionError failure =
                new AssertionError(
                        "%s fails: expected that %s%s\nThe contract: %s\n%s%s"
                                .formatted(
                                        rule,
                                        words(test),
                                        slowness,
                                        Contract.rule(rule).orElseThrow(),
                                        compared ? thrown.getMessage() : thrown,
                                        calls),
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
