package io.matriarch.engine.port;

import java.io.IOException;

/** Reads the files in the {@code pg_wal} of another member. Calls block, for a limited time. */
public interface WalSource {
    /** The most that one call reads. It divides every segment size. */
    int MAX_BYTES = 1 << 20;

    /** Returns fewer bytes only at the end of the file. */
    byte[] read(String name, long offset, int length) throws IOException;

    /** Whether the WAL is known to travel without TLS. */
    default boolean isClearText() {
        return false;
    }
}
