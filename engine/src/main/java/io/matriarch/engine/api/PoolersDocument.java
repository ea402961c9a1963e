package io.matriarch.engine.api;

import io.matriarch.engine.port.PoolerStatus;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The response of {@code POST /poolers}. */
public record PoolersDocument(@Required List<Pooler> poolers) {
    /** A {@link PoolerStatus}. Its state is text, because a later release may add one. */
    public record Pooler(
            String address, String state, Optional<String> error, Optional<String> warning) {}

    public static PoolersDocument of(List<PoolerStatus> statuses) {
        return new PoolersDocument(statuses.stream().map(PoolersDocument::pooler).toList());
    }

    private static Pooler pooler(PoolerStatus status) {
        String state = status.state().name().toLowerCase(Locale.ROOT);
        return new Pooler(status.address(), state, status.error(), status.warning());
    }
}
