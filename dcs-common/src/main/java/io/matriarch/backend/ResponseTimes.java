package io.matriarch.backend;

import io.matriarch.spi.Ticker;

/** The response times of reads and of writes, which differ when a disk is slow. Thread-safe. */
public final class ResponseTimes {
    private final ResponseTime reads = new ResponseTime(Ticker.system());
    private final ResponseTime writes = new ResponseTime(Ticker.system());

    public void record(boolean write, long nanos) {
        (write ? writes : reads).record(nanos);
    }

    /** The shortest wait for a response. A write is expected to be no faster than a read. */
    public long timeoutNanos(boolean write) {
        return Math.max(reads.timeoutNanos(), write ? writes.timeoutNanos() : 0);
    }
}
