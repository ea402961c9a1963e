package io.matriarch.engine.api;

import io.matriarch.engine.model.RoleChange;
import java.util.List;

/** The response of {@code GET /explain?history}: the role changes of one member, oldest first. */
public record JournalDocument(@Required List<RoleChange> changes) {}
