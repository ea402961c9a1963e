package io.matriarch.engine.api;

import java.util.List;

/** The response of {@code POST /restart-check}: why PostgreSQL would not start again. */
public record RestartCheckDocument(List<String> errors) {}
