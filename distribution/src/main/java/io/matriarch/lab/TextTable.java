package io.matriarch.lab;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** An indented plain-text table. Each column is as wide as its widest cell. */
public final class TextTable {
    private final int leftAligned;
    private final List<List<String>> rows = new ArrayList<>();

    /**
     * @param leftAligned the number of leading text columns; the others are aligned to the right
     */
    public TextTable(int leftAligned, String... header) {
        this.leftAligned = leftAligned;
        add(header);
    }

    public void add(String... cells) {
        rows.add(List.of(cells));
    }

    /** Every line ends with a newline. */
    public String text() {
        return rows.stream().map(this::line).collect(Collectors.joining());
    }

    private String line(List<String> cells) {
        StringBuilder line = new StringBuilder();
        for (int column = 0; column < cells.size(); column++) {
            String cell = cells.get(column);
            String padding = " ".repeat(width(column) - cell.length());
            line.append("  ").append(column < leftAligned ? cell + padding : padding + cell);
        }
        return line.toString().stripTrailing() + "\n";
    }

    private int width(int column) {
        return rows.stream().mapToInt(row -> row.get(column).length()).max().orElseThrow();
    }
}
