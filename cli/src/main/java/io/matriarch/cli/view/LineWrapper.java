package io.matriarch.cli.view;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Breaks long lines after punctuation, and never inside quotes, so that commands stay whole. */
final class LineWrapper {
    private static final int WIDTH = 120;
    private static final Pattern CLAUSE =
            Pattern.compile(
                    "(?:\"[^\"]*+\"|[^,;:.]|[,;:.](?! ))++[,;:.]? *|[,;:.] +", Pattern.DOTALL);

    private LineWrapper() {}

    /** Further lines are indented by two more spaces than the first. */
    static List<String> wrap(String line) {
        String text = line.stripLeading();
        String indent = line.substring(0, line.length() - text.length());
        return wrap(indent, indent + "  ", text);
    }

    /** Further lines begin below the text. */
    static List<String> labelled(String label, String text) {
        return wrap(label, " ".repeat(label.length()), text);
    }

    private static List<String> wrap(String first, String further, String text) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder(first);
        for (Matcher clause = CLAUSE.matcher(text); clause.find(); ) {
            if (clause.start() > 0 && line.length() + clause.group().length() > WIDTH) {
                lines.add(line.toString().stripTrailing());
                line = new StringBuilder(further);
            }
            line.append(clause.group());
        }
        lines.add(line.toString());
        return lines;
    }
}
