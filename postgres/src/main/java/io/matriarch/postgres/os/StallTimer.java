package io.matriarch.postgres.os;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tells a hung command from a slow one, by the bytes that its processes read and write. One
 * instance serves one run of a command, on one thread at a time.
 */
public final class StallTimer {
    /** More than the start of a small program reads, so that a loop with sleep is no progress. */
    private static final long STEP_BYTES = 16 * 1024;

    private final long begun = System.nanoTime();
    private final Map<Long, Long> bytesAtProgress = new HashMap<>();
    private long progressAt = begun;

    /** How long none of these processes has made progress. Call this regularly. */
    public Duration stalledFor(List<Long> processes) {
        long now = System.nanoTime();
        bytesAtProgress.keySet().retainAll(processes);
        for (long pid : processes) {
            try {
                long bytes = ProcFs.ioBytes(pid);
                if (bytes - bytesAtProgress.getOrDefault(pid, 0L) >= STEP_BYTES) {
                    bytesAtProgress.put(pid, bytes);
                    progressAt = now;
                }
            } catch (ProcFs.Unreadable e) {
                progressAt = now; // Another user's process, as with sudo, may be working.
            }
        }
        return Duration.ofNanos(now - progressAt);
    }

    /** The time since this timer was created. */
    public Duration age() {
        return Duration.ofNanos(System.nanoTime() - begun);
    }
}
