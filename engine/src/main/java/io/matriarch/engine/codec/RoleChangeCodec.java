package io.matriarch.engine.codec;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.RoleChange;
import io.matriarch.engine.model.RoleChange.Outage;
import io.matriarch.engine.model.RoleChange.Step;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Changes of role as JSON: a line of the journal, and an item of the REST API. */
public final class RoleChangeCodec {
    private static final double MILLIS = 1000;

    private RoleChangeCodec() {}

    public static Map<String, Object> document(RoleChange change) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("at", time(change.at()));
        document.put("member", change.member());
        document.put("from", change.from());
        document.put("to", change.to());
        document.put("rule", change.rule());
        document.put("because", change.message());
        document.put("steps", change.steps().stream().map(RoleChangeCodec::document).toList());
        document.put("epoch", change.epoch());
        change.proven().ifPresent(at -> document.put("lease_proven", time(at)));
        document.put("timeline", change.timeline());
        document.put("position", change.position().toString());
        change.before().ifPresent(name -> document.put("leader_before", name));
        change.outage()
                .ifPresent(
                        outage -> {
                            document.put("outage_at_least", seconds(outage.least()));
                            document.put("outage_at_most", seconds(outage.most()));
                        });
        change.lost().ifPresent(bytes -> document.put("lost_bytes", bytes));
        return document;
    }

    private static Map<String, Object> document(Step step) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("at", time(step.at()));
        document.put("what", step.what());
        return document;
    }

    static String time(Instant at) {
        return IsoTime.text(at.atOffset(ZoneOffset.UTC));
    }

    private static double seconds(Duration time) {
        return time.toMillis() / MILLIS;
    }

    /** Empty for what is no such object, as the half of a line is that was being written. */
    public static Optional<RoleChange> parse(String json) {
        return Fields.parse(json).flatMap(RoleChangeCodec::parse);
    }

    public static Optional<RoleChange> parse(Fields fields) {
        Optional<Instant> at = time(fields, "at");
        Optional<String> to = fields.text("to");
        if (at.isEmpty() || to.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                new RoleChange(
                        at.get(),
                        fields.text("member").orElse(""),
                        fields.text("from").orElse(RoleChange.UNKNOWN),
                        to.get(),
                        fields.integer("rule"),
                        fields.text("because").orElse(""),
                        steps(fields),
                        fields.number("epoch").orElse(0L),
                        time(fields, "lease_proven"),
                        fields.integer("timeline"),
                        fields.text("position").flatMap(RoleChangeCodec::position).orElse(Lsn.ZERO),
                        fields.text("leader_before"),
                        outage(fields),
                        fields.number("lost_bytes")
                                .map(OptionalLong::of)
                                .orElse(OptionalLong.empty())));
    }

    static Optional<Instant> time(Fields fields, String key) {
        return fields.text(key).flatMap(IsoTime::parse).map(OffsetDateTime::toInstant);
    }

    private static List<Step> steps(Fields fields) {
        List<Step> steps = new ArrayList<>();
        if (fields.values().get("steps") instanceof List<?> items) {
            for (Object item : items) {
                if (item instanceof Map<?, ?> map) {
                    Fields step = new Fields(Json.keyed(map));
                    time(step, "at")
                            .ifPresent(at -> steps.add(new Step(at, step.text("what").orElse(""))));
                }
            }
        }
        return steps;
    }

    static Optional<Lsn> position(String text) {
        try {
            return Optional.of(Lsn.parse(text));
        } catch (IllegalArgumentException e) {
            // A line that somebody edited still tells the rest.
            return Optional.empty();
        }
    }

    private static Optional<Outage> outage(Fields fields) {
        Optional<Duration> least = seconds(fields, "outage_at_least");
        Optional<Duration> most = seconds(fields, "outage_at_most");
        return least.flatMap(from -> most.map(to -> new Outage(from, to)));
    }

    private static Optional<Duration> seconds(Fields fields, String key) {
        return fields.values().get(key) instanceof Number number
                ? Optional.of(Duration.ofMillis(Math.round(number.doubleValue() * MILLIS)))
                : Optional.empty();
    }
}
