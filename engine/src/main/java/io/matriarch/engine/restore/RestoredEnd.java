package io.matriarch.engine.restore;

import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where the restored data ends. Each member compares its own WAL with it.
 *
 * @param history the lines of the timeline's history file
 * @param timelineChosen the operator has named the timeline, and so gives up all others
 * @param laterCommitsGivenUp the plan has announced the loss of the commits after the position
 */
public record RestoredEnd(
        String systemId,
        int timeline,
        List<HistoryLine> history,
        Lsn position,
        boolean timelineChosen,
        boolean laterCommitsGivenUp) {
    private static final Lsn OPEN_END = new Lsn(Long.MAX_VALUE);

    /**
     * Where the WAL of a member begins that may have no commit. Empty if the operator has given up
     * all of that member's WAL that the restored data lacks.
     */
    public Optional<Lsn> firstMissing(int ownTimeline, List<HistoryLine> ownHistory) {
        Lsn fork = fork(spans(timeline, history), spans(ownTimeline, ownHistory));
        return position.after(fork)
                ? Optional.of(fork)
                : Optional.of(position).filter(any -> !laterCommitsGivenUp);
    }

    /** The part of a history that is on one timeline. The start of the oldest part is unknown. */
    private record Span(int timeline, Optional<Lsn> start, Lsn end) {
        /** Two promotions can take the same number, so the switchpoints must agree too. */
        boolean isSameTimeline(Span other) {
            return timeline == other.timeline
                    && (start.isEmpty() || other.start.isEmpty() || start.equals(other.start));
        }
    }

    private static List<Span> spans(int timeline, List<HistoryLine> history) {
        List<Span> spans = new ArrayList<>();
        Optional<Lsn> start = Optional.empty();
        for (HistoryLine line : history) {
            spans.add(new Span(line.timeline(), start, line.switchedAt()));
            start = Optional.of(line.switchedAt());
        }
        spans.add(new Span(timeline, start, OPEN_END));
        return spans;
    }

    private static Lsn fork(List<Span> restored, List<Span> own) {
        for (Span mine : own.reversed()) {
            for (Span theirs : restored) {
                if (mine.isSameTimeline(theirs)) {
                    return mine.end.min(theirs.end);
                }
            }
        }
        return Lsn.ZERO;
    }

    public Map<String, Object> toJson() {
        return Map.of(
                "system_id", systemId,
                "timeline", timeline,
                "history", history.stream().map(RestoredEnd::toJson).toList(),
                "position", position.toString(),
                "timeline_chosen", timelineChosen,
                "later_commits_given_up", laterCommitsGivenUp);
    }

    private static Map<String, Object> toJson(HistoryLine line) {
        return Map.of("timeline", line.timeline(), "switched_at", line.switchedAt().toString());
    }

    /**
     * @throws IllegalArgumentException if a field is missing
     */
    public static RestoredEnd of(Fields json) {
        return new RestoredEnd(
                json.required("system_id"),
                json.integer("timeline"),
                json.children("history").stream().map(RestoredEnd::historyLine).toList(),
                Lsn.parse(json.required("position")),
                json.truthy("timeline_chosen"),
                json.truthy("later_commits_given_up"));
    }

    private static HistoryLine historyLine(Fields json) {
        return new HistoryLine(
                json.integer("timeline"),
                Lsn.parse(json.required("switched_at")),
                "",
                Optional.empty(),
                Optional.empty());
    }
}
