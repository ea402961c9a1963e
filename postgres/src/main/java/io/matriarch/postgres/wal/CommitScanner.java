package io.matriarch.postgres.wal;

import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.os.Cancellation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Summarizes the commits in {@code pg_wal}. It only reads files, so the server may be running,
 * stopped or crashed. {@link TableNames} translates the relations.
 */
public final class CommitScanner {
    /** Enough for a commit with 60,000 subtransactions. A longer one is still counted. */
    private static final int RECORD_BYTES = 256 * 1024;

    private final CommitTally tally = new CommitTally();
    private final ByteBuffer buffer = ByteBuffer.allocate(RECORD_BYTES);
    private final long deadline;
    private final Cancellation cancellation;
    private long records;

    private CommitScanner(Duration limit, Cancellation cancellation) {
        this.deadline = System.nanoTime() + limit.toNanos();
        this.cancellation = cancellation;
    }

    /**
     * Reads to the end of the WAL. Missing segments, the time limit and a cancellation make the
     * result {@link CommitSummary#incomplete}.
     *
     * @param dataDirectory any directory that contains {@code pg_wal}
     * @param timeline the newest timeline to read; earlier WAL is read from its ancestors
     * @param from the start or end of a record, such as a switchpoint
     */
    public static CommitSummary scan(
            Path dataDirectory, int timeline, Lsn from, Duration limit, Cancellation cancellation)
            throws IOException {
        WalDirectory directory = WalDirectory.read(dataDirectory);
        WalDirectory.Timeline history = WalDirectory.timeline(dataDirectory, timeline);
        try (WalReader reader = directory.reader(history)) {
            return new CommitScanner(limit, cancellation)
                    .scan(reader, from, directory.segments(history, from));
        }
    }

    private CommitSummary scan(WalReader reader, Lsn from, List<Lsn> segments) throws IOException {
        Optional<String> gap = Optional.empty();
        Optional<WalReader.End> end = reader.visit(from, buffer, this::add);
        for (Lsn segment : segments) {
            if (end.isEmpty() || !segment.after(end.get().valid())) {
                continue;
            }
            Lsn reached = end.get().valid();
            long before = records;
            Optional<Lsn> next = reader.firstRecord(segment);
            if (next.isPresent()) {
                end = reader.visit(next.get(), buffer, this::add);
            }
            // Without a valid record, the segment only holds the end of a torn one.
            if (records > before && gap.isEmpty()) {
                gap =
                        Optional.of(
                                "the WAL from %s to %s was already recycled or is damaged"
                                        .formatted(reached, segment));
            }
        }
        return tally.summary(
                end.isPresent() ? gap : Optional.of("there was not enough time to read all WAL"));
    }

    private boolean add(WalRecord record) {
        records++;
        tally.add(record);
        return System.nanoTime() - deadline < 0 && !cancellation.cancelled();
    }
}
