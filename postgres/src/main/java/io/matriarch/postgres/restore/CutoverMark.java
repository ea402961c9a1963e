package io.matriarch.postgres.restore;

import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.postgres.wal.WalDirectory;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a cutover appends to the reason in the history file of its timeline. The WAL archive then
 * knows which data was in service at which time, even after the loss of the DCS.
 *
 * @param at when the cutover took place
 * @param replaced the timeline that was in service until then
 * @param dataAsOf the new timeline lacks the commits from this time to the cutover
 */
record CutoverMark(Instant at, int replaced, Instant dataAsOf) {
    private static final Pattern MARK =
            Pattern.compile(
                    HistoryLine.RESTORE_MARK
                            + "(\\S+) replaced timeline (\\d{1,9}) with data as of (\\S+)$");

    /** PostgreSQL's reason after a recovery to a time. */
    private static final Pattern TIME_TARGET = Pattern.compile("(?:before|after) (\\d{4}-.+)");

    String text() {
        return HistoryLine.RESTORE_MARK
                + "%s replaced timeline %d with data as of %s".formatted(at, replaced, dataAsOf);
    }

    /**
     * The cutovers in a timeline's history, oldest first.
     *
     * @param inDcs the history key. Its times reveal the cutovers of releases that wrote no mark.
     */
    static List<CutoverMark> in(WalDirectory.Timeline timeline, List<HistoryLine> inDcs) {
        List<CutoverMark> marks = new ArrayList<>();
        List<HistoryLine> lines = timeline.history();
        for (int i = 0; i < lines.size(); i++) {
            HistoryLine line = lines.get(i);
            int child = i + 1 < lines.size() ? lines.get(i + 1).timeline() : timeline.number();
            Matcher mark = MARK.matcher(line.reason());
            Matcher target = TIME_TARGET.matcher(line.reason());
            if (mark.find()) {
                of(mark.group(1), Integer.parseInt(mark.group(2)), mark.group(3))
                        .filter(it -> it.replaced < child)
                        .ifPresent(marks::add);
            } else if (target.matches()) {
                inDcs.stream()
                        .filter(line::isSameSwitch)
                        .findFirst()
                        .flatMap(HistoryLine::time)
                        .flatMap(at -> of(at, child - 1, target.group(1)))
                        .ifPresent(marks::add);
            }
        }
        return marks;
    }

    private static Optional<CutoverMark> of(String at, int replaced, String dataAsOf) {
        return time(at).flatMap(
                        when -> time(dataAsOf).map(asOf -> new CutoverMark(when, replaced, asOf)));
    }

    private static Optional<Instant> time(String text) {
        return IsoTime.parse(text).map(OffsetDateTime::toInstant);
    }

    /** Whether the data of this time is only on the replaced timeline. */
    boolean hasGivenUp(Instant time) {
        return time.isAfter(dataAsOf) && time.isBefore(at);
    }
}
