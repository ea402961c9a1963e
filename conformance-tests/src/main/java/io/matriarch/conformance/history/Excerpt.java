package io.matriarch.conformance.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The part of a history that a reader needs to understand a violation. */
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

        List<Line> lines = new ArrayList<>();
        marked.forEach(
                call -> lines.add(new Line(call.invoked(), "> " + call.line(history.began()))));
        others.stream()
                .skip(omitted)
                .forEach(
                        call ->
                                lines.add(
                                        new Line(
                                                call.invoked(),
                                                "  " + call.line(history.began()))));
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
                        new Line(
                                trouble.began(),
                                "  %9.1f - %9.1f  %s %s"
                                        .formatted(
                                                Asked.millis(trouble.began() - history.began()),
                                                Asked.millis(trouble.inForce() - history.began()),
                                                target,
                                                trouble.action())));
            }
        }
        return (omitted > 0 ? "  (" + omitted + " earlier calls are left out)\n" : "")
                + lines.stream()
                        .sorted(Comparator.comparingLong(Line::at))
                        .map(Line::text)
                        .collect(Collectors.joining("\n"));
    }
}
