package io.matriarch.compatibility;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What came of the comparison: the tables of the page, and what nobody meant. */
final class Report {
    private final List<Meant> meant;
    private final Map<Item, Row> rows = new LinkedHashMap<>();
    private final List<String> surprises = new ArrayList<>();

    private static final class Row {
        private final Set<Meant> met = new LinkedHashSet<>();
        private boolean compared;
        private boolean carriedOut;
    }

    /**
     * @param meant the differences that are no fault
     */
    Report(List<Meant> meant) {
        this.meant = List.copyOf(meant);
    }

    /**
     * Both were asked.
     *
     * @param refused whether ours did not do it
     */
    void compared(String state, Sight sight, boolean refused, List<String> differences) {
        Stream.concat(Stream.of(sight.item()), sight.also().stream())
                .map(this::row)
                .forEach(
                        row -> {
                            row.compared = true;
                            row.carriedOut |= !refused;
                        });
        take(state, state + ": " + sight.words(), sight.item(), differences);
    }

    /** Differences that were found without asking a member. */
    void take(String where, Item item, List<String> differences) {
        take(where, where, item, differences);
    }

    private void take(String state, String where, Item item, List<String> differences) {
        Row row = row(item);
        differences.forEach(each -> reason(state, item, each).ifPresent(row.met::add));
        surprising(state, item, differences).forEach(each -> surprises.add(where + ": " + each));
    }

    private Row row(Item item) {
        return rows.computeIfAbsent(item, unknown -> new Row());
    }

    /** Those that nobody meant. */
    List<String> surprising(String state, Item item, List<String> differences) {
        return differences.stream().filter(each -> reason(state, item, each).isEmpty()).toList();
    }

    private Optional<Meant> reason(String state, Item item, String difference) {
        return meant.stream().filter(each -> each.explains(state, item, difference)).findFirst();
    }

    /** What there is to tell of a row, in the order of the declarations. */
    private Stream<Meant> told(Item item, Row row) {
        return meant.stream().filter(each -> row.met.contains(each) || each.isElsewhere(item));
    }

    /** Differences that nobody meant, and those that are declared and were not seen. */
    List<String> surprises() {
        Set<Meant> told =
                rows.entrySet().stream()
                        .flatMap(row -> told(row.getKey(), row.getValue()))
                        .collect(Collectors.toSet());
        List<String> all = new ArrayList<>(surprises);
        meant.stream()
                .filter(each -> !told.contains(each))
                .forEach(each -> all.add("declared, but not seen: " + each.reason()));
        return all;
    }

    /** The tables, one a section. */
    String text() {
        StringBuilder text = new StringBuilder();
        for (Section section : Section.values()) {
            text.append("\n## ").append(section.title()).append("\n\n");
            text.append(section.introduction()).append('\n');
            meant.stream()
                    .filter(each -> each.isGeneral() && each.section() == section)
                    .forEach(each -> text.append('\n').append(each.reason()).append('\n'));
            text.append("\n| ")
                    .append(section.subject())
                    .append(" | Compared with Patroni |\n|---|---|\n");
            VerdictTable table = new VerdictTable(section);
            rows.forEach(
                    (item, row) -> {
                        if (item.section() == section && item.isListed()) {
                            table.add(item.name(), verdict(item, row));
                        }
                    });
            text.append(table.text());
        }
        return text.toString();
    }

    private String verdict(Item item, Row row) {
        String reasons =
                told(item, row)
                        .filter(each -> !each.isGeneral())
                        .map(Meant::told)
                        .collect(Collectors.joining("; "));
        if (!reasons.isEmpty()) {
            return reasons;
        }
        if (!row.compared) {
            return "in both, but not tested against Patroni";
        }
        return row.carriedOut ? "same" : "same error";
    }
}
