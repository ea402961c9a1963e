package io.matriarch.conformance.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists a history for a reader: the part around a violation, or all of it. */
final class Excerpt {
    private static final int MOST_MARKED = 6;
    private static final int MOST_OTHERS = 14;

    private record Line(long at, String text) {}

    private Excerpt() {}

    /** Lists the marked calls, the calls before them, and the faults up to then. */
    static String of(History history, List<Asked> about) {
        List<Asked> marked = about.stream().limit(MOST_MARKED).toList();
        long end = marked.stream().mapToLong(Asked::completed).max().orElse(history.ended());
        List<Asked> others =
                history.calls().stream()
                        .filter(
                                call ->
                                        call.invoked() - history.began() >= 0
                                                && call.invoked() - end <= 0)
                        .filter(call -> !marked.contains(call))
                        .toList();
        int omitted = Math.max(0, others.size() - MOST_OTHERS);

        return (omitted > 0 ? "  (" + omitted + " earlier calls are left out)\n" : "")
                + join(
                        List.of(
                                calls(history, marked, "> "),
                                calls(history, others.subList(omitted, others.size()), "  "),
                                faults(history, end)));
    }

    /** Lists every call, fault, hint and stall. */
    static String complete(History history, List<Asked> marked) {
        List<Asked> others =
                history.calls().stream().filter(call -> !marked.contains(call)).toList();
        Stream<Line> hints =
                history.hints().stream()
                        .map(
                                hint ->
                                        line(
                                                history,
                                                hint.at(),
                                                hint.at(),
                                                hint.client() + " is notified"));
        Stream<Line> stalls =
                history.stalls().stream()
                        .map(
                                stall ->
                                        line(
                                                history,
                                                stall.from(),
                                                stall.to(),
                                                "the machine stalls"));
        Stream<Line> clients =
                history.clients().stream()
                        .map(
                                client ->
                                        line(
                                                history,
                                                client.opened(),
                                                client.closed(),
                                                client.client() + " is open"));
        return join(
                List.of(
                        calls(history, marked, "> "),
                        calls(history, others, "  "),
                        faults(history, history.ended()),
                        hints,
                        stalls,
                        clients));
    }

    private static Stream<Line> calls(History history, List<Asked> calls, String mark) {
        return calls.stream()
                .map(call -> new Line(call.invoked(), mark + call.line(history.began())));
    }

    /** Leaves out the healing of a target that had no fault. */
    private static Stream<Line> faults(History history, long end) {
        List<Line> lines = new ArrayList<>();
        Set<String> disturbed = new HashSet<>();
        for (Trouble trouble : history.troubles()) {
            String target =
                    trouble.action().target() == Action.Target.SERVER
                            ? "servers"
                            : "link of " + Step.name(trouble.seat());
            boolean heals = trouble.action() == Action.HEAL || trouble.action() == Action.MEND;
            if (!heals) {
                disturbed.add(target);
            }
            if (trouble.began() - end <= 0 && (!heals || disturbed.remove(target))) {
                lines.add(
                        line(
                                history,
                                trouble.began(),
                                trouble.inForce(),
                                target + " " + trouble.action()));
            }
        }
        return lines.stream();
    }

    private static Line line(History history, long from, long to, String text) {
        return new Line(
                from,
                "  %9.1f - %9.1f  %s"
                        .formatted(
                                Asked.millis(from - history.began()),
                                Asked.millis(to - history.began()),
                                text));
    }

    private static String join(List<Stream<Line>> parts) {
        return parts.stream()
                .flatMap(part -> part)
                .sorted(Comparator.comparingLong(Line::at))
                .map(Line::text)
                .collect(Collectors.joining("\n"));
    }
}
