package io.matriarch.compatibility;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** The rows of one table of the page. Items with the same verdict share a row. */
final class VerdictTable {
    private record Group(String command, String verdict) {}

    private final Section section;
    private final Map<Group, List<String>> groups = new LinkedHashMap<>();

    VerdictTable(Section section) {
        this.section = section;
    }

    void add(String name, String verdict) {
        // One row for all unchanged options would be too long, so each command has its own.
        boolean perCommand = section == Section.TOOL && verdict.equals("same");
        Group group = new Group(perCommand ? command(name) : "", verdict);
        groups.computeIfAbsent(group, any -> new ArrayList<>()).add(name);
    }

    String text() {
        StringBuilder text = new StringBuilder();
        groups.forEach(
                (group, names) ->
                        text.append("| " + cell(names) + " | " + group.verdict() + " |\n"));
        return text.toString();
    }

    /** Names a command once for all its options that follow. */
    private static String cell(List<String> names) {
        StringJoiner cell = new StringJoiner("`, `", "`", "`");
        String previous = "";
        for (String name : names) {
            cell.add(
                    name.startsWith(previous + " -")
                            ? name.substring(previous.length() + 1)
                            : name);
            previous = command(name);
        }
        return cell.toString();
    }

    private static String command(String name) {
        return name.startsWith("-") ? "" : name.split(" ")[0];
    }
}
