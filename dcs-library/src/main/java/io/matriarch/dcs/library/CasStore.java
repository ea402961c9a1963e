package io.matriarch.dcs.library;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import java.util.Objects;
import java.util.Optional;

/**
 * A store with a consistent read and a compare-and-set on a single key: all that {@link CasDcs}
 * needs.
 *
 * <p>A key is the path of a scope, such as {@code /service/batman}. Its value has only printable
 * ASCII characters, tabs and line feeds, and must be returned unchanged. A key must never be
 * deleted or expire while its cluster exists, and a write that the store has acknowledged or
 * returned must survive the loss of a server.
 *
 * <p>Several threads call {@link #read} and {@link #compareAndSet} concurrently. Both may block.
 * When the deadline passes, the library stops waiting and interrupts the thread. Still set the
 * client's timeout from the deadline, so that the thread ends and a dead connection is replaced.
 *
 * <p>Throw {@link DcsException.Misconfigured} if the store has rejected a request and only the
 * operator can help, as with a wrong password (O6). Let every other exception pass. The library
 * retries, and finds out whether a write was applied. If the store has several servers, use another
 * one after a failure.
 */
public interface CasStore {
    /**
     * The value of a key, as it was read.
     *
     * @param value the value of the last applied {@link #compareAndSet}
     * @param version what the store needs to recognize that write, such as a counter or an ETag.
     *     The library only passes it back. It may be empty if the store compares whole values.
     */
    record Versioned(String value, String version) {
        /** Rejects null. */
        public Versioned {
            Objects.requireNonNull(value, "value");
            Objects.requireNonNull(version, "version");
        }
    }

    /**
     * Reads a key. The result must include every write that was acknowledged before this call, so
     * do not read from a cache or from a replica that may lag.
     *
     * @param key the path of a scope
     * @param deadline when the library stops waiting
     * @return empty if the key does not exist
     * @throws Exception if the store did not respond, or responded with an error
     */
    Optional<Versioned> read(String key, Deadline deadline) throws Exception;

    /**
     * Writes a key if it is unchanged. The store must compare and write in one atomic step. It may
     * compare the version or the whole value, because a key never returns to an earlier value. It
     * is harmless if the request arrives late or more than once.
     *
     * @param key the path of a scope
     * @param expected what {@link #read} returned; empty if the key must not exist
     * @param value the new value
     * @param deadline when the library stops waiting
     * @return true if the store has committed the write, and false if the key was not as expected
     * @throws Exception if the store did not respond, or responded with an error
     */
    boolean compareAndSet(String key, Optional<Versioned> expected, String value, Deadline deadline)
            throws Exception;

    /**
     * The size of the largest value that the store accepts. The library rejects an entry that would
     * fill more than three quarters of it, which leaves room for the lease and the member keys
     * (L7). A typical value has a few KiB.
     *
     * @return a number of bytes; 1 MiB by default
     */
    default int maxValueSize() {
        return 1 << 20;
    }

    /**
     * Closes all connections. Requests may still be running. The library waits for up to 3 s.
     *
     * @throws Exception if the client could not be closed; the library logs it
     */
    void close() throws Exception;
}
