package io.matriarch.conformance;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks the test of a rule that waits for a lease or a deadline, or checks an upper bound on time.
 * A quick run excludes the JUnit tag {@code slow-rule}. The tag has its own name so that a
 * plug-in's build that excludes {@code slow} or {@code long} still tests every rule.
 */
@Tag("slow-rule")
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@interface SlowRule {}
