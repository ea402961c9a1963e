package io.matriarch.hostfaults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The times without an acknowledged commit into which the commits divide a period. */
record WritePauses(List<Duration> pauses) {
    /** All times are {@link System#nanoTime}. */
    static WritePauses between(long start, long end, List<Long> acknowledgements) {
        List<Duration> pauses = new ArrayList<>();
        long last = start;
        for (long time :
                acknowledgements.stream().filter(it -> it > start && it < end).sorted().toList()) {
            pauses.add(Duration.ofNanos(time - last));
            last = time;
        }
        pauses.add(Duration.ofNanos(end - last));
        return new WritePauses(pauses);
    }

    boolean hasCommits() {
        return pauses.size() > 1;
    }

    Duration longest() {
        return Collections.max(pauses);
    }

    List<Duration> longerThan(Duration limit) {
        return pauses.stream().filter(pause -> pause.compareTo(limit) > 0).toList();
    }

    /**
     * The time from the start of the period to the end of the last pause that exceeds the limit.
     */
    Duration untilSteady(Duration limit) {
        Duration elapsed = Duration.ZERO;
        Duration steady = Duration.ZERO;
        for (Duration pause : pauses) {
            elapsed = elapsed.plus(pause);
            if (pause.compareTo(limit) > 0) {
                steady = elapsed;
            }
        }
        return steady;
    }
}
