package io.matriarch.cli.view;

import io.matriarch.engine.codec.IsoTime;
import java.time.Clock;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Changes of role, for people: what, why, and how long nobody took writes. */
public final class HistoryText {
    private static final DateTimeFormatter MOMENT =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS");
    private static final String INDENT = "    ";
    private static final double NARROW_RANGE_SECONDS = 2;

    private final Clock clock;

    public HistoryText(Clock clock) {
        this.clock = clock;
    }

    public static List<Map<String, Object>> sorted(List<Map<String, Object>> changes) {
        return changes.stream()
                .sorted(Comparator.comparing(change -> instant(change.get("at"))))
                .toList();
    }

    private static Instant instant(Object time) {
        return IsoTime.parse(String.valueOf(time))
                .map(OffsetDateTime::toInstant)
                .orElse(Instant.EPOCH);
    }

    private String local(Object time) {
        return instant(time).atZone(clock.getZone()).format(MOMENT);
    }

    public List<String> lines(List<Map<String, Object>> changes) {
        List<String> lines = new ArrayList<>();
        if (changes.isEmpty()) {
            lines.add("No role changes are recorded.");
        }
        for (Map<String, Object> change : changes) {
            lines.add(
                    local(change.get("at"))
                            + "  "
                            + change.get("member")
                            + ": "
                            + event(change.get("from"), change.get("to"))
                            + position(change));
            for (Map<String, Object> step : ExplanationText.objects(change.get("steps"))) {
                lines.add(INDENT + local(step.get("at")) + "  " + step.get("what"));
            }
            lines.addAll(evidence(change));
        }
        return lines;
    }

    private static String event(Object from, Object to) {
        return Objects.equals(from, to) ? "discarded commits" : from + " -> " + to;
    }

    private static String position(Map<String, Object> change) {
        boolean unknown =
                change.get("timeline") instanceof Number timeline && timeline.intValue() == 0;
        return unknown
                ? ""
                : ", timeline " + change.get("timeline") + " at " + change.get("position");
    }

    private static String outage(double least, double most) {
        return most - least <= NARROW_RANGE_SECONDS
                ? String.format(Locale.ROOT, "about %.1f s", (least + most) / 2)
                : String.format(Locale.ROOT, "%.1f to %.1f s", least, most);
    }

    private List<String> evidence(Map<String, Object> change) {
        List<String> lines = new ArrayList<>();
        if (change.containsKey("lease_proven")) {
            lines.add(
                    INDENT
                            + "the leader lease was last renewed at "
                            + local(change.get("lease_proven")));
        }
        if (change.get("outage_at_least") instanceof Number least
                && change.get("outage_at_most") instanceof Number most) {
            lines.add(
                    INDENT
                            + "writes were unavailable for "
                            + outage(least.doubleValue(), most.doubleValue())
                            + (change.containsKey("leader_before")
                                    ? "; the previous leader was " + change.get("leader_before")
                                    : ""));
        }
        if (change.containsKey("lost_bytes")) {
            lines.add(
                    INDENT
                            + "data loss known to this member: "
                            + change.get("lost_bytes")
                            + " bytes of WAL");
        }
        return lines;
    }
}
