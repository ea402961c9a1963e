package io.matriarch.cli.view;

import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.Format;
import io.matriarch.cli.terminal.RowPrinter;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.codec.Json;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Prints a REST document as JSON, YAML or TSV, or else the text that describes it.
 *
 * @param rows the field with the list that TSV shows
 * @param columns the fields of that list's items
 */
public record DocumentPrinter(Console console, Format format, String rows, List<String> columns) {
    public void print(Record document, List<String> text) {
        print(DocumentCodec.write(document), text);
    }

    /** Also prints the fields that a later release has added. */
    public void printUnchanged(RestResponse response, List<String> text) {
        print(response.json(), text);
    }

    /** Prints one document with the unchanged rows of all responses, ordered by a time field. */
    public void printMerged(List<RestResponse> responses, String timeField, List<String> text) {
        List<Map<String, Object>> merged =
                responses.stream()
                        .flatMap(response -> new Fields(response.json()).children(rows).stream())
                        .sorted(Comparator.comparing(row -> time(row, timeField)))
                        .map(Fields::values)
                        .toList();
        print(Map.of(rows, merged), text);
    }

    private static Instant time(Fields row, String field) {
        return row.text(field)
                .flatMap(IsoTime::parse)
                .map(OffsetDateTime::toInstant)
                .orElse(Instant.EPOCH);
    }

    private void print(Map<String, Object> json, List<String> text) {
        switch (format) {
            case JSON -> console.line(Json.spaced(json));
            case YAML, YML -> console.line(YamlText.block(json));
            case TSV -> {
                List<Fields> items = new Fields(json).children(rows);
                console.line(new RowPrinter(columns, items.stream().map(this::row).toList()).tsv());
            }
            default -> text.forEach(console::line);
        }
    }

    private Map<String, Object> row(Fields item) {
        Map<String, Object> row = new LinkedHashMap<>();
        for (String column : columns) {
            Object value = item.values().getOrDefault(column, "");
            row.put(column, value instanceof List ? String.join("; ", item.texts(column)) : value);
        }
        return row;
    }
}
