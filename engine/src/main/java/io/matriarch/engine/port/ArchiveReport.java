package io.matriarch.engine.port;

import io.matriarch.engine.model.ArchiveProgress;
import java.util.Optional;

/** What the local server, as a leader, has to publish about the WAL archive. */
public sealed interface ArchiveReport {
    /** The server has not been examined in its present role. */
    record Unknown() implements ArchiveReport {}

    /** The server does not archive, or leads a standby cluster. */
    record Off() implements ArchiveReport {}

    record Known(ArchiveProgress progress) implements ArchiveReport {}

    /** What replaces the published progress. */
    default Optional<ArchiveProgress> after(Optional<ArchiveProgress> published) {
        return switch (this) {
            case Unknown _ -> published;
            case Off _ -> Optional.empty();
            case Known(ArchiveProgress progress) -> Optional.of(progress);
        };
    }
}
