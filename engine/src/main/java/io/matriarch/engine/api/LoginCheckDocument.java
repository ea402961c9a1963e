package io.matriarch.engine.api;

import io.matriarch.engine.model.LoginRejection;
import java.util.List;

/** The response of {@code POST /login-check}. */
public record LoginCheckDocument(List<LoginRejection> rejections) {}
