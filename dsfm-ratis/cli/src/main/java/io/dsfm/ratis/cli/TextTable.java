package io.dsfm.ratis.cli;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A text table whose columns are as wide as their widest cell.
 *
 * <p>Threading: not thread-safe.
 */
final class TextTable {

    private static final String GAP = "  ";

    private final List<String[]> rows = new ArrayList<>();
    private final boolean[] right;

    /** Creates a table. A heading that starts with {@code >} makes its column right-aligned. */
    TextTable(String... headings) {
        right = new boolean[headings.length];
        String[] names = new String[headings.length];
        for (int i = 0; i < headings.length; i++) {
            right[i] = headings[i].startsWith(">");
            names[i] = right[i] ? headings[i].substring(1) : headings[i];
        }
        rows.add(names);
    }

    void add(Object... cells) {
        if (cells.length != right.length) {
            throw new IllegalArgumentException(
                    "wrong number of cells: cells=" + cells.length + ", columns=" + right.length);
        }
        rows.add(Arrays.stream(cells).map(String::valueOf).toArray(String[]::new));
    }

    /** Adds a row whose remaining columns hold {@code filler}. */
    void addPadded(String filler, Object... cells) {
        Object[] row = Arrays.copyOf(cells, right.length);
        Arrays.fill(row, cells.length, row.length, filler);
        add(row);
    }

    /** Returns the heading and the rows, without trailing spaces. */
    List<String> lines() {
        int[] widths = new int[right.length];
        for (String[] row : rows) {
            for (int i = 0; i < row.length; i++) {
                widths[i] = Math.max(widths[i], row[i].length());
            }
        }
        List<String> lines = new ArrayList<>();
        for (String[] row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < row.length; i++) {
                String padding = " ".repeat(widths[i] - row[i].length());
                line.append(i == 0 ? "" : GAP).append(right[i] ? padding + row[i] : row[i] + padding);
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }
}
