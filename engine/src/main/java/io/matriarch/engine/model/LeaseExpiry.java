package io.matriarch.engine.model;

/**
 * The leader's lease expires within these times, unless it is renewed unseen. They are monotonic
 * nanoseconds.
 */
public record LeaseExpiry(Member leader, long earliest, long latest) {}
