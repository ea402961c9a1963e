package io.matriarch.dcs.raft;

import io.matriarch.dcs.raft.SegmentContent.Tail;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tells a torn write at the end of the Raft log from the loss of acknowledged entries. Changes no
 * file. Decision 0046 has the reasons for the rules.
 */
final class LogCheck {
    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");

    /**
     * The remains of an interrupted write.
     *
     * @param offset where they begin; 0 if the header is torn
     * @param index the first entry that the log lacks
     */
    record TornTail(Path file, int offset, long index) {}

    /**
     * @param last empty for the open segment
     */
    private record Segment(Path file, long first, OptionalLong last) {}

    private LogCheck() {}

    /**
     * @param committed an entry that the log is known to have reached, or -1
     * @throws DamagedFileException if acknowledged entries may be missing
     */
    static Optional<TornTail> run(Path directory, long committed) throws IOException {
        List<Segment> segments = segments(directory);
        Optional<TornTail> torn = Optional.empty();
        OptionalLong next = OptionalLong.empty();
        Path lastFile = directory;
        for (Segment segment : segments) {
            lastFile = segment.file();
            SegmentContent content =
                    SegmentContent.of(Files.readAllBytes(lastFile), segment.first());
            if (segment.last().isEmpty() && isEmpty(segment, content)) {
                // Ratis deletes this segment before it looks for gaps.
                continue;
            }
            if (next.isPresent() && next.getAsLong() != segment.first()) {
                throw new DamagedFileException(
                        lastFile, "the segment before it ends at entry " + (next.getAsLong() - 1));
            }
            torn = check(segment, content, segment.equals(segments.get(segments.size() - 1)));
            next = OptionalLong.of(segment.last().orElse(content.nextIndex() - 1) + 1);
        }
        if (next.orElse(0) <= committed) {
            throw new DamagedFileException(
                    lastFile, "the log ends before the committed entry " + committed);
        }
        return torn;
    }

    private static boolean isEmpty(Segment segment, SegmentContent content) {
        return content.tail() == Tail.CLEAN && content.nextIndex() == segment.first();
    }

    private static Optional<TornTail> check(Segment segment, SegmentContent content, boolean newest)
            throws DamagedFileException {
        String unreadable =
                "entry %s at byte %s is unreadable"
                        .formatted(content.nextIndex(), content.length());
        if (segment.last().isPresent()) {
            // Ratis ignores what follows the last entry of a closed segment.
            if (content.nextIndex() <= segment.last().getAsLong()) {
                throw new DamagedFileException(segment.file(), unreadable);
            }
            return Optional.empty();
        }
        if (!newest) {
            throw new DamagedFileException(
                    segment.file(), "it is open, but a later segment exists");
        }
        return switch (content.tail()) {
            case CLEAN -> Optional.empty();
            case TORN ->
                    Optional.of(
                            new TornTail(segment.file(), content.length(), content.nextIndex()));
            case DAMAGED -> throw new DamagedFileException(segment.file(), unreadable);
        };
    }

    private static List<Segment> segments(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.flatMap(file -> segment(file).stream())
                    .sorted(Comparator.comparingLong(Segment::first))
                    .toList();
        }
    }

    private static Optional<Segment> segment(Path file) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        if (!name.matches()) {
            return Optional.empty();
        }
        if (name.group(1) != null) {
            return Optional.of(
                    new Segment(file, Long.parseLong(name.group(1)), OptionalLong.empty()));
        }
        OptionalLong last = OptionalLong.of(Long.parseLong(name.group(3)));
        return Optional.of(new Segment(file, Long.parseLong(name.group(2)), last));
    }
}
