package io.matriarch.daemon;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.awaitility.core.ConditionFactory;

/** Waits whose limit only a defect exceeds, even on an overloaded machine. */
public final class Waits {
    public static final Duration LIMIT = Duration.ofSeconds(60);

    private Waits() {}

    public static ConditionFactory eventually() {
        return await().atMost(LIMIT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(20));
    }

    /** Waits until closed log files are complete. Closing itself waits for only one second. */
    public static void awaitLogFiles() {
        eventually()
                .until(
                        () ->
                                Thread.getAllStackTraces().keySet().stream()
                                        .noneMatch(thread -> thread.getName().equals("log-file")));
    }
}
