package io.matriarch.conformance;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test that waits until a lease expires, but is not a {@link SlowRule}. The system property
 * {@code conformance.margin} extends its time limits, but not its lease.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@interface WaitsForExpiry {}
