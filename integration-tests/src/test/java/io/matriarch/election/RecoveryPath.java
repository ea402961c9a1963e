package io.matriarch.election;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.postgres.wal.HistoryFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The WAL that a recovery reads on its way to a primary's timeline. */
public final class RecoveryPath {
    private static final long SEGMENT_BYTES = 16 << 20;
    private static final int SEGMENTS_PER_LOG = 256;

    private RecoveryPath() {}

    /**
     * The names of the segments from {@code first} to {@code last}. A segment with a switchpoint is
     * read from the newer timeline.
     *
     * @param primary has the history file of the timeline of {@code last}
     */
    public static List<String> segments(Node primary, String first, String last)
            throws IOException {
        List<String> names = new ArrayList<>();
        long segment = number(first);
        for (HistoryLine line : history(primary, timeline(last))) {
            for (; segment < line.switchedAt().bytes() / SEGMENT_BYTES; segment++) {
                names.add(name(line.timeline(), segment));
            }
        }
        for (; segment <= number(last); segment++) {
            names.add(name(timeline(last), segment));
        }
        return names;
    }

    /** The timeline in the name of a segment or of a history file. */
    public static int timeline(String file) {
        return Integer.parseInt(file.substring(0, 8), 16);
    }

    private static List<HistoryLine> history(Node primary, int timeline) throws IOException {
        Path file = HistoryFile.of(primary.dataDirectory(), timeline);
        return timeline == 1 ? List.of() : HistoryFile.parse(HistoryFile.text(file));
    }

    private static long number(String segment) {
        return Long.parseLong(segment.substring(8, 16), 16) * SEGMENTS_PER_LOG
                + Long.parseLong(segment.substring(16, 24), 16);
    }

    private static String name(int timeline, long segment) {
        return "%08X%08X%08X"
                .formatted(timeline, segment / SEGMENTS_PER_LOG, segment % SEGMENTS_PER_LOG);
    }
}
