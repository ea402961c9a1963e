package io.matriarch.engine.decide.state;

import io.matriarch.engine.model.ServerState;
import java.util.Optional;

/**
 * The result of the last direct connection to another member's PostgreSQL.
 *
 * @param askedAt monotonic nanoseconds
 * @param state empty while the attempt is in progress
 */
public record ServerAnswer(long askedAt, Optional<ServerState> state) {}
