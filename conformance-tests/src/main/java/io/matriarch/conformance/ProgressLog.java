package io.matriarch.conformance;

import io.matriarch.conformance.report.RuleCount;
import io.matriarch.conformance.report.TestVerdict;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Prints a line for each rule of a running test class. Thread-safe. */
final class ProgressLog {
    /** Surefire can redirect {@code System.err} to a file, but always shows this stream. */
    static final PrintStream STANDARD_ERROR =
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);

    private final Consumer<String> output;
    private final UnaryOperator<List<TestVerdict>> withUnselected;
    private final List<TestVerdict> ofCurrentRule = new ArrayList<>();
    private final long start = System.nanoTime();

    /**
     * @param withUnselected adds all tests that have not run, so that their rule passes only in
     *     part
     */
    ProgressLog(Consumer<String> output, UnaryOperator<List<TestVerdict>> withUnselected) {
        this.withUnselected = withUnselected;
        this.output = output;
    }

    /** A rule has ended when the test of another one starts. */
    synchronized void starting(String test) {
        if (!ofCurrentRule.isEmpty()
                && !ofCurrentRule.get(0).rule().equals(TestVerdict.ruleOf(test))) {
            endRule();
        }
    }

    synchronized void ended(TestVerdict test) {
        starting(test.test());
        ofCurrentRule.add(test);
    }

    synchronized void endRule() {
        if (!ofCurrentRule.isEmpty()) {
            print(RuleCount.line(ofCurrentRule.get(0).rule(), withUnselected.apply(ofCurrentRule)));
            ofCurrentRule.clear();
        }
    }

    void print(String line) {
        Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
        output.accept(
                "[conformance %d:%02d] %s"
                        .formatted(elapsed.toMinutes(), elapsed.toSecondsPart(), line));
    }
}
