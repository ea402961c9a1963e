package io.matriarch.engine.api;

/** A reason to refuse a dynamic configuration. A response with status 422 is a list of these. */
public record ConfigProblem(String problem) {}
