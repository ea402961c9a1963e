package io.matriarch.postgres.restore;

import java.io.IOException;
import java.time.Duration;

/**
 * Publishes the progress of a long step now and then, because each report is a write to the DCS.
 */
final class ProgressReport {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final RestoreDirectory directory;
    private long reportedAt = System.nanoTime();

    interface Text {
        String get() throws IOException;
    }

    ProgressReport(RestoreDirectory directory) {
        this.directory = directory;
        directory.report("");
    }

    void update(Text text) throws IOException {
        if (System.nanoTime() - reportedAt > INTERVAL.toNanos()) {
            directory.report(text.get());
            reportedAt = System.nanoTime();
        }
    }
}
