package io.matriarch.cli.view;

import io.matriarch.engine.model.Problem;
import java.time.Clock;
import java.time.Duration;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** The problems of a cluster as text. */
public final class ProblemText {
    static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ssxxx");

    private final String cluster;
    private final List<Problem> problems;
    private final Clock clock;

    /**
     * @param problems the most urgent first
     */
    public ProblemText(String cluster, List<Problem> problems, Clock clock) {
        this.cluster = cluster;
        this.problems = problems;
        this.clock = clock;
    }

    /** The start of {@code explain}: a heading, and a paragraph for each problem. */
    public List<String> report() {
        List<String> lines = new ArrayList<>();
        lines.add("Cluster " + cluster + " has " + count() + (problems.isEmpty() ? "." : ":"));
        lines.addAll(details(LineWrapper::labelled));
        return lines;
    }

    /** The output of a monitoring plug-in: one status line, followed by the details. */
    public List<String> check() {
        List<String> lines = new ArrayList<>();
        String summaries =
                problems.stream().map(ProblemText::summary).collect(Collectors.joining("; "));
        lines.add(
                problems.isEmpty()
                        ? "OK: cluster " + cluster + " has " + count()
                        : "%s: cluster %s has %s: %s"
                                .formatted(
                                        problems.get(0).severity(), cluster, count(), summaries));
        lines.addAll(details((label, text) -> List.of(label + text)));
        // A monitoring system takes what follows a bar for performance data.
        return lines.stream().map(line -> line.replace('|', '/')).toList();
    }

    /** The lines below the table of {@code list}; none without problems. */
    public List<String> footer() {
        List<String> lines = new ArrayList<>();
        problems.forEach(problem -> lines.add(" " + heading(problem)));
        if (!problems.isEmpty()) {
            lines.add(" For the evidence and the remedies, run: matriarchctl explain");
        }
        return lines;
    }

    private String count() {
        return switch (problems.size()) {
            case 0 -> "no problems";
            case 1 -> "1 problem";
            default -> problems.size() + " problems";
        };
    }

    private List<String> details(BiFunction<String, String, List<String>> layout) {
        List<String> lines = new ArrayList<>();
        for (Problem problem : problems) {
            lines.add("");
            lines.add(heading(problem));
            lines.add("    Since:    " + since(problem));
            if (!problem.evidence().isEmpty()) {
                lines.addAll(layout.apply("    Evidence: ", problem.evidence()));
            }
            lines.addAll(layout.apply("    Remedy:   ", problem.remedy()));
            problem.command().ifPresent(command -> lines.add("    Command:  " + command));
        }
        return lines;
    }

    private static String heading(Problem problem) {
        return problem.severity() + ": " + summary(problem) + " [" + problem.code() + "]";
    }

    /** The summary of a DCS problem names no member, because all members can have it. */
    private static String summary(Problem problem) {
        return problem.summary()
                + problem.member()
                        .filter(name -> !problem.summary().contains(name))
                        .map(name -> " (seen by " + name + ")")
                        .orElse("");
    }

    private String since(Problem problem) {
        long seconds = Math.max(0, Duration.between(problem.since(), clock.instant()).toSeconds());
        return TIME.format(problem.since().atZone(clock.getZone())) + " (" + age(seconds) + " ago)";
    }

    private static String age(long seconds) {
        if (seconds < 120) {
            return seconds + " s";
        }
        long minutes = seconds / 60;
        if (minutes < 120) {
            return minutes + " min";
        }
        long hours = minutes / 60;
        return hours < 48 ? hours + " h" : hours / 24 + " days";
    }
}
