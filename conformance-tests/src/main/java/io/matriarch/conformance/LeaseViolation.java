package io.matriarch.conformance;

/**
 * A lease was lost before its {@code validUntil}. No delay can explain that, so the test is not
 * repeated.
 */
final class LeaseViolation extends AssertionError {
    LeaseViolation(String format, Object... arguments) {
        super(format.formatted(arguments));
    }
}
