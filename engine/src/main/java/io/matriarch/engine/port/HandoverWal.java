package io.matriarch.engine.port;

import io.matriarch.engine.model.WalPosition;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;

/** The local {@code pg_wal} in a crash handover. Any thread may call it. */
public interface HandoverWal {
    /**
     * On the crashed leader: reads a part of a segment.
     *
     * @throws IllegalArgumentException if the name is not that of a segment on the timeline of
     *     {@code end}, or if the range leaves the segment or passes {@code end}
     */
    byte[] read(WalPosition end, String segment, long offset, int length) throws IOException;

    /**
     * On the successor: sets where {@link PostgresAction.FetchOfferedWal} gets the WAL.
     *
     * @param sources returns empty if the offer has ended
     */
    void fetchFrom(Function<PostgresAction.FetchOfferedWal, Optional<WalSource>> sources);
}
