package io.matriarch.cli.flow;

import io.matriarch.cli.terminal.Box;
import io.matriarch.cli.terminal.Format;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.engine.codec.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What a query brought. A failure is a row too, as scripts know it.
 *
 * @param header whether the names of the columns are printed in a table of separated values
 * @param rows text, numbers, booleans and null
 */
public record QueryResult(
        boolean header, List<String> columns, List<List<Object>> rows, Verdict verdict) {
    /** One sentence in place of rows. */
    static QueryResult message(String time, String text, Verdict verdict) {
        return new QueryResult(
                false, List.of("time", "message"), List.of(List.of(time, text)), verdict);
    }

    /** Without a line end at the end, but for YAML, which has one of its own. */
    public String text(Format format, String delimiter) {
        return switch (format) {
            case PRETTY, TOPOLOGY -> box();
            case TSV -> separated(delimiter);
            case JSON -> Json.spaced(elements());
            case YAML, YML -> YamlText.block(elements());
        };
    }

    private String box() {
        Box box = new Box("", columns.stream().map(name -> new Box.Column(name, false)).toList());
        rows.forEach(row -> box.row(row.stream().map(QueryResult::cell).toList()));
        return box.draw();
    }

    private String separated(String delimiter) {
        List<String> lines = new ArrayList<>();
        if (header) {
            lines.add(String.join(delimiter, columns));
        }
        rows.stream()
                .map(
                        row ->
                                row.stream()
                                        .map(QueryResult::cell)
                                        .collect(Collectors.joining(delimiter)))
                .forEach(lines::add);
        return String.join("\n", lines);
    }

    /** As the peer's language prints a value. */
    private static String cell(Object value) {
        if (value == null) {
            return "None";
        }
        if (value instanceof Boolean flag) {
            return flag ? "True" : "False";
        }
        return value instanceof Double ? Json.spaced(value) : value.toString();
    }

    private List<Map<String, Object>> elements() {
        return rows.stream()
                .map(
                        row -> {
                            Map<String, Object> element = new LinkedHashMap<>();
                            for (int i = 0; i < columns.size(); i++) {
                                element.put(columns.get(i), row.get(i));
                            }
                            return element;
                        })
                .toList();
    }
}
