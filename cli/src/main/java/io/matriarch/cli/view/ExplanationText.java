package io.matriarch.cli.view;

import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.codec.ProblemCodec;
import io.matriarch.engine.model.ProblemCode;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What a member tells about leaders and those who could follow, for people. */
public final class ExplanationText {
    private static final String INDENT = "    ";

    private final Map<String, Object> told;
    private final Clock clock;

    public ExplanationText(Map<String, Object> told, Clock clock) {
        this.clock = clock;
        this.told = told;
    }

    /**
     * @param member the only one to be told of
     * @param procedure the status of an unfinished procedure, such as a rolling restart
     */
    public List<String> lines(Optional<String> member, List<String> procedure) {
        List<String> lines = new ArrayList<>();
        // A member of an older release does not look for problems.
        if (told.containsKey(ProblemCodec.KEY)) {
            lines.addAll(
                    new ProblemText(
                                    String.valueOf(told.get("scope")),
                                    ProblemCodec.read(told),
                                    clock)
                            .report());
            lines.add("");
        }
        outlook(member, procedure).forEach(line -> lines.addAll(LineWrapper.wrap(line)));
        return lines;
    }

    private List<String> outlook(Optional<String> member, List<String> procedure) {
        List<String> lines = new ArrayList<>();
        if (Boolean.FALSE.equals(told.get("store_answers"))) {
            if (told.get("seconds_old") == null) {
                lines.add(
                        told.get("told_by")
                                + " has not reached the DCS since its daemon started, so it cannot tell which member would take over.");
                return lines;
            }
            lines.add(
                    "The DCS is unreachable. This is the state that "
                            + told.get("told_by")
                            + " saw "
                            + whole(told.get("seconds_old"))
                            + " s ago.");
        }
        lines.add(leader());
        if (Boolean.TRUE.equals(told.get("pause"))) {
            lines.add("Maintenance mode: on");
        }
        lines.addAll(procedure);
        lines.add("");
        if (told.get("if_leader_is_lost") instanceof Map<?, ?> succession) {
            lines.add(succession.get("sentence") + ".");
        }
        // Without a primary, a sentence about a DCS outage would only point to the wrong cause.
        if (!hasNoPrimary()) {
            lines.add(told.get("if_store_is_silent") + ".");
        }
        if (told.get("if_site_is_lost") instanceof Map<?, ?> losses) {
            lines.add("");
            objects(losses.get("sites")).forEach(site -> lines.add(site.get("sentence") + "."));
            Optional.ofNullable(losses.get("assumption")).ifPresent(text -> lines.add(text + "."));
        }
        lines.add("");
        lines.addAll(members(told, member));
        list(told.get("hints")).forEach(hint -> lines.addAll(List.of("", "Hint: " + hint)));
        return lines;
    }

    private boolean hasNoPrimary() {
        return ProblemCodec.read(told).stream().anyMatch(it -> it.is(ProblemCode.NO_PRIMARY));
    }

    private static long whole(Object seconds) {
        return seconds instanceof Number number ? number.longValue() : 0;
    }

    private String time(String iso) {
        return IsoTime.parse(iso)
                .map(it -> ProblemText.TIME.format(it.atZoneSameInstant(clock.getZone())))
                .orElse(iso);
    }

    private String leader() {
        if (!(told.get("leader") instanceof Map<?, ?> leader)) {
            return "The cluster has no leader.";
        }
        if (hasNoPrimary()) {
            return leader.get("name") + " was the last member to acquire the leader lease.";
        }
        return leader.get("name")
                + (leader.containsKey("since")
                        ? " has been the leader since " + time(String.valueOf(leader.get("since")))
                        : " is the leader")
                + ": "
                + leader.get("because")
                + (leader.containsKey("rule") ? " [rule " + leader.get("rule") + "]" : "");
    }

    /** One line a member, then one for each reason and each way out. */
    public static List<String> members(Map<String, Object> told, Optional<String> only) {
        List<String> lines = new ArrayList<>();
        for (Map<String, Object> member : objects(told.get("members"))) {
            String name = String.valueOf(member.get("name"));
            if (only.map(name::equals).orElse(true)) {
                lines.add(name + " " + standing(member));
                List<?> reasons = list(member.get("reasons"));
                List<?> remedies = list(member.get("remedies"));
                for (int i = 0; i < reasons.size(); i++) {
                    lines.add(INDENT + reasons.get(i));
                    if (i < remedies.size() && !"".equals(remedies.get(i))) {
                        lines.add(INDENT + INDENT + "-> " + remedies.get(i));
                    }
                }
                Optional.ofNullable(member.get("warning"))
                        .ifPresent(warning -> lines.add(INDENT + "warning: " + warning));
            }
        }
        return lines;
    }

    private static String standing(Map<String, Object> member) {
        if (Boolean.TRUE.equals(member.get("first"))) {
            Object missing = member.get("missing_bytes");
            return "would take over"
                    + (missing == null ? "" : "; it is missing " + missing + " bytes of WAL");
        }
        return Boolean.TRUE.equals(member.get("eligible"))
                ? "could take over, but is not the first choice"
                : "would not take over:";
    }

    public static List<Map<String, Object>> objects(Object value) {
        List<Map<String, Object>> objects = new ArrayList<>();
        for (Object item : list(value)) {
            if (item instanceof Map<?, ?> map) {
                Map<String, Object> object = new LinkedHashMap<>();
                map.forEach((key, field) -> object.put(String.valueOf(key), field));
                objects.add(object);
            }
        }
        return objects;
    }

    private static List<?> list(Object value) {
        return value instanceof List<?> items ? items : List.of();
    }
}
