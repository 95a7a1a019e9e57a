package io.dsfm.ratis.harness.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Rows of cells under column headings.
 *
 * <p>Threading: one thread.
 */
public final class Table implements Block {

    final List<List<Text>> rows = new ArrayList<>();
    private final List<String> columns;

    /** Starts a table. A heading that starts with {@code >} aligns its column to the right. If all headings are empty, there is no header row. */
    public Table(String... headings) {
        columns = List.of(headings);
    }

    /** Returns a table of names and values without a header row. */
    public static Table facts(Map<String, ?> facts) {
        Table table = new Table("", "");
        facts.forEach((name, value) -> table.row(name, value));
        return table;
    }

    /** Adds a row with one cell per column. A cell is a {@link Text}, or any other object, which is shown as a string. */
    public Table row(Object... cells) {
        if (cells.length != columns.size()) {
            throw new IllegalArgumentException(
                    "wrong number of cells: cells=" + cells.length + ", columns=" + columns.size());
        }
        rows.add(Arrays.stream(cells)
                .map(cell -> cell instanceof Text text ? text : Text.Tone.PLAIN.of(cell.toString()))
                .toList());
        return this;
    }

    /** Renders this table alone as plain text. Every line ends with a newline. */
    public String text() {
        return String.join("\n", new TextRenderer(false).table(this)) + "\n";
    }

    @Override
    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /** The header row; an empty list if there is none. */
    List<Text> header() {
        List<Text> header = columns.stream()
                .map(column -> Text.Tone.PLAIN.of(column.replaceFirst("^>", "")))
                .toList();
        return header.stream().allMatch(Text::isEmpty) ? List.of() : header;
    }

    boolean isRightAligned(int column) {
        return columns.get(column).startsWith(">");
    }
}
