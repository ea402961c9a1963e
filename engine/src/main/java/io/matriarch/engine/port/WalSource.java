package io.matriarch.engine.port;

import java.io.IOException;

/** Reads the files in the {@code pg_wal} of another member. Calls block, for a limited time. */
public interface WalSource {
    /** The most that one call reads. It fits into a response of the REST API. */
    int MAX_BYTES = 1 << 19;

    /** Returns fewer bytes only at the end of the file. */
    byte[] read(String name, long offset, int length) throws IOException;
}
