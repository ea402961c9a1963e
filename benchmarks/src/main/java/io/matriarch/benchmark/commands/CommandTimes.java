package io.matriarch.benchmark.commands;

import io.matriarch.benchmark.measuring.Figures;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The measured run times, and how they compare with the targets. */
final class CommandTimes {
    static final String LIST = "list";
    static final String APPLY = "apply";

    private static final double TARGET_RATIO = 0.5;

    /** The columns of the table. */
    enum Tool {
        MATRIARCHCTL,
        BASELINE,
        PATRONICTL;

        String title() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private record Target(String command, Tool other, double ratio) {
        boolean isMet() {
            return ratio <= TARGET_RATIO;
        }
    }

    private final Map<String, Map<Tool, List<Double>>> millis = new LinkedHashMap<>();

    void add(String command, Tool tool, double time) {
        millis.computeIfAbsent(command, any -> new EnumMap<>(Tool.class))
                .computeIfAbsent(tool, any -> new ArrayList<>())
                .add(time);
    }

    boolean meetsTargets() {
        return targets().stream().allMatch(Target::isMet);
    }

    /** The table and the targets, as Markdown. */
    String text() {
        StringBuilder text = new StringBuilder("Run time in ms: median (minimum to maximum)\n\n");
        text.append("| command | matriarchctl | baseline | patronictl |\n|---|---|---|---|\n");
        for (String command : millis.keySet()) {
            text.append("| ").append(command).append(" |");
            for (Tool tool : Tool.values()) {
                text.append(figures(command, tool).map(CommandTimes::cell).orElse(" |"));
            }
            text.append('\n');
        }
        text.append('\n');
        for (Target target : targets()) {
            text.append(
                    String.format(
                            Locale.ROOT,
                            "- %s: %s: %.2f times the median of %s (target: at most %.2f)%n",
                            target.isMet() ? "met" : "NOT MET",
                            target.command(),
                            target.ratio(),
                            target.other().title(),
                            TARGET_RATIO));
        }
        return text.toString();
    }

    private static String cell(Figures times) {
        return String.format(
                Locale.ROOT, " %.0f (%.0f to %.0f) |", times.median(), times.min(), times.max());
    }

    private List<Target> targets() {
        List<Target> targets = new ArrayList<>();
        target(LIST, Tool.PATRONICTL).ifPresent(targets::add);
        target(APPLY, Tool.BASELINE).ifPresent(targets::add);
        return targets;
    }

    private Optional<Target> target(String command, Tool other) {
        Optional<Double> ours = figures(command, Tool.MATRIARCHCTL).map(Figures::median);
        return figures(command, other)
                .flatMap(theirs -> ours.map(median -> median / theirs.median()))
                .map(ratio -> new Target(command, other, ratio));
    }

    private Optional<Figures> figures(String command, Tool tool) {
        return Optional.ofNullable(millis.getOrDefault(command, Map.of()).get(tool))
                .map(times -> Figures.of(times.stream().mapToDouble(time -> time).toArray()));
    }
}
